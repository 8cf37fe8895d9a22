import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, realpathSync, rmSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SetupError, type ErrorFacts } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { shellWord } from '../../client/shell-word.ts';
import { hostedFolder, hostedService, hostedUnit } from '../../domain/move/move-scripts.ts';
import { renderPlist, renderUnit } from './render-service.ts';

/** The operating system's manager of a user's services. Its effects are idempotent, and throw SetupError. */
type ServiceManager = {
  readonly name: 'systemd' | 'launchd';
  readonly starts: 'at boot' | 'at login';
  readonly file: (service: string) => string;
  readonly render: (service: string, command: readonly string[]) => string;
  /** Returns the command that shows the user why a service does not run. */
  readonly inspect: (service: string) => string;
  /** Returns why an installed service would not start by itself; undefined if it would. */
  readonly findProblem?: (service: string) => string | undefined;
  /** Returns false if the manager does not run on this computer. */
  readonly isPresent: () => boolean;
  /** Ensures that this user can run services. */
  readonly prepare: () => Promise<void>;
  readonly enable: (service: string) => void;
  readonly start: (service: string) => void;
  readonly stop: (service: string) => Promise<void>;
  readonly remove: (service: string) => void;
};

const WAIT_MS = 120_000;
const unchanged = 'nothing was installed, started or stopped';

const isDisabled = 'is disabled, so it does not start at boot';

const unitFolder = (): string => join(homedir(), '.config', 'systemd', 'user');
const bootLink = (service: string): string => join(unitFolder(), 'default.target.wants', `${service}.service`);
const runtimeFolder = (): string => `/run/user/${userInfo().uid}`;
const hasUserSystemd = (): boolean => existsSync(join(runtimeFolder(), 'systemd', 'private'));
/** Without lingering, the user's systemd starts at the first login and stops at the last logout. */
const lingers = (): boolean => existsSync(join('/var/lib/systemd/linger', userInfo().username));

const systemd: ServiceManager = {
  name: 'systemd',
  starts: 'at boot',
  file: (service) => join(unitFolder(), `${service}.service`),
  render: (_service, command) => renderUnit(command),
  inspect: (service) => `systemctl --user status ${service}`,
  findProblem(service) {
    if (!existsSync(bootLink(service))) return isDisabled;
    return lingers() ? undefined : 'lingering is off, so it runs only while you are logged in';
  },
  isPresent: () => existsSync('/run/systemd/system'),
  async prepare() {
    const { username, uid } = userInfo();
    if (!systemd.isPresent()) {
      throw new SetupError({
        what: 'the service needs systemd, which does not run on this computer',
        unchanged,
        next: [
          'in WSL: write systemd=true under [boot] in /etc/wsl.conf, and run "wsl --shutdown" in Windows',
          'elsewhere, let your init system run this at boot: slipway up',
        ],
      });
    }
    if (!lingers()) {
      run(['loginctl', '--no-ask-password', 'enable-linger', username], {
        what: `lingering cannot be enabled for user ${username}; without it, the service would stop at logout and not start at boot`,
        unchanged,
        next: [`sudo loginctl enable-linger ${shellWord(username)}`, 'then run the command again'],
      });
    }
    await waitFor(hasUserSystemd, 30_000, {
      what: `the systemd of user ${username} does not run`,
      where: runtimeFolder(),
      unchanged,
      next: [
        `sudo systemctl start user@${uid}   (on Debian and Ubuntu, it needs the package libpam-systemd)`,
        'then run the command again',
      ],
    });
  },
  enable: (service) => systemctl('enable', service),
  start: (service) => systemctl('start', service),
  async stop(service) {
    if (hasUserSystemd()) systemctl('stop', service);
  },
  remove(service) {
    // Does not call `systemctl disable`, so that the removal also works where systemd no longer runs.
    for (const path of [bootLink(service), systemd.file(service)]) rmSync(path, { force: true });
    if (hasUserSystemd()) systemctl('daemon-reload');
  },
};

function systemctl(...args: readonly string[]): void {
  // su, sudo and cron leave XDG_RUNTIME_DIR unset, or at the value of another user.
  run(['env', `XDG_RUNTIME_DIR=${runtimeFolder()}`, 'systemctl', '--user', ...args], { what: `systemctl --user ${args.join(' ')} failed` });
}

/** The service of an installation that has moved to this host. It is the system's, because servers may run no systemd for their users. */
const hosted: ServiceManager = {
  ...systemd,
  file: () => hostedUnit,
  render: (_service, command) => renderUnit(command, hostedFolder),
  inspect: (service) => `systemctl status ${service}`,
  findProblem: (service) => (spawnSync('systemctl', ['is-enabled', service]).status === 0 ? undefined : isDisabled),
  prepare: async () => undefined,
  enable: (service) => run(['systemctl', 'enable', service]),
  start: (service) => run(['systemctl', 'start', service]),
  stop: async (service) => run(['systemctl', 'stop', service]),
  remove(service) {
    run(['systemctl', 'disable', service]);
    rmSync(hostedUnit);
    run(['systemctl', 'daemon-reload']);
  },
};

const domain = (): string => `gui/${userInfo().uid}`;
const isLoaded = (service: string): boolean => spawnSync('launchctl', ['print', `${domain()}/${service}`]).status === 0;

const launchd: ServiceManager = {
  name: 'launchd',
  starts: 'at login',
  file: (service) => join(homedir(), 'Library', 'LaunchAgents', `${service}.plist`),
  render: renderPlist,
  inspect: (service) => `launchctl print ${domain()}/${service}`,
  isPresent: () => true,
  prepare: async () =>
    run(['launchctl', 'print', domain()], {
      what: 'launchd runs your services only while you are logged in at the desktop',
      unchanged,
      next: ['log in there, then run the command again'],
    }),
  enable: (service) => run(['launchctl', 'enable', `${domain()}/${service}`]),
  start(service) {
    if (!isLoaded(service)) run(['launchctl', 'bootstrap', domain(), launchd.file(service)]);
  },
  async stop(service) {
    // Ignores the exit code, because bootout also fails if the service is not loaded or is still stopping.
    spawnSync('launchctl', ['bootout', `${domain()}/${service}`]);
    await waitFor(() => !isLoaded(service), WAIT_MS, { what: `launchd did not stop ${service}`, next: [launchd.inspect(service)] });
  },
  remove: (service) => rmSync(launchd.file(service), { force: true }),
};

/** True on the host to which `slipway move` has brought this program. */
export const isHosted = process.env['HOME'] === hostedFolder;

export const serviceManager = process.platform === 'darwin' ? launchd : isHosted ? hosted : systemd;

/** Returns a name such as "slipway-1a2b3c4d". Each SLIPWAY_HOME has its own service. */
export function serviceName({ root }: LocalHome): string {
  if (isHosted) return hostedService;
  return `slipway-${hash('sha256', existsSync(root) ? realpathSync(root) : root).slice(0, 8)}`;
}

/** Looks for the manager's file instead of service.json, because a copy of SLIPWAY_HOME has no service. */
export function isInstalled(home: LocalHome): boolean {
  return existsSync(serviceManager.file(serviceName(home)));
}

function run([program, ...args]: readonly [string, ...string[]], facts?: ErrorFacts): void {
  const { status, stderr, error } = spawnSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'ignore', 'pipe'], timeout: WAIT_MS });
  if (status === 0) return;
  throw new SetupError({
    what: `${[program, ...args].join(' ')} failed`,
    unchanged: 'clusters keep running',
    evidence: error?.message ?? stderr.trim(),
    next: ['fix that, then run the command again', 'to do without the service: slipway down --remove-service'],
    ...facts,
  });
}

async function waitFor(isDone: () => boolean, timeoutMs: number, facts: ErrorFacts): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  while (!isDone()) {
    if (Date.now() > deadline) throw new SetupError(facts);
    await delay(200);
  }
}
