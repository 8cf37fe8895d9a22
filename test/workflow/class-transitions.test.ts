import { expect, test } from 'vitest';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { createClient } from '../../client/client.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { parseRuled, ruled, ruledManifest } from '../fixtures/ruled-manifest.ts';
import { sessionOf } from './temporal.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, startSimulation } = useClusters();

const manifest = (value: string): string => ruledManifest(ruled('self > oldSelf', 'oldSelf < duration("1h")'), value);

test("a change that breaks a class's transition rule is refused, and no request, plan or state shows a value", async () => {
  await using _world = await startSimulation(1000);
  const session = sessionOf(env());
  const slipway = createClient(session);
  const warnings: string[] = [];
  const apply = async (text: string) => slipway.follow(await slipway.apply(text, { onWarning: (warning) => warnings.push(warning) }));
  const seal = async (value: string) => sealSecrets(session, (await parseRuled(manifest(value))).desired);
  const plan = async (value: string) => (await ask('planClusters', { manifests: [await seal(value)] }))[0]?.plan;
  expect(await plan('hush-5')).toMatchObject({ action: 'create' });

  // Without a rule the cluster has no stored variables, like a cluster of an earlier release.
  await apply(ruledManifest({}, 'hush-5'));
  expect(await plan('hush-5')).toMatchObject({ action: 'change', steps: [] });
  await apply(manifest('hush-5'));
  expect(await slipway.apply(manifest('hush-5'))).toMatchObject({ result: 'unchanged' });
  expect(await apply(manifest('hush-7'))).toMatchObject({ phase: 'Succeeded' });
  expect(warnings).toContainEqual(expect.stringContaining('cannot evaluate the rule oldSelf < duration'));

  const reason = 'cluster variable it: breaks the rule';
  await expect(apply(manifest('hush-6'))).rejects.toMatchObject({ kind: 'notSupported', message: expect.stringContaining(reason) });
  const refused = await plan('hush-6');
  expect(refused).toMatchObject({ action: 'refuse', reasons: [reason] });
  expect(await plan('hush-7')).toMatchObject({ action: 'unchanged' });
  expect(JSON.stringify([refused, warnings, await seal('hush-6'), await fetchCluster(session, 'ruled')])).not.toContain('hush-');
});
