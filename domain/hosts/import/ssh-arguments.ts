import { defined } from '../../../api/defined.ts';
import { splitWords } from './ansible-ini.ts';
import type { ListProblem, Written, WrittenHost } from './listed-host.ts';

/** Letters of ssh's options that take a value. */
const withValue = 'BbcDEeFIiJLlmOoPpQRSWw';

/** Names in ssh_config, in lower case, of the options that say how to reach a server. */
const longNames: Readonly<Record<string, string>> = { J: 'proxyjump', l: 'user', p: 'port', i: 'identityfile' };

/** Parses ssh's command line. Options get their name in ssh_config, else their letter. As in ssh, the first value of an option wins. */
function parseSsh(words: readonly string[]) {
  const options = new Map<string, string>();
  /** Each option as the user wrote it, without its value. */
  const spellings = new Map<string, string>();
  const operands: string[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    if (!word.startsWith('-') || operands.length > 1) {
      operands.push(word);
      continue;
    }
    const [, letter, attached] = new RegExp(`^-[^${withValue}]*([${withValue}])(.*)$`).exec(word) ?? [];
    for (const flag of new RegExp(`^-([^${withValue}]*)`).exec(word)?.[1] ?? '') spellings.set(flag, `-${flag}`);
    if (letter === undefined) continue;
    const given = attached || (left.shift() ?? '');
    const [, name = longNames[letter] ?? letter, value = given] = (letter === 'o' && /^(\w+)[\s=]*(.*)$/.exec(given)) || [];
    const key = letter === 'o' ? name.toLowerCase() : name;
    if (!options.has(key)) options.set(key, value);
    spellings.set(key, letter === 'o' ? `-o ${name}` : `-${letter}`);
  }
  return { options, operands, spellings };
}

const findProxy = (options: ReadonlyMap<string, string>) => [...options].find(([name]) => name === 'proxyjump' || name === 'proxycommand');

/**
 * Returns the jump host that an inventory's arguments for ssh name, by ProxyJump or by a ProxyCommand that only forwards: `ssh -W %h:%p
 * HOST`, or `ssh HOST nc %h %p`. Any other ProxyCommand is a problem, because Slipway runs no command of an inventory.
 */
export function readJumpArguments(written: readonly Written[]): WrittenHost | ListProblem {
  for (const { text, line } of written) {
    const [option, value = ''] = findProxy(parseSsh(splitWords(text)).options) ?? [];
    if (option === undefined) continue;
    if (value.includes('{{')) {
      return { line, message: 'the jump host is a template, which only Ansible can expand', expected: 'write the value itself' };
    }
    if (option === 'proxyjump' || value.toLowerCase() === 'none') return { jumpHost: { text: value, line } };
    const [program = '', ...words] = splitWords(value.replace(/^exec /, ''));
    const { options, operands } = parseSsh(words);
    const [destination, ...command] = operands;
    const forwards =
      command.length === 0 ? /^\[?%h\]?:%p$/.test(options.get('W') ?? '') : /^(nc|ncat|netcat) %h %p$/.test(command.join(' '));
    if (!/(^|\/)ssh$/.test(program) || destination === undefined || !forwards || findProxy(options) !== undefined) {
      return {
        line,
        message: 'the ProxyCommand does not lead through one jump host by SSH, and Slipway runs no other command',
        expected: 'write -o ProxyJump=USER@HOST, or -o ProxyCommand="ssh -W %h:%p USER@HOST"',
      };
    }
    const [, user = options.get('user'), address = ''] = /^(?:(.+)@)?(.*)$/.exec(destination) ?? [];
    const [port, keyFile] = [options.get('port'), options.get('identityfile')];
    const jumpHost = `${user === undefined ? '' : `${user}@`}[${address}]${port === undefined ? '' : `:${port}`}`;
    return { jumpHost: { text: jumpHost, line }, ...defined({ jumpKeyFile: keyFile === undefined ? undefined : { text: keyFile, line } }) };
  }
  return {};
}

/** Names the options in an inventory's arguments for ssh that Slipway does not use. Leaves out their values, which may be secret. */
export function listUnusedOptions(text: string): readonly string[] {
  const { options, operands, spellings } = parseSsh(splitWords(text));
  const [proxy, command = ''] = findProxy(options) ?? [];
  const ofProxy = parseSsh(splitWords(command.replace(/^exec /, '')).slice(1)).spellings;
  return [
    ...[...spellings].flatMap(([key, written]) => (key === proxy ? [] : [written])),
    ...[...ofProxy].flatMap(([key, written]) =>
      ['W', 'q', 'user', 'port', 'identityfile'].includes(key) ? [] : [`${written} in the ProxyCommand`],
    ),
    ...(operands.length > 0 ? ['text that is no option'] : []),
  ];
}
