// @ts-check
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { knownReleases, releaseBefore } from '../api/kubernetes-releases.mjs';
import { architectures, releaseOf, versions } from '../api/versions.mjs';
import { isCheckout } from '../config/checkout.mjs';
import { platformOf } from '../config/tool-paths.mjs';
import { locate } from '../config/upstream.mjs';
import { runtimeParts } from './part-runtime.mjs';
import { exitCodes, SetupProblem, withFlags } from './problems.mjs';

/** What set-up can install. The tools are Temporal's CLI, kubectl and etcd. The server is Temporal's, with its Web UI. The worker asks for helm when it first needs it, kube-apiserver opens backups, and only tests need the rest. */
export const scopes = /** @type {const} */ ([
  'packages',
  'tools',
  'docker',
  'image',
  'hosts',
  'temporal',
  'server',
  'helm',
  'etcd',
  'kube-apiserver',
  'postgresql',
  'shellcheck',
  'browser',
]);
const usual = /** @type {const} */ (['packages', 'tools', 'server', 'docker', 'image', 'hosts']);

/** @typedef {typeof scopes[number]} Scope */

/**
 * @typedef {object} SetupArguments
 * @property {boolean} help
 * @property {boolean} check
 * @property {ReadonlySet<Scope>} only what to install or check
 * @property {boolean} forDemo
 * @property {boolean} isLean true if Machines need neither node-problem-detector nor crictl, as in the demo and `npm test`
 * @property {boolean} mayLeaveSoftware true if nobody has asked for a software file by name
 * @property {string} kubernetesVersion
 * @property {readonly string[]} otherVersions further Kubernetes versions whose Machine images or tools are needed
 * @property {readonly import('../api/versions.mjs').Software[]} software the software files for hosts that are needed
 */

export const usage = `Prepares this host for clusters in Docker: packages, Docker, the machine image, Temporal, kubectl, etcd.
Where upstream's sites do not answer, it also writes the software for hosts.

usage: ${withFlags} [flags]

  --check                       only say what is there and what is missing: exit status 0 or 1
  --only WHAT                   one of ${scopes.join(', ')}; may be given several times
  --kubernetes-version VERSION  the machines' version (default ${versions.kubernetes}); may be given several times,
                                as for an upgrade over several minor versions
  --runtime PART-VERSION        a release that a manifest's runtime names, such as runc-${versions.runc}; may be given several times
  --arch ARCH                   the hosts' architecture, amd64 or arm64 (default: this host's); may be given twice
  --for-demo                    only what the demo needs: no software for hosts, no node-problem-detector or crictl,
                                and Temporal's server only with --only server, and if it can be downloaded
  --for-tests                   only what npm test needs: that of the demo, PostgreSQL, ShellCheck, machines of ${releaseBefore} to upgrade,
                                and software for its own hosts; with SLIPWAY_TEST_FULL=1 complete machines of every minor version,
                                and a browser for the Web UI
  -h, --help

Builds are kept in SLIPWAY_CACHE (default ~/.cache/slipway), state in SLIPWAY_HOME (default ~/.slipway).
Downloads obey https_proxy, http_proxy and no_proxy, and come from SLIPWAY_MIRROR if that is set.`;

/**
 * @param {readonly string[]} argv without the interpreter and the script
 * @param {NodeJS.ProcessEnv} env
 * @returns {SetupArguments}
 * @throws {SetupProblem} with the usage code
 */
export function parseSetupArguments(argv, env = process.env) {
  try {
    const { values } = parseArgs({
      args: [...argv],
      strict: true,
      options: {
        help: { type: 'boolean', short: 'h', default: false },
        check: { type: 'boolean', default: false },
        only: { type: 'string', multiple: true, default: [] },
        arch: { type: 'string', multiple: true, default: [platformOf('linux').replace('linux-', '')] },
        'for-demo': { type: 'boolean', default: false },
        'for-tests': { type: 'boolean', default: false },
        'kubernetes-version': { type: 'string', multiple: true, default: [] },
        runtime: { type: 'string', multiple: true, default: [] },
      },
    });
    const [kubernetesVersion = versions.kubernetes, ...others] = values['kubernetes-version'];
    for (const version of [kubernetesVersion, ...others]) releaseOf(version);
    for (const release of values.runtime) runtimeParts(release, platformOf());
    locate('https://example.com');
    const only = readScopes(values.only);
    const forTests = values['for-tests'];
    const isFull = forTests && env['SLIPWAY_TEST_FULL'] === '1';
    if (forTests) only.add('postgresql').add('shellcheck');
    if (isFull) only.add('browser');
    // The demo and the tests do without Temporal's server where it would have to be compiled. `slipway demo` asks for it by name.
    if (values.only.length === 0 && (values['for-demo'] || forTests)) only.delete('server');
    const tested = isFull ? knownReleases : forTests ? [releaseBefore] : [];
    const otherVersions = [...new Set([...others, ...(only.has('image') ? tested : [])])].filter(
      (release) => release !== kubernetesVersion,
    );
    // Downloads and software files need npm packages. Those of a running worker, which may have called set-up, must not be replaced.
    const needsPackages = [...only].some((scope) => scope !== 'docker');
    if (needsPackages && isCheckout && !existsSync(new URL('../node_modules', import.meta.url))) only.add('packages');
    const forDemo = values['for-demo'];
    const archs = readArchitectures(values.arch);
    const named = [...values['kubernetes-version'], ...values.runtime];
    const forHosts = only.has('hosts') && !forDemo ? [...new Set(named.length > 0 ? named : [kubernetesVersion])] : [];
    const software = forHosts.flatMap((version) => archs.map((architecture) => ({ version, architecture })));
    const isLean = forDemo || (forTests && !isFull);
    const mayLeaveSoftware = values.only.length + values.runtime.length === 0 && !forDemo && !forTests;
    return { help: values.help, check: values.check, only, forDemo, isLean, mayLeaveSoftware, kubernetesVersion, otherVersions, software };
  } catch (error) {
    throw new SetupProblem({
      code: exitCodes.usage,
      what: error instanceof Error ? error.message : String(error),
      unchanged: 'nothing was started',
      next: [`${withFlags} --help`],
      cause: error,
    });
  }
}

/** @param {readonly string[]} given */
function readScopes(given) {
  const unknown = given.filter((name) => !scopes.some((scope) => scope === name));
  if (unknown.length > 0) {
    throw new RangeError(`--only ${unknown.join(', ')}: must be one of ${scopes.join(', ')}`);
  }
  return new Set(given.length === 0 ? usual : scopes.filter((scope) => given.includes(scope)));
}

/** @param {readonly string[]} given names as Go or `uname -m` has them */
function readArchitectures(given) {
  const known = Object.values(architectures);
  const named = new Set(given.map((name) => (Object.hasOwn(architectures, name) ? String(architectures[name]) : name)));
  const unknown = [...named].filter((name) => !known.includes(name));
  if (unknown.length > 0) throw new RangeError(`--arch ${unknown.join(', ')}: must be ${known.join(' or ')}`);
  return [...named];
}
