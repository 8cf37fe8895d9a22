/**
 * Upgrades three control planes on hosts in place, with this checkout and with another, in which `npm ci` has run. `--cache` is the other's
 * SLIPWAY_CACHE, with the software of both Kubernetes versions.
 *
 *   npm run bench:in-place -- --checkout ../last-release --cache ../last-cache --rounds 1
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newestRelease, releaseBefore } from '../api/kubernetes-releases.mjs';
import { probeImage } from '../api/versions.mjs';
import { cacheDir } from '../config/tool-paths.mjs';
import { readInside } from '../test/e2e/harness/docker.ts';
import { kubectlWith } from '../test/e2e/harness/kubectl.ts';
import { startHomeLab } from '../test/full/hosts/home-lab.ts';
import { startInstallation, thisCheckout } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';

const flags = readFlags({ checkout: '', cache: '', rounds: 1, port: 19_370, 'ui-port': 19_371 });
const name = 'bench-in-place';

/** Records when the host's etcd member serves, and how long each request of a Pod through the Service `kubernetes` takes. */
const watch = `pod=$(pgrep -x probe); secrets=/proc/$pod/root/var/run/secrets/kubernetes.io/serviceaccount; pki=/etc/kubernetes/pki/etcd
member="curl -sf -m 1 -o /dev/null --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key https://127.0.0.1:2379/version"
service=$(tr '\\0' '\\n' </proc/$pod/environ | sed -n 's/^KUBERNETES_SERVICE_HOST=//p')
echo "Authorization: Bearer $(cat $secrets/token)" >/run/token
request="nsenter -n -t $pod curl -s -m 60 -o /dev/null -w '%{time_total}\\n' --cacert $secrets/ca.crt -H @/run/token https://$service/api/v1/namespaces/default"
echo "while sleep 0.5; do $member && date +%s.%N; done >/run/served & while sleep 0.5; do $request; done >/run/requests" >/run/watch
systemd-run --quiet sh /run/watch`;

const pods = { matchLabels: { app: 'client' } };
const client = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'client' },
  spec: {
    selector: pods,
    template: {
      metadata: { labels: pods.matchLabels },
      spec: { tolerations: [{ operator: 'Exists' }], containers: [{ name: 'client', image: probeImage }] },
    },
  },
};

async function upgrade(checkout: string) {
  await using installation = await startInstallation(flags, checkout);
  const { slipway, root } = installation;
  await using lab = await startHomeLab(root, { count: 3, label: name });
  await slipway(...lab.importHosts);
  const apply = async (version: string): Promise<number> => {
    const options = ['--infrastructure', 'ssh', '--control-plane-machine-count', '3', '--virtual-address', lab.freeAddress(200)];
    const { output } = await slipway('generate', 'cluster', name, ...options, '--kubernetes-version', version);
    return (await slipway(...(await lab.write(output, { 'BackupSchedule spec.paused': false })))).seconds;
  };
  await apply(releaseBefore);
  await slipway('get', 'kubeconfig', name, '-f', join(root, 'kubeconfig'));
  const kubectl = kubectlWith(join(root, 'kubeconfig'));
  await writeFile(join(root, 'client.json'), JSON.stringify(client));
  await kubectl('apply', '-f', join(root, 'client.json'));
  await kubectl('create', 'clusterrolebinding', 'client', '--clusterrole=view', '--serviceaccount=default:default');
  await kubectl('rollout', 'status', 'daemonset/client');
  const onAll = (script: string) => Promise.all(lab.hosts.map((host) => readInside(host.name, script)));
  await onAll(watch);
  const seconds = await apply(newestRelease);
  const longest = async (script: string) => Math.max(...(await onAll(`${script} | sort -n | tail -n 1`)).map(Number));
  const memberAway = await longest(`awk 'NR > 1 { print $1 - last } { last = $1 }' /run/served`);
  return { seconds, memberAway, request: await longest('cat /run/requests') };
}

removeOnSignals();
const sides = [
  { side: 'ours', checkout: thisCheckout, cache: cacheDir() },
  ...(flags.checkout === '' ? [] : [{ side: 'theirs', checkout: flags.checkout, cache: flags.cache }]),
];
const rounds = [];
for (const { side, checkout, cache } of Array.from({ length: flags.rounds }, () => sides).flat()) {
  process.env['SLIPWAY_CACHE'] = cache;
  rounds.push({ side, ...(await upgrade(checkout)) });
  say(JSON.stringify(rounds.at(-1)));
}
const rows = rounds.map(({ side, ...times }) => [side, ...Object.values(times).map((each) => `${each.toFixed(1)} s`)]);
printTable(['CHECKOUT', 'UPGRADE', 'MEMBER AWAY', 'LONGEST REQUEST'], rows);
await writeResults({ ...(await describeRun()), rounds }, 'in-place');
