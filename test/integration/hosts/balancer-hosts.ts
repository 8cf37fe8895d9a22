import type { CommandResult, CommandRunner } from '../../../activities/seams/command-runner.ts';
import { JumpHostError, SshJumpHostError, SshUnreachableError } from '../../../activities/ssh/errors.ts';
import { lookForBalancerScript, removeBalancerScript } from '../../../domain/hosts/balancer-scripts.ts';
import { emptySlot, haproxySlots } from '../../../domain/network/haproxy-config.ts';
import { fakeRunner } from '../ssh/fake-runner.ts';

type Slot = { address: string; port: number; admin: 'ready' | 'drain' | 'maint' };
type BalancerHost = ReturnType<typeof createBalancerHost>;

/** Returns a simulated load balancer host. Tests change its fields to simulate faults. */
function createBalancerHost(address: string) {
  const log: string[] = [];
  return {
    address,
    isOff: false,
    /** What is broken on the worker's way to the host, while the other hosts still reach it. */
    cutOffBy: undefined as 'network' | 'jump host' | undefined,
    isInstalled: false,
    isRunning: false,
    holds: false,
    reaches: true,
    /** Output of the simulated check for another device that uses the virtual IP address; empty if the address is free. */
    neighbour: '',
    /** Leftovers that the simulated host reports after its load balancer is removed, such as "the address 10.0.0.100"; empty if none. */
    left: '',
    config: '',
    slots: new Map<string, Slot>(haproxySlots.map((slot) => [slot, { ...emptySlot, admin: 'maint' }])),
    /** First word of each command that the host has received, in order. */
    log,
  };
}

/** Simulates load balancer hosts with an HAProxy socket and with keepalived. The first running host holds the virtual IP address. */
export function createBalancerHosts(names: readonly string[]) {
  const hosts = new Map(names.map((name, index) => [name, createBalancerHost(`10.0.0.${11 + index}`)]));
  const get = (name: string): BalancerHost => {
    const host = hosts.get(name);
    if (host === undefined) throw new Error(`no host ${name}`);
    return host;
  };

  /** Addresses of the hosts, in the order in which they were configured. */
  const configured: string[] = [];

  const answer = (host: BalancerHost, script: string): string => {
    const say = (what: string, text = ''): string => (host.log.push(what), text);
    if (script === lookForBalancerScript) {
      return say(
        'look',
        `${host.isInstalled ? '' : 'missing=haproxy\n'}address=eth0 ${host.address}/24\n${host.isRunning ? 'keepalived=active\n' : ''}config:\n${host.config}`,
      );
    }
    if (script.includes(removeBalancerScript)) return say('remove', host.left === '' ? 'slipway: clean\n' : `left: ${host.left}\n`);
    if (/apt-get .*install/.test(script)) {
      host.isInstalled = true;
      return say('install');
    }
    if (script.includes('/dev/tcp/')) {
      return [...hosts.values()].some((peer) => script.includes(peer.address) && peer.isRunning && !peer.isOff) ? 'reaches' : 'silent';
    }
    if (script.startsWith('ip neighbour flush')) return say('ask for the address', host.neighbour);
    if (script.includes('install -d -m 0755 /etc/slipway')) {
      host.config = /put \/etc\/slipway\/haproxy\.cfg '([^']*)'/.exec(script)?.[1] ?? '';
      host.isRunning = true;
      configured.push(host.address);
      host.holds ||= ![...hosts.values()].some(({ holds, isOff }) => holds && !isOff);
      return say('configure');
    }
    if (script.includes('show servers state')) return say('talk', talk(host, /COMMANDS='([^']*)'/.exec(script)?.[1] ?? ''));
    return [host.isRunning ? 'running' : '', host.holds ? 'holds' : '', host.reaches ? 'reaches' : ''].join('\n');
  };

  const reach = (target: Parameters<CommandRunner['run']>[0]): BalancerHost => {
    const host = get(target.machine);
    if (host.cutOffBy === 'jump host') {
      const cause = new JumpHostError({ address: 'gate', port: 22, user: 'ann', hostKey: '' }, 'does not answer', 'Check it.');
      throw new SshJumpHostError({ target, outcome: 'unchanged', cause });
    }
    if (host.isOff || host.cutOffBy === 'network') throw new SshUnreachableError(target, new Error('no route'));
    return host;
  };
  const runner = fakeRunner({
    run: async (target, script): Promise<CommandResult> => ({ exitCode: 0, stderr: '', stdout: answer(reach(target), script) }),
    writeFiles: async (target, files) => {
      reach(target).config = String(files.find(({ path }) => path.endsWith('.cfg'))?.content);
    },
  });
  return { get, runner, configured };
}

function talk({ config, slots }: BalancerHost, commands: string): string {
  for (const command of commands.split('; ')) {
    const [, name = '', what = ''] = /^set server api-servers\/(\S+) (.*)$/.exec(command) ?? [];
    const slot = slots.get(name);
    if (slot === undefined) continue;
    const [, address, port] = /^addr (\S+) port (\d+)$/.exec(what) ?? [];
    if (address !== undefined) Object.assign(slot, { address, port: Number(port) });
    const [, admin] = /^state (ready|drain|maint)$/.exec(what) ?? [];
    if (admin !== undefined) Object.assign(slot, { admin });
  }
  const states = [...slots].map(
    ([name, { address, port, admin }]) => `1 api-servers ${name} ${address} 2 ${{ ready: 0, drain: 8, maint: 1 }[admin]} ${port}`,
  );
  return `${config}\n----slipway----\n1\n# be_id be_name srv_name srv_addr srv_op_state srv_admin_state srv_port\n${states.join('\n')}\n`;
}
