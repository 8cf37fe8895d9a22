import type { HostFacts } from './host-facts.ts';
import { fail, warn, type HostFinding } from './host-finding.ts';

const controllers = ['cpu', 'memory', 'pids'];

/** Name of Slipway's sysctl file. Files that sort after it override its settings. */
const ownSettings = '90-slipway.conf';

/**
 * Checks kernel features. Slipway loads modules and enables forwarding itself, so this checks only whether that is
 * possible and survives a restart.
 */
export function judgeKernel(
  { kernel, cgroups, modules, forwarding }: HostFacts,
  { isClaimed }: { readonly isClaimed: boolean },
): readonly HostFinding[] {
  const missing = controllers.filter((controller) => !cgroups.controllers.includes(controller));
  const inState = (state: string): readonly string[] => Object.keys(modules).filter((name) => modules[name] === state);
  const later = forwarding.offIn.filter((path) => path.slice(path.lastIndexOf('/') + 1) > ownSettings);
  return [
    ...(missing.length === 0
      ? []
      : [
          fail(
            'cgroups',
            `its kernel counts no ${missing.join(', ')} for containers (cgroup v${cgroups.version})`,
            missing.includes('memory')
              ? "Add cgroup_enable=memory to its kernel's command line, and restart it."
              : 'Use a host whose kernel has these cgroup controllers.',
          ),
        ]),
    ...inState('missing').map((name) =>
      fail(
        'kernel',
        `its kernel, ${kernel}, has no module ${name}`,
        `Install the kernel's other modules there (Ubuntu: linux-modules-extra-${kernel}), or the distribution's usual kernel.`,
      ),
    ),
    ...inState('unknown').map((name) =>
      warn(
        'kernel',
        `cannot check whether its kernel, ${kernel}, has the module ${name}: the kernel's modules are not installed`,
        'Reboot the host if its kernel was updated since it started.',
      ),
    ),
    ...(forwarding.on || (!forwarding.fixed && !isClaimed)
      ? []
      : [
          fail(
            'network',
            `it forwards no packets (net.ipv4.ip_forward is 0${forwarding.fixed ? ', and cannot be set' : ''}): its Pods reach no other host`,
            forwarding.fixed
              ? 'Enable forwarding in the system that starts this host.'
              : 'On the host: sudo sysctl -w net.ipv4.ip_forward=1',
          ),
        ]),
    ...later.map((path) =>
      warn(
        'network',
        `${path} turns net.ipv4.ip_forward off each time it starts: its Pods then reach no other host`,
        'Take that line out.',
      ),
    ),
  ];
}
