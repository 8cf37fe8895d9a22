import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { CLOUD_VARIABLES } from '../../../api/generate/clouds.ts';
import { parseFiles } from '../../../api/read/parse-files.ts';
import { listRecipes } from '../../../cli/arguments/addon-recipes.ts';
import { scratchOfFile } from '../../scratch.ts';
import { slipwayIn } from './support/run-slipway.ts';

const slipway = slipwayIn(scratchOfFile());

const generate = async (...args: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await slipway(['generate', ...args]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  return stdout;
};

const parse = (text: string) => parseFiles([{ text, source: 'demo.yaml' }], async () => [], { readReference: () => 'value' });

describe.for(listRecipes())('the recipe %s', (name) => {
  test('pins a chart for the cluster, also if the names look like a number and a boolean', async () => {
    const recipe = await generate('addon', name, '--cluster', '123', '--target-namespace', 'true');
    const documents = parseAllDocuments(recipe).map((document): unknown => document.toJS());
    expect(documents[0]).toMatchObject({
      kind: 'HelmChartProxy',
      spec: {
        clusterSelector: { matchLabels: { 'cluster.x-k8s.io/cluster-name': '123' } },
        version: expect.stringMatching(/^v?\d+\.\d+\.\d+$/),
      },
    });
    for (const document of documents) expect(document).toMatchObject({ metadata: { namespace: 'true' } });
    expect(recipe.match(/(?<=\$\{)\w+/g) ?? []).toEqual(CLOUD_VARIABLES.filter((variable) => recipe.includes(`\${${variable}}`)));
  });

  test.for([{ flags: [] }, { flags: ['--target-namespace', 'team-a'] }])(
    'can be appended to a manifest, with the flags $flags',
    async ({ flags }) => {
      const manifest = await generate('cluster', 'demo', ...flags);
      const recipe = await generate('addon', name, '--cluster', 'demo', ...flags);
      const result = await parse(manifest + recipe);
      expect(result).toMatchObject({ ok: true, warnings: [] });
      expect(result).not.toEqual(await parse(manifest));
      expect(JSON.stringify(result.ok && result.manifests[0]?.cluster)).not.toContain('${');
    },
  );
});

test('without --target-namespace, a recipe omits the namespace of its objects and keeps that of the release', async () => {
  const [proxy] = parseAllDocuments(await generate('addon', 'metrics-server', '--cluster', 'demo'));
  expect([proxy?.getIn(['metadata', 'namespace']), proxy?.getIn(['spec', 'namespace'])]).toEqual([undefined, 'kube-system']);
});

const NAMES =
  'calico, cert-manager, cilium, cilium-without-kube-proxy, hetzner-cloud-controller, hetzner-volumes, local-path, metallb, metrics-server, openstack-cinder, openstack-cloud-controller, traefik';

test.for([
  [['longhorn', '--cluster', 'demo'], `Allowed choices are ${NAMES}`],
  [['../demo', '--cluster', 'demo'], `Allowed choices are ${NAMES}`],
  [['metallb', '--cluster', 'Demo'], '--cluster: must be a DNS-1123 label'],
  [['metallb', '--cluster', 'demo', '--target-namespace', 'X'], '--target-namespace: must be a DNS-1123 label'],
  [['metallb'], "required option '--cluster <name>' not specified"],
] as const)('"generate addon" refuses %j', async ([args, message]) => {
  const { code, stdout, stderr } = await slipway(['generate', 'addon', ...args]);
  expect(stderr).toContain(message);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});

test('the help of "generate addon" names the recipes', async () => {
  const help = await generate('addon', '--help');
  expect(help.replaceAll('"', '').replaceAll(/\s+/g, ' ')).toContain(NAMES);
});
