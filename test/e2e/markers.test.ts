import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text as readAll } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { createSimulatorClient } from '../../activities/simulator/client.ts';
import { readKey } from '../../activities/store/key-source.ts';
import { variables, type VariableName } from '../../api/environment.mjs';
import { generateManifest } from '../../api/generate/manifest.ts';
import { parseManifest } from '../../api/read/parse-manifest.ts';
import { versions } from '../../api/versions.mjs';
import { loadTemporalConfig } from '../../config/temporal-config.mjs';
import { readWorkerConfig } from '../../workers/config.ts';
import { whyUnavailable } from '../../setup/releases.mjs';
import { chartProxy, startChartRepository } from '../chart-repository.ts';
import { poolManifest } from '../integration/cli/support/host-pool.ts';
import { lendHost } from '../integration/hosts/support/lent-host.ts';
import { listen } from '../listen.ts';
import { scratchOfTest } from '../scratch.ts';
import { slipwayIn } from '../unit/cli/support/run-slipway.ts';
import { createCanaries } from './harness/canaries.ts';
import { readFolder } from './harness/collect-sources.ts';
import { findFreePorts } from './harness/free-ports.ts';
import { decodePayloads, dumpHistories, readCurrentDetails } from './harness/histories.ts';
import { fillEachField, listPlanted, nameField } from './harness/open-fields.ts';
import { bootstrapSecrets, secret, secretDocuments } from './harness/planted-secrets.ts';
import { sampleProcesses } from './harness/sample-processes.ts';
import { needle, pemLines, search, source, type Source } from './harness/secret-search.ts';
import { untilTrue } from './harness/until.ts';
import { useInstallation } from './harness/use-installation.ts';
import { getCluster } from './harness/views.ts';

/**
 * Plants a canary in each field and variable that can hold a secret, takes a simulated cluster and a pool through their failures, and
 * searches all that Slipway prints, sends or stores. secrets.test.ts does so for real machines.
 */

const installed = useInstallation('markers', {}, { isUp: false });
const canaries = createCanaries();
const { word } = canaries;

/** Fields that take any text, but are no place for a secret. They are recorded in clear text. */
const PUBLIC_FIELDS = [
  // Slipway warns if one of these looks like a secret.
  /^(annotations\.KEY|(extraArgs|extraEnvs|kubeletExtraArgs)\.value)$/,
  // Other checks refuse these unless they repeat or name something of the manifest, or Slipway does not use them.
  /^(networking|clusterConfiguration|loadBalancer|controlPlaneEndpoint|attributes|changes)\.|^type$|\.(key|kind|clusterName|failureDomain)$/,
  /^spec\.(topology|clusterConfiguration|initConfiguration)$/,
  // Settings of machines, of the problem detector and the autoscaler, and of the login.
  /^(filesystems|ntp|pluginConfig|monitors|conditions|rules|priorities|requiredClaims)\.|\.(sudo|mounts)$|^uninstall\.description$/,
  /^spec\.(clientID|usernameClaim|groupsClaim|extraScopes)$/,
];

/** Variables that hold a secret, or name a file with one. The test sets each. */
const SECRET_VARIABLES = [
  'SLIPWAY_MIRROR',
  'SLIPWAY_TEMPORAL_TOKEN_FILE',
  'SLIPWAY_PAYLOAD_KEYS_FILE',
  'SLIPWAY_STORE',
  'SLIPWAY_STORE_KEY_FILE',
  'SLIPWAY_STORE_KEY',
  'SLIPWAY_STORE_KEY_COMMAND',
  'SLIPWAY_BACKUPS',
  'SLIPWAY_WEBHOOK_URL',
  'SLIPWAY_WEBHOOK_TOKEN_FILE',
  'SLIPWAY_ALERTS_TOKEN_FILE',
] as const satisfies readonly VariableName[];
const PUBLIC_VARIABLES = /^SLIPWAY_(HOME|CACHE|SOFTWARE|OPEN|NO_SERVICE|HOST|REPLACE_ENGINE|WEB_UI|SIMULATOR|\w+_(PORT|ADDRESS)|TEST_\w+)$/;

/** Where a secret belongs. */
const MEANT = [
  /^argument of .* in process list$/,
  // `up` keeps the webhook's address for the next start, in a private file.
  /^(path|query) of the webhook as plain in file variables\.json$/,
  // That file stands for the machines' disks.
  /^file that a machine prints as plain in file simulator-state\.json$/,
];

/** A program that prints all that it gets, and fails. */
const tattle = (...args: readonly string[]) => [
  'sh',
  '-c',
  'echo "it tattles: ${#PLAIN}/${#KEY} $* $PLAIN $KEY $API_KEY $(cat)" >&2; exit 1',
  'sh',
  ...args,
];

const own = (kind: string, name: string, spec: object) => ({ apiVersion: 'slipway.dev/v1alpha1', kind, metadata: { name }, spec });
const login = (name: string) => secret(name, 'Opaque', { username: 'ann', password: word(`password of the ${name}`) });
const write = (documents: readonly unknown[]): string => documents.map((document) => stringify(document)).join('---\n');
const read = (text: string) => [...parseAllDocuments(text)].map((document) => z.looseObject({ kind: z.string() }).parse(document.toJS()));

const chartLogin = { username: 'ann', password: word('password of the chart repository') };
const referred = { KEY: word('variable of a reference'), VALUE: canaries.sentence('variable in the values') };
const printedByMachine = word('file that a machine prints');

function clusterDocuments(chart: { readonly url: string; readonly certificate: string }, version = '1.0.0'): readonly object[] {
  const example = readFileSync(new URL('../../examples/in-memory.yaml', import.meta.url), 'utf8').replaceAll('replicas: 3', 'replicas: 1');
  const documents = parseAllDocuments(example);
  for (const document of documents) {
    if (document.get('kind') === 'KubeadmControlPlane') document.setIn(['spec', 'kubeadmConfigSpec'], ofControlPlane);
    if (document.get('kind') === 'KubeadmConfigTemplate') document.setIn(['spec', 'template', 'spec'], ofWorker);
  }
  const release = {
    repoURL: chart.url,
    version,
    valuesTemplate: `password: ${ofChart}\nother: \${VALUE}\n`,
    credentials: { secret: { name: 'charts' } },
    tlsConfig: { caSecret: { name: 'charts' } },
  };
  return [
    ...read(documents.join('')),
    secret('charts', 'Opaque', { ...chartLogin, 'ca.crt': chart.certificate }),
    chartProxy('web', release, { 'slipway.dev/references': 'true' }),
    ...options,
  ];
}

const [ofControlPlane, ofWorker, ofChart] = [
  bootstrapSecrets(canaries, 'control plane'),
  bootstrapSecrets(canaries, 'worker'),
  word('value'),
];
ofWorker.files.push({ path: '/etc/e2e/printed', content: printedByMachine });
const options = [
  ...read(secretDocuments(canaries, 'in-memory')),
  own('ClusterLogin', 'in-memory', {
    clusterName: 'in-memory',
    issuerURL: 'https://login.invalid',
    clientID: 'kubernetes',
    clientSecret: word('client secret'),
  }),
  own('ClusterEgress', 'in-memory', {
    clusterName: 'in-memory',
    proxy: { url: 'http://proxy.invalid:3128', noProxy: ['127.0.0.1'], credentialsSecret: { name: 'proxy' } },
    registries: [{ host: 'registry.invalid', credentialsSecret: { name: 'registry' } }],
  }),
  login('proxy'),
  login('registry'),
];

const argumentOf = (what: string): string => word(`argument of ${what}`);
const [program, ...args] = tattle(argumentOf('the provisioner'));
const cloud = [
  own('SSHHostPool', 'cloud', {
    provisioner: {
      command: program,
      args,
      env: [
        { name: 'PLAIN', valueFrom: { secretKeyRef: { name: 'cloud', key: 'token' } } },
        { name: 'KEY', value: '${KEY}' },
        { name: 'API_KEY', value: word('variable of the provisioner') },
      ],
      parameters: { apiKey: word('parameter'), disk: { image: `https://ann:${word('login in a parameter')}@images.invalid/a` } },
    },
  }),
  secret('cloud', 'Opaque', { token: '${file:token}' }),
  {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'unused' },
    data: { password: word('ConfigMap') },
  },
];
const ofRacks = {
  power: { on: tattle(argumentOf('power.on')), off: tattle(argumentOf('power.off')), status: tattle('-P', argumentOf('power.status')) },
  reinstall: { command: tattle(argumentOf('reinstall')) },
  livenessProbes: [{ httpGet: { port: 1, httpHeaders: [{ name: 'Authorization', value: word('header') }] } }],
};

test('each field and variable that can hold a secret has a canary, and no error shows a login', () => {
  const fields = fillEachField('https://ann:canary-1234@example.com/a');
  expect(fields.length).toBeGreaterThan(1000);
  const echoed = fields.filter(({ document }) => JSON.stringify(parseManifest(JSON.stringify(document))).includes('canary'));
  expect(echoed.map(({ kind, path }) => `${kind} ${path.join('.')}`)).toEqual([]);

  const planted = new Set(listPlanted([...clusterDocuments({ url: '', certificate: '' }), ...cloud, { spec: ofRacks }]));
  // OpenStack's kinds take names and IDs of the cloud's objects. Its credential is in a Secret.
  const open = fields.filter(({ kind, isTaken }) => isTaken && !kind.startsWith('OpenStack')).map(({ path }) => nameField(path));
  expect([...new Set(open)].filter((field) => !planted.has(field) && !PUBLIC_FIELDS.some((known) => known.test(field)))).toEqual([]);
  expect(Object.keys(variables).filter((name) => !PUBLIC_VARIABLES.test(name))).toEqual(SECRET_VARIABLES);
});

/** Starts a server that refuses each request and quotes it. Returns its address and the requests' bodies. */
async function startRefuser() {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    const { url, headers } = request;
    void readAll(request).then((body) => {
      bodies.push(body);
      return response.writeHead(403).end(`it refuses ${url} with the key ${headers.authorization?.split(' ').at(-1)}`);
    });
  });
  onTestFinished(() => server.close().closeAllConnections());
  return { address: `127.0.0.1:${await listen(server)}`, bodies };
}

/** Reads the settings as a worker does when it starts, and returns the error with its causes. */
async function startAsWorker(env: NodeJS.ProcessEnv): Promise<string> {
  try {
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    loadTemporalConfig();
    await readKey(readWorkerConfig(env).storeKey);
    return 'it starts';
  } catch (error) {
    return inspect(error, { depth: null });
  } finally {
    vi.unstubAllEnvs();
  }
}

test('no secret appears in output, logs, notices, metrics, bundles, histories, arguments, stored files or Git', async () => {
  const installation = installed();
  const { home, run, succeed } = installation;
  const [outside, checkout] = [scratchOfTest(), scratchOfTest()];
  const file = (name: string, text: string, folder = outside): string => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const git = (...words: readonly string[]): string => execFileSync('git', words, { cwd: checkout, encoding: 'utf8', stdio: 'pipe' });
  git('init');
  const inCheckout = { cwd: checkout };
  const [webhook, refuser, host] = await Promise.all([startRefuser(), startRefuser(), lendHost()]);
  const broken = {
    version: '2.0.0',
    files: { 'templates/bad.yaml': '{{ fail (print "it fails with " .Values.password .Values.other) }}' },
  };
  const charts = await startChartRepository([{ version: '1.0.0' }, broken], chartLogin);
  onTestFinished(charts.stop);
  const [metricsPort, alertsPort] = await findFreePorts(2);
  const processes = await sampleProcesses(installation, { withVariables: false });
  const seen: Source[] = [];

  await succeed(['store', 'key', 'generate', '-f', 'store-key.json'], inCheckout);
  const storeKey = readFileSync(join(checkout, 'store-key.json'), 'utf8');
  const good = {
    SLIPWAY_STORE_KEY: storeKey,
    SLIPWAY_WEBHOOK_URL: `http://${webhook.address}/hooks/${word('path of the webhook')}?key=${word('query of the webhook')}`,
    SLIPWAY_WEBHOOK_TOKEN_FILE: file('webhook', word('token of the webhook')),
    SLIPWAY_ALERTS_TOKEN_FILE: file('alerts', word('token for alerts')),
    SLIPWAY_ALERTS_ADDRESS: `127.0.0.1:${alertsPort}`,
    SLIPWAY_METRICS_ADDRESS: `127.0.0.1:${metricsPort}`,
  };
  await installation.up(good);

  const env = referred;
  const manifest = file('cluster.yaml', write(clusterDocuments(charts)));
  const liveSimulated = async (): Promise<void> => {
    await succeed(['apply', '--yes', '-f', manifest], { env });
    const again = await run(['apply', '-f', '-'], { env, stdin: readFileSync(manifest, 'utf8') });
    expect([again.code, again.stderr]).toEqual([0, expect.stringContaining('unchanged')]);
    const failing = await run(['apply', '--yes', '-f', file('failing.yaml', write(clusterDocuments(charts, '2.0.0')))], { env });
    expect(failing.stderr).toContain('it fails with');
    await succeed(['backup', 'create', 'in-memory']);

    const simulator = createSimulatorClient({ accessFile: join(home.run, 'simulator-access.json') });
    const effect = { kind: 'fail', message: `it prints ${printedByMachine}` } as const;
    const { uid: cluster } = await getCluster(installation, 'in-memory');
    const fault = { cluster, id: 'joins', operation: 'kubeadm/preflight', effect, times: 'always' } as const;
    await simulator.call('control/addFault', fault, { signal: AbortSignal.timeout(60_000), answer: z.unknown() });
    simulator.close();
    const blocked = await run(['scale', 'machinedeployment/in-memory-md-0', '--replicas', '2', '--yes']);
    expect([blocked.code, blocked.stderr]).toEqual([30, expect.stringContaining('it prints')]);
  };

  file('token', `${word('file of a reference')}\n`);
  const onHosts = generateManifest({
    name: 'cloud',
    infrastructure: 'ssh',
    kubernetesVersion: versions.kubernetes,
    controlPlaneMachineCount: 1,
    workerMachineCount: 0,
  }).replaceAll('    spec: {}\n---\napiVersion: controlplane', '    spec: {pool: cloud}\n---\napiVersion: controlplane');
  const inCloud = file('cloud.yaml', `${onHosts}---\n${write(cloud)}`);
  const failInCloud = async (): Promise<void> => {
    const racks = poolManifest([{ host, name: 'one', more: { hostKey: host.hostKey.publicKey.trim() } }], ofRacks);
    await succeed(['host', 'import', '-f', file('racks.yaml', racks)]);
    expect(JSON.stringify(await run(['host', 'check', '--all']))).toContain('it tattles');
    const blocked = await run(['apply', '--yes', '-f', inCloud], { env });
    expect([blocked.code, blocked.stderr]).toEqual([30, expect.stringContaining(`it tattles: ${env.KEY.length}/${env.KEY.length}`)]);
    expect((await run(['host', 'try', 'pool/cloud', '--yes'])).stdout).toContain('it tattles');
  };
  await Promise.all([liveSimulated(), failInCloud()]);
  await untilTrue('the refusal of a notice', () => readFileSync(join(home.logs, 'worker.log'), 'utf8').includes('it refuses'));

  // Runs these commands in this process, because a process for each would take a minute.
  const inProcess = slipwayIn(home.root);
  const ask = async (command: string, { stdin = '', more = {} } = {}) => {
    const ended = await inProcess(command.split(' '), { env: { ...env, ...more }, stdin });
    seen.push(source(`output of ${command}`, ended.stdout + ended.stderr));
    return ended;
  };
  const changed = file('changed.yaml', readFileSync(manifest, 'utf8').replace(printedByMachine, word('changed file')));
  const reading = [
    ...['clusters', 'machines', 'operations', 'remediations', 'software'].map((kind) => `get ${kind}`),
    ...['in-memory', 'cloud'].flatMap((name) => [`describe cluster ${name}`, `history cluster ${name}`]),
    ...[changed, inCloud].map((path) => `plan --force -f ${path}`),
    'rollout history cluster/in-memory',
    'status',
    'host list',
    'host describe one',
    'backup list in-memory',
    'backup key list',
    'access list in-memory',
  ];
  for (const command of reading) {
    const codes: number[] = [];
    for (const format of ['table', 'wide', 'json', 'yaml']) codes.push((await ask(`${command} -v -o ${format}`)).code);
    expect([command, codes.filter((code) => code <= 1).length >= 3, codes]).toEqual([command, true, codes]);
  }
  await ask('history cluster in-memory --timeline -');
  for (const text of [manifest, inCloud].map((path) => readFileSync(path, 'utf8'))) {
    for (const slip of [': [', ': {a: b}', '\n\t"']) {
      expect((await ask('plan -f -', { stdin: text.replaceAll(/canary\w+$/gm, `$&${slip}`) })).code).toBe(10);
    }
  }
  const expanded = await inProcess(['plan', '--expand', '-f', manifest, inCloud], { env });
  const ofReferences = canaries.needles().filter(({ name }) => /reference|in the values/.test(name));
  expect([expanded.code, search([source('plan --expand', expanded.stdout)], ofReferences)]).toEqual([0, []]);

  const mirror = { SLIPWAY_MIRROR: `http://ann:${word('password of the mirror')}@${refuser.address}` };
  const store = { SLIPWAY_STORE: `postgres://ann:${word('password of the store')}@${refuser.address}/slipway` };
  const wrong = [
    { SLIPWAY_STORE: `postgres:/ann:${word('password of a mistyped store')}@${refuser.address}/slipway` },
    { SLIPWAY_BACKUPS: `s3://ann:${word('password of the bucket')}@bucket/a` },
    { SLIPWAY_WEBHOOK_URL: `http://ann:${word('password of the webhook')}@${refuser.address}/` },
    { SLIPWAY_STORE_KEY: `{"encryptionKey": ${word('damaged key')}` },
    { SLIPWAY_STORE_KEY_FILE: file('key', `{"encryptionKey": ${word('damaged key file')}`) },
    { SLIPWAY_STORE_KEY_COMMAND: `cat ${file('printed', word('output of the key command'))}; exit 1 # ${argumentOf('the key command')}` },
    { SLIPWAY_PAYLOAD_KEYS_FILE: file('payloads', word('damaged key for payloads')) },
    { SLIPWAY_TEMPORAL_TOKEN_FILE: file('temporal', `${word('token for Temporal')}\n${word('its second line')}`) },
  ];
  expect([good, mirror, ...wrong].flatMap(Object.keys)).toEqual(expect.arrayContaining([...SECRET_VARIABLES]));
  for (const more of wrong) {
    const error = await startAsWorker({ ...installation.env, ...more });
    expect(error).toMatch(/^\w*Error/);
    seen.push(source('error of the worker', error));
    await ask('status -v', { more });
  }
  expect((await ask(`store copy --to ${join(outside, 'copy')}`, { more: store })).stderr).toContain(refuser.address);
  vi.stubEnv('SLIPWAY_MIRROR', mirror.SLIPWAY_MIRROR);
  const url = `https://${refuser.address}/a`;
  const unavailable = await whyUnavailable({ url, checksumUrl: url, programs: {} }, 'linux-amd64').finally(vi.unstubAllEnvs);
  expect(unavailable).toContain('403');
  seen.push(source('error of set-up', String(unavailable)));

  const [backup = ''] = /\d{8}-\d{6}-\w+/.exec((await ask('backup list in-memory')).stdout) ?? [];
  const writing = [
    'get kubeconfig in-memory -f prod.kubeconfig',
    'get kubeconfig in-memory --merge -f merged.kubeconfig',
    'backup key export -f backup-keys.json',
    `backup download in-memory ${backup}`,
  ];
  await Promise.all([
    ...writing.map((command) => succeed(command.split(' '), inCheckout)),
    succeed(['get', 'kubeconfig', 'in-memory'], { ...inCheckout, enter: ['sh', '-c', '"$@" > redirected.kubeconfig', 'sh'] }),
    ...['in-memory', 'cloud'].map((name) => run(['support-bundle', name, '-f', `${name}.tar.gz`], inCheckout)),
  ]);
  expect(git('status', '--porcelain', '--ignored').match(/^../gm)).toEqual(Array.from({ length: writing.length + 4 }, () => '!!'));

  const client = await installation.temporal();
  const histories = await dumpHistories(client);
  seen.push(
    source('histories', JSON.stringify(decodePayloads(histories))),
    source('current details', JSON.stringify(await readCurrentDetails(client))),
    source('notices', webhook.bodies.join('\n')),
    source('metrics', await (await fetch(`http://${good.SLIPWAY_METRICS_ADDRESS}/metrics`)).text()),
    ...['in-memory', 'cloud'].map((name) => source('support bundle', gunzipSync(readFileSync(join(checkout, `${name}.tar.gz`))))),
  );
  await succeed(['down']);
  seen.push(source('process list', await processes.stop()));
  seen.push(
    ...installation.transcript.map(({ args: words, stdout, stderr }) =>
      source(`output of ${words.slice(0, 2).join(' ')}`, stdout + stderr),
    ),
  );
  seen.push(...(await readFolder(home.root, 'file')).filter(({ name }) => name !== 'file process-list.txt'));

  const keys = [
    needle('key of the store', z.object({ encryptionKey: z.string() }).parse(JSON.parse(storeKey)).encryptionKey),
    ...pemLines(host.clientKey.privateKey)
      .slice(3, 5)
      .map((line) => needle('SSH key', line)),
  ];
  const hits = [...new Set(search(seen, [...canaries.needles(), ...keys]))];
  expect(hits.filter((hit) => !MEANT.some((meant) => meant.test(hit)))).toEqual([]);
  expect(statSync(join(home.root, 'variables.json')).mode & 0o077).toBe(0);

  // Checks that the search sees the places, and the failures that quote secrets.
  const found = search(seen, [
    needle('provisioner', 'it tattles: '),
    needle('cluster', 'in-memory-md-0'),
    needle('metric', 'temporal_activity'),
  ]);
  const places = ['histories', 'notices', 'support bundle', 'file logs/worker.log', 'output of describe cluster cloud -v -o json'];
  expect(found).toEqual(
    expect.arrayContaining([
      ...places.map((place) => `provisioner as plain in ${place}`),
      'cluster as plain in current details',
      'cluster as plain in process list',
      'metric as plain in metrics',
    ]),
  );
});
