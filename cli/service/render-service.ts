/** Seconds that the service gets to stop. It must exceed the grace periods of the worker, the simulator and Temporal together. */
const STOP_SECONDS = 90;
const RESTART_SECONDS = 5;

/**
 * Returns a unit for the user's systemd, or with `home` for the system's. It has none of the worker's variables, because they may be secret
 * and `systemctl show` prints them.
 */
export function renderUnit(command: readonly string[], home?: string): string {
  return `# Written by "slipway up --service". To remove it: slipway down --remove-service
[Unit]
Description=Slipway
StartLimitIntervalSec=0

[Service]
# systemd refuses quotes and backslashes in the path of a program, but not in its arguments.
ExecStart=/bin/sh -c 'exec "$$@"' sh ${command.map(unitWord).join(' ')}
SyslogIdentifier=slipway${home === undefined ? '' : `\nEnvironment=HOME=${home}`}
Restart=always
RestartSec=${RESTART_SECONDS}
# The main process restarts a killed worker, and stops the worker before Temporal.
OOMPolicy=continue
KillMode=mixed
TimeoutStopSec=${STOP_SECONDS}

[Install]
WantedBy=${home === undefined ? 'default' : 'multi-user'}.target
`;
}

/** Quotes a word of ExecStart. systemd reads JSON's escapes, and expands % and $ unless they are doubled. */
function unitWord(word: string): string {
  return JSON.stringify(word).replaceAll(/[%$]/g, '$&$&');
}

/** Returns the property list of an agent for launchd. */
export function renderPlist(label: string, command: readonly string[]): string {
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key>${plistString(label)}
  <key>ProgramArguments</key>
  <array>
    ${command.map(plistString).join('\n    ')}
  </array>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><true/>
  <key>ThrottleInterval</key><integer>${RESTART_SECONDS}</integer>
  <key>ExitTimeOut</key><integer>${STOP_SECONDS}</integer>
</dict>
</plist>
`;
}

function plistString(text: string): string {
  return `<string>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')}</string>`;
}
