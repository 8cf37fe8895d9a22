import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { kubernetesMinors, knownReleases, newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { findDropped } from '../../api/validation/versions.ts';
import { initPhases } from '../../domain/kubeadm/init-phases.ts';
import { joinPhases } from '../../domain/kubeadm/join-phases.ts';
import { discoveryPath } from '../../domain/kubeadm/paths.ts';
import { nodeImage, releaseOf } from '../../api/versions.mjs';

/**
 * Checks api/kubernetes-releases.mjs against the programs of each Kubernetes release. A new row is correct if this
 * file passes (CONTRIBUTING.md). `npm test` checks the two newest releases, `npm run test:full` all of them.
 */
const releases = process.env['SLIPWAY_TEST_FULL'] === '1' ? knownReleases : [releaseBefore, newestRelease];

/** Runs a shell script in the machine image of a release. */
const run = (release: string, script: string, input = ''): string =>
  execFileSync('docker', ['run', '--rm', '-i', '--network=none', '--entrypoint=sh', nodeImage(release), '-euc', script], {
    input,
    encoding: 'utf8',
    stdio: 'pipe',
  });

const golden = new URL('../golden/kubeadm/', import.meta.url);
const configurations = readdirSync(golden).filter((name) => name.endsWith('.yaml'));

/** Returns a kubeadm configuration from the golden files, as Slipway writes it for that release. */
const configurationFor = (release: string, name: string): string =>
  readFileSync(new URL(name, golden), 'utf8')
    .replace(/^kubernetesVersion: .*/m, `kubernetesVersion: ${release}`)
    .replace(/^( *)kubernetesVersion: .*/m, `$1kubernetesVersion: ${release}`)
    .replaceAll(discoveryPath, '/tmp/discovery.conf');

const discovery = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Config',
  clusters: [{ name: 'demo', cluster: { server: 'https://172.30.4.2:6443' } }],
});

/** Returns kubeadm's output and exit code for each configuration. Uses one container, because its start takes longer than kubeadm. */
function validate(release: string, texts: readonly string[]): readonly string[] {
  const checks = texts.map(
    (text) =>
      `cat > /tmp/config.yaml <<'END'\n${text}\nEND\nkubeadm config validate --config /tmp/config.yaml 2>&1 </dev/null; echo "exit $?"`,
  );
  return run(release, 'sh', [`printf '%s' '${discovery}' > /tmp/discovery.conf`, ...checks].join('\n')).split(/(?<=^exit \d+\n)/m);
}

describe.each(releases)('Kubernetes %s', (release) => {
  const row = kubernetesMinors[release.replace(/\.\d+$/, '')];

  test("kubeadm uses the versions of CoreDNS, pause and etcd that Slipway's table of releases lists", () => {
    const images = run(release, `kubeadm config images list --kubernetes-version ${release} 2>/dev/null`);
    const tagOf = (image: string): string | undefined => new RegExp(`/${image}:(\\S+)`).exec(images)?.[1];
    expect([tagOf('coredns'), tagOf('pause'), tagOf('etcd')]).toEqual([row?.coredns, row?.pause, `${row?.kubeadmEtcd.slice(1)}-0`]);
  });

  test.each([
    ['init', initPhases],
    ['join', joinPhases],
  ] as const)('kubeadm %s has the phases that Slipway uses', (verb, phases) => {
    const help = run(release, `kubeadm ${verb} --help`);
    const isShown = (phase: string): boolean => new RegExp(`^ *(${phase}|/${phase.split('/')[1]}) `, 'm').test(help);
    // kubeadm accepts the phases check-etcd and kubelet-wait-bootstrap, but its help does not list them.
    const listed = phases.filter((phase) => phase !== 'check-etcd' && phase !== 'kubelet-wait-bootstrap');
    const dropped = listed.filter((phase) => findDropped(release, ({ joinPhases: gone }) => gone, phase) !== undefined);
    expect(listed.filter((phase) => !isShown(phase))).toEqual(dropped);
  });

  test('kubeadm accepts the configurations that Slipway generates, and refuses one with a misspelt field', () => {
    const misspelt = configurationFor(release, 'init-plain.yaml').replace('podSubnet:', 'podSubnets:');
    const [refusal, ...answers] = validate(release, [misspelt, ...configurations.map((name) => configurationFor(release, name))]);
    expect(refusal).toMatch(/^exit [1-9]/m);
    for (const [index, name] of configurations.entries()) expect(`${name}:\n${answers[index]}`).toMatch(/^ok$.*^exit 0$/ms);
  });

  test('the machine image has the version of etcd that Slipway configures', () => {
    expect(run(release, 'etcdctl version')).toContain(`etcdctl version: ${releaseOf(release).etcd.slice(1)}`);
  });
});
