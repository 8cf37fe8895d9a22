import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { sealText } from '../../api/secrets/sealed-text.ts';
import { aescbc, encryptionFile, identity, withOwnEncryption } from '../encryption-fixture.ts';
import { planOf } from './agreed-plan.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, startSimulation } = useClusters();

const refusal = (reason: RegExp) => ({ action: 'refuse', refusal: 'ChangeNotSupported', reasons: [expect.stringMatching(reason)] });
const withKey = (desired: DesiredCluster, secretsKey: number): DesiredCluster => ({
  ...desired,
  controlPlane: { ...desired.controlPlane, safeguards: { secretsEncryption: true }, secretsKey },
});

test("a cluster leaves its own encryption for Slipway's keys only by the advised way, and no undo skips a part of it", async () => {
  const cluster = 'own';
  await using world = await startSimulation();
  const { sealingKey } = await ask('describeInstallation', undefined);
  const plain = simulatedDesired(cluster, 1, 0);
  const own = (...secrets: readonly object[]) =>
    withOwnEncryption(plain, { sealed: sealText(sealingKey, encryptionFile({ secrets }), 'manifest') });
  const change = async (desired: DesiredCluster) => {
    expect(await planOf(env(), desired)).toMatchObject({ action: 'change' });
    return world.create(desired);
  };

  const first = await world.create(own(aescbc('one'), identity));
  for (const desired of [plain, withKey(plain, 0), withKey(own(aescbc('one'), identity), 0)]) {
    expect(await planOf(env(), desired)).toMatchObject(refusal(/identity.* first.*kubectl replace/));
  }

  await change(own(identity, aescbc('one')));
  const removed = await change(plain);
  const target = { revision: first.revision, desired: first.desired };
  expect(await ask('planCluster', { cluster, command: 'undo', request: { target, actor: 'tester' } })).toMatchObject(
    refusal(/cannot read/),
  );
  expect(removed.desired.controlPlane.bootstrap.files).toEqual([]);

  await change(own(identity, aescbc('one')));
  await change(withKey(plain, 0));
  expect((await change(withKey(plain, 1))).published?.secretsKey).toBe('10001');
});
