import { witnessPort } from '../hosts/guard-files.ts';
import type { ExplainedWait } from '../holds/explained-wait.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/** How long a fence needs a person before the notice, because a host often returns from a short outage of its network. */
const noticeAfterMs = 30_000;

/** Explains the Pods that wait for proof that their host has stopped them, and the hosts that could not give that proof. */
export function fenceWaits({ fences = [], unguarded, identity }: ClusterState): readonly ExplainedWait[] {
  const waits = fences
    .filter(({ vouchedBy }) => vouchedBy === undefined)
    .map(({ machine, reasons, person, since }): ExplainedWait => ({
      kind: 'NotFenced',
      subject: machine,
      what: `the move of Pods from Machine ${machine}`,
      reasons,
      waitsFor: 'proof that the host has stopped them',
      since,
      next: [`slipway fence ${machine} --host-is-off   (only after you have switched it off: its Pods start elsewhere)`],
      ...(person && { person, tellAt: since + noticeAfterMs }),
    }));
  if (unguarded === undefined) return waits;
  const { machines, since } = unguarded;
  const named = `${machines.slice(0, 5).join(', ')}${machines.length > 5 ? ` and ${machines.length - 5} more` : ''}`;
  return [
    ...waits,
    {
      kind: 'HeldUp',
      subject: `cluster/${identity.name}`,
      what: `self-fencing of ${named}`,
      reasons: [`the hosts of ${named} do not fence themselves yet`],
      waitsFor: `each of them to reach the other hosts at TCP port ${witnessPort}`,
      person: true,
      since,
      tellAt: since,
      next: [`slipway ssh ${machines[0]}   (there, the journal of the unit slipway-fence names the witnesses that do not answer)`],
    },
  ];
}
