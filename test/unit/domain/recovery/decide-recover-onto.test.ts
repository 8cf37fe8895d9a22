import { describe, expect, test } from 'vitest';
import type { CheckedSource } from '../../../../domain/recovery/checked-backup.ts';
import { decideRecoverOnto, keysFor } from '../../../../domain/recovery/decide-recover-onto.ts';
import { desired } from '../support/clusters.ts';
import { backup } from './recoveries.ts';

type Standing = CheckedSource['source']['standing'];

function checked(standing: Standing = 'unknown', facts: Partial<CheckedSource> = {}): CheckedSource {
  const whole = { ...backup(), cluster: { name: 'demo', uid: 'uid-demo' }, etcdRevision: 7, bytes: 512 };
  return {
    backup: whole,
    source: { endpoint: 'https://172.30.4.2:6443', hostAddress: '127.0.0.1:22000', caCertificate: '-----BEGIN', standing },
    host: 'local',
    ...facts,
  };
}
const decide = (facts: Partial<Parameters<typeof decideRecoverOnto>[0]> = {}) =>
  decideRecoverOnto({ name: 'new', checked: checked(), answers: false, allowClone: false, ...facts });

describe('a new cluster from a backup is refused', () => {
  const taken = checked('unknown', { taken: 'there is a cluster new already' });

  test.each<[string, Parameters<typeof decide>[0], 'Conflict' | 'Invalid', string]>([
    ['if the backup is of the same cluster', { name: 'demo' }, 'Invalid', 'belongs to cluster demo itself'],
    ['if the backup is of the same cluster, even with --allow-clone', { name: 'demo', allowClone: true }, 'Invalid', 'give another name'],
    ['under an invalid name', { name: 'new-' }, 'Invalid', 'cluster new-: must be a DNS-1123 label'],
    [
      'under a name that is too long for its Machines',
      { name: 'n'.repeat(49) },
      'Invalid',
      `KubeadmControlPlane ${'n'.repeat(49)}-control-plane: has 63 characters`,
    ],
    ['if the name is taken', { checked: taken }, 'Conflict', 'there is a cluster new already'],
    ['if the name is taken, even with --allow-clone', { allowClone: true, checked: taken }, 'Conflict', 'new already'],
    ['while the old cluster answers', { answers: true }, 'Conflict', 'cluster demo (UID uid-demo) still answers'],
    ['while the old cluster answers and is managed here', { answers: true, checked: checked('managed') }, 'Conflict', '--allow-clone'],
    ['while the old cluster is being recovered', { checked: checked('recovering') }, 'Conflict', 'is being recovered in place'],
  ])('a new cluster from a backup is refused %s', (_when, facts, refusal, reason) => {
    const decision = decide(facts);
    expect(decision).toMatchObject({ action: 'refuse', refusal });
    expect(decision.reasons.join('\n')).toContain(reason);
  });
});

describe("making a new cluster from an old cluster's backup", () => {
  test.each<[string, Standing, boolean, boolean]>([
    ['if this installation does not know the old cluster', 'unknown', false, false],
    ['if this installation manages the old cluster and it does not answer', 'managed', false, false],
    ['with --allow-clone although the old cluster answers', 'managed', true, true],
    ['with --allow-clone although the old cluster runs elsewhere', 'unknown', true, true],
    ['with --allow-clone although the old cluster is being recovered', 'recovering', false, true],
  ])('a new cluster from a backup is allowed %s', (_of, standing, answers, allowClone) => {
    expect(decide({ checked: checked(standing), answers, allowClone }).action).toBe('recover');
  });

  test('replacing a cluster from its backup tells the user what is restored, what is lost and what remains to do', () => {
    expect(decide({ checked: checked('managed') }).reasons).toEqual([
      'cluster new is made from backup 20261120-130000-abcdef of cluster demo (UID uid-demo): 3 control-plane Machines and 2 workers, all new, with a network, an endpoint and SSH keys of its own',
      'everything written to the API after 2026-11-20 13:00:00 UTC is lost (backup 20261120-130000-abcdef)',
      'certificate authorities and service-account keys are those of cluster demo, which must never run again: its credentials also work for new',
      'cluster demo does not answer at https://172.30.4.2:6443 nor on 127.0.0.1:22000; Slipway cannot see whether it runs elsewhere',
      'a backup contains no volumes; new takes over the load balancers and cloud volumes of cluster demo',
      expect.stringContaining('admission webhooks that fail closed'),
      'cluster demo is still managed here, unchanged: slipway delete cluster demo removes its remains',
    ]);
  });

  test('cloning a cluster from its backup warns that both clusters will run the same workloads', () => {
    const { reasons } = decide({
      checked: checked('managed', { backup: { ...checked().backup, desired: desired(1, 0) } }),
      answers: true,
      allowClone: true,
    });
    expect(reasons).toEqual([
      expect.stringContaining('1 control-plane Machines and 0 workers'),
      expect.stringContaining('is lost'),
      'certificate authorities and service-account keys are new: kubeconfigs, certificates and tokens of cluster demo do not work for new, nor the other way round',
      'cluster demo answers at https://172.30.4.2:6443, and is not touched',
      expect.stringContaining('volumes'),
      expect.stringContaining('admission webhooks that fail closed'),
      'the workloads of new use the same external systems (DNS, databases, mail)',
    ]);
  });

  test('a replacement from a backup keeps the old certificate authorities and service-account keys, but a clone does not', () => {
    expect([keysFor({ allowClone: false }), keysFor({ allowClone: true })]).toEqual(['kept', 'own']);
  });
});
