import { quote } from './quote.ts';

/**
 * Combines a manifest's commands into one script that runs in one shell, as cloud-init does, so that commands see
 * variables set by earlier ones. A new attempt after a failure continues at the failed command, because repeating a
 * command could do harm, for example append to a file twice.
 * If a command is only a fragment, such as an `if` whose `fi` is in the next one, all commands count as one.
 * @param state file on the Machine that stores progress and variables
 */
export function renderCommands(
  commands: readonly string[],
  { state, hash }: { readonly state: string; /** Hash of the commands; a new one reruns them all. */ readonly hash: string },
): string {
  const whole = commands.join('\n');
  const perhapsParts = commands.length > 1 && !commands.some(isPart);
  return [
    `slipway_state=${state} slipway_commands=${hash} slipway_done=0`,
    functions,
    'if [ -e "$slipway_state" ] && grep -qx "# $slipway_commands" "$slipway_state"; then',
    '  . "$slipway_state"',
    '  cd "$PWD"',
    'fi',
    ...(perhapsParts
      ? [
          `if slipway_parse ${commands.map(quote).join(' ')}; then`,
          ...commands.flatMap((command, index) => once(command, index + 1)),
          'else',
          ...once(whole, commands.length),
          'fi',
        ]
      : once(whole, commands.length)),
    '',
  ].join('\n');
}

function once(command: string, number: number): readonly string[] {
  return [`if [ "$slipway_done" -lt ${number} ]; then`, `eval ${quote(command)}`, `slipway_keep ${number}`, 'fi'];
}

/**
 * Returns whether a command may be a fragment that the shell's syntax check accepts: one that ends in a here-document
 * or with a continued line.
 */
function isPart(command: string): boolean {
  return /\\\s*$/.test(command) || (/<<(?!<)/.test(command) && !command.trim().includes('\n'));
}

/** Shell functions that save the progress and variables of a manifest's commands for a retry. They leave out bash's read-only variables. */
const functions = `slipway_parse() {
  for slipway_text in "$@"; do printf '%s\\n' "$slipway_text" | sh -n 2>/dev/null || return 1; done
}
slipway_keep() {
  slipway_done=$1
  {
    echo "# $slipway_commands"
    if [ -n "\${BASH_VERSION:-}" ]; then set | grep -vE '^(BASH[A-Z_]*|DIRSTACK|EUID|FUNCNAME|GROUPS|PIPESTATUS|PPID|SHELLOPTS|UID)='; else set; fi
    export -p
  } >"$slipway_state.new"
  mv -f "$slipway_state.new" "$slipway_state"
}`;
