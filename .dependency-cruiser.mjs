/**
 * Rules for which folder may import which, so that a reader of one folder can ignore those above it.
 * @type {import('dependency-cruiser').IConfiguration}
 */
const forbid = (name, comment, from, to) => ({ name, comment, severity: 'error', from, to });
const only = (folder, allowed) => ({
  path: `^(?!${[folder, ...allowed].join('|')})(api|domain|stored|workflows|activities|simulator|workers|provisioners|cli|client|config|setup|test|bench)/`,
});

/** The files of config/ that send requests and run programs. */
const plumbing = 'config/(download|http|proxy|run-program|upstream)\\.mjs';

const packagesBut = (allowed) => ({ path: `node_modules/(?!(${allowed.join('|')})/)` });

/** The folders of activities/, from below. Each may import only those before it. CONTRIBUTING.md draws the same order. */
const activityFolders = [
  ['seams', 'runtime'],
  ['pki', 'temporal', 'store'],
  ['ssh', 'haproxy', 'webhook'],
  ['addons', 'etcd', 'kubernetes', 'kubeadm'],
  ['docker', 'hosts', 'simulator', 'providers'],
  ['backup', 'helm', 'watch', 'alerts'],
  ['services'],
  [
    'changes',
    'fencing',
    'egress',
    'provider-hosts',
    'keys',
    'autoscaler',
    'mirror',
    'support',
    'fleet',
    'backup-server',
    'recovery',
    'adopt',
    'continuation',
  ],
  ['entry'],
].flat();

const orderOfActivities = [
  ...activityFolders.map((folder, index) =>
    forbid(
      'activities-have-an-order',
      'A folder of activities imports only those below it.',
      { path: `^activities/${folder}/` },
      { path: `^activities/(?!(${activityFolders.slice(0, index + 1).join('|')})/)` },
    ),
  ),
  forbid(
    'activities-have-an-order',
    'A new folder needs its place in activityFolders.',
    { path: `^activities/(?!(${activityFolders.join('|')})/)[^/]+/` },
    {},
  ),
];

// oxlint-disable-next-line import/no-default-export -- dependency-cruiser reads its configuration from it
export default {
  forbidden: [
    forbid('no-cycles', 'A cycle has no order to read it in.', {}, { circular: true }),
    {
      ...forbid(
        'no-cycles-between-folders',
        'A folder imports only those below it (ADR 15).',
        { path: '^(domain|workflows)/' },
        { circular: true },
      ),
      scope: 'folder',
    },
    forbid('api-stands-alone', 'Manifests know nothing of what is done with them.', { path: '^api/' }, only('api/', [])),
    forbid('domain-is-pure', 'Decisions see api types alone.', { path: '^domain/' }, only('domain/', ['api/'])),
    forbid(
      'stored-sees-domain',
      'Schemas are tied to the types that they store.',
      { path: '^stored/' },
      only('stored/', ['domain/', 'api/']),
    ),
    forbid(
      'migrations-stand-alone',
      'A released migration must not change when other code does.',
      { path: '^stored/migrations/' },
      { pathNot: '^stored/migrations/|node_modules/@noble/hashes/' },
    ),
    // A lint rule allows only imports of types, because dependency-cruiser does not tell types from values here.
    forbid(
      'workflows-see-domain',
      'Workflows know decisions, and activities by their types.',
      { path: '^workflows/' },
      only('workflows/', ['domain/', 'api/', 'activities/(all|entry/[a-z-]+-activities)\\.ts']),
    ),
    forbid(
      'activities-see-domain',
      'Activities do not depend on the workflows that call them.',
      { path: '^activities/' },
      only('activities/', ['stored/', 'domain/', 'api/', plumbing, 'simulator/protocol\\.ts']),
    ),
    ...orderOfActivities,
    forbid(
      'simulator-stands-alone',
      'The simulator does not depend on the activities that call it.',
      { path: '^simulator/' },
      only('simulator/', ['domain/', 'api/']),
    ),
    forbid(
      'cli-is-thin',
      'CLI and client know messages, contracts, the types of workflows and what set-up made; never effects. helm only renders templates.',
      { path: '^(cli|client)/' },
      {
        path: '^(activities|stored|simulator|workers|setup|test|bench)/|^workflows/(?!contracts/|all\\.ts)',
        pathNot: '^activities/helm/(run-helm|render-templates)\\.ts',
      },
    ),
    forbid('client-is-below-cli', 'Programs use the client without the command line.', { path: '^client/' }, { path: '^cli/' }),
    forbid(
      'client-has-no-terminal',
      'The client neither asks nor prints, so it needs only Temporal, and ssh2 to decrypt keys.',
      { path: '^client/' },
      { path: [packagesBut(['@temporalio', 'ssh2']).path, '^(node:)?(readline|tty)'] },
    ),
    // A lint rule also keeps the CLI from using the Temporal clients in a session.
    forbid(
      'cli-has-no-temporal',
      'The CLI reads, asks and prints; the client talks to Temporal.',
      { path: '^cli/' },
      { path: 'node_modules/@temporalio/' },
    ),
    forbid(
      'provisioners-stand-alone',
      'A provisioner knows only the protocol.',
      { path: '^provisioners/' },
      only('provisioners/', ['api/', plumbing]),
    ),
    forbid(
      'workers-do-not-see-cli',
      'A worker runs without a terminal.',
      { path: '^workers/' },
      { path: '^(cli|client|setup|test|bench)/' },
    ),
    forbid(
      'execa-stays-in-one-file',
      'Its errors quote arguments and output, which may be secret.',
      { pathNot: '^config/run-program\\.mjs$' },
      { path: 'node_modules/execa/' },
    ),
    forbid('config-sees-api', 'The CLI, the worker and set-up all read it.', { path: '^config/' }, only('config/', ['api/'])),
    forbid(
      'setup-is-plain-javascript',
      'Set-up runs before any package is installed.',
      { path: '^setup/' },
      only('setup/', ['config/', 'api/[a-z-]+\\.mjs']),
    ),
    forbid(
      'pure-has-no-builtins',
      'Pure code uses no clock, disk or network.',
      { path: '^(domain|stored|workflows|simulator/rules)/' },
      { dependencyTypes: ['core'] },
    ),
    forbid(
      'api-has-few-packages',
      'Reading and checking text needs no more.',
      { path: '^api/' },
      packagesBut(['yaml', 'zod', 'ipaddr.js', '@marcbachmann/cel-js', 'ajv', 're2js', 'croner']),
    ),
    forbid(
      'domain-has-few-packages',
      'The domain needs only YAML to write configurations, and a hash for plans.',
      { path: '^domain/' },
      packagesBut(['yaml', '@noble/hashes']),
    ),
    forbid(
      'workflows-have-few-packages',
      'Every package makes the workflows’ bundle larger.',
      { path: '^workflows/' },
      packagesBut(['@temporalio/workflow', '@temporalio/common']),
    ),
    forbid(
      'pure-has-no-temporal',
      'Decisions are tested without Temporal.',
      { path: '^(domain|api)/' },
      { path: 'node_modules/@temporalio/' },
    ),
    forbid(
      'api-knows-few-builtins',
      'Only what seals, checks keys, packs, unpacks or interrupts an expansion needs more than text; workflows see none of these.',
      {
        path: '^api/',
        pathNot:
          '^api/(secrets/sealed-box|secrets/sealed-text|read/provided-pki|read/file-content|topology/budget|compact-payloads|encrypted-payloads)\\.ts$',
      },
      { dependencyTypes: ['core'] },
    ),
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { extensions: ['.ts', '.mjs', '.js', '.json'], conditionNames: ['import', 'node', 'default'] },
  },
};
