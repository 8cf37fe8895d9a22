// @ts-check
/**
 * Estimates how long set-up takes, and how much disk it needs. Compiling a shared library is counted only for the first program that needs it.
 */

/**
 * @typedef {object} Cost
 * @property {number} cpu seconds of work for one core; all cores share it
 * @property {number} [alone] seconds that do not depend on the number of cores: waiting, and work that uses only one
 * @property {Partial<Space>} [megabytes] most disk space that the step uses at one time
 */

/** @typedef {{cache: number, go: number, engine: number}} Space in set-up's cache, in Go's caches, and in the Docker engine */

/** @type {Readonly<Record<string, Cost>>} */
export const costs = Object.freeze({
  npm: { cpu: 40, alone: 25, megabytes: { cache: 1100 } },
  go: { cpu: 5, alone: 10, megabytes: { cache: 350 } },
  'kubernetes/release': { cpu: 5, alone: 20, megabytes: { cache: 600 } },
  'temporal/release': { cpu: 2, alone: 5, megabytes: { cache: 250 } },
  postgresql: { cpu: 15, alone: 10 },
  shellcheck: { cpu: 3, alone: 3 },
  'kubernetes/build': { cpu: 550, alone: 20, megabytes: { cache: 600, go: 3000 } },
  'etcd/build': { cpu: 75, alone: 5, megabytes: { cache: 100, go: 400 } },
  'coredns/build': { cpu: 55, alone: 10, megabytes: { cache: 100, go: 400 } },
  'containerd/build': { cpu: 55, alone: 5, megabytes: { cache: 100, go: 300 } },
  // flannel stands for the first build: Go's own library, and Kubernetes' client with its download.
  'flannel/build': { cpu: 300, alone: 15, megabytes: { cache: 100, go: 1400 } },
  'kube-network-policies/build': { cpu: 20, alone: 5, megabytes: { cache: 50, go: 300 } },
  'node-problem-detector/build': { cpu: 100, alone: 5, megabytes: { go: 400 } },
  'temporal/package': { cpu: 5, alone: 10, megabytes: { cache: 250 } },
  'temporal-server/release': { cpu: 2, alone: 5, megabytes: { cache: 450 } },
  'temporal-server/build': { cpu: 450, alone: 30, megabytes: { cache: 200, go: 2500 } },
  'ui-server/build': { cpu: 60, alone: 10, megabytes: { go: 500 } },
  'kubectl/build': { cpu: 180, alone: 20, megabytes: { cache: 100, go: 1500 } },
  base: { cpu: 40, alone: 15, megabytes: { engine: 700 } },
  'crictl/build': { cpu: 25, alone: 5, megabytes: { go: 200 } },
  'ctr/build': { cpu: 15, alone: 5, megabytes: { go: 200 } },
  'runc/build': { cpu: 30, alone: 10, megabytes: { go: 200 } },
  'cni-plugins/build': { cpu: 30, alone: 5, megabytes: { cache: 100, go: 200 } },
  software: { cpu: 30, alone: 10, megabytes: { cache: 1000 } },
  'machine-image': { cpu: 35, alone: 15, megabytes: { engine: 2300 } },
  'load-balancer-image': { cpu: 1 },
});

/** Cost of set-up steps that were not measured: downloads, copies and small programs. @type {Cost} */
const small = { cpu: 2, alone: 5, megabytes: { cache: 60 } };

/**
 * @param {readonly {cost: string}[]} steps
 * @returns {Space} in bytes
 */
export function estimateBytes(steps) {
  const sum = (/** @type {keyof Space} */ place) =>
    1e6 * steps.reduce((total, { cost }) => total + ((costs[cost] ?? small).megabytes?.[place] ?? 0), 0);
  return { cache: sum('cache'), go: sum('go'), engine: sum('engine') };
}

/**
 * Estimates set-up's duration in seconds on an idle host of reference speed: total CPU time divided by the cores, or the longest chain of
 * dependent steps if that is longer.
 * @param {readonly {cost: string, name: string, after: readonly string[]}[]} steps
 * @param {number} cores
 */
export function estimateSeconds(steps, cores) {
  /** @type {Map<string, number>} */
  const done = new Map();
  let cpu = 0;
  for (const { cost, name, after } of steps) {
    const { cpu: work, alone = 0 } = costs[cost] ?? small;
    cpu += work;
    done.set(name, Math.max(0, ...after.map((one) => done.get(one) ?? 0)) + work / cores + alone);
  }
  return Math.max(cpu / cores, ...done.values());
}

/**
 * @typedef {object} Circumstances
 * @property {number} cores
 * @property {number} load average number of programs that need a core, as in os.loadavg()
 * @property {readonly string[]} failures URL and cause of each release that cannot be downloaded
 * @property {readonly string[]} built parts that have to be built because their releases cannot be downloaded
 * @property {readonly string[]} alwaysBuilt parts that are not published with checksums
 * @property {readonly string[]} fetched parts that are downloaded or copied
 */

/**
 * Returns the lines that tell the user how long set-up will take and why. They are printed before the first step.
 * @param {number} estimate in seconds
 * @param {Circumstances} here
 */
export function describeEstimate(estimate, { cores, load, failures, built, alwaysBuilt, fetched }) {
  const time = estimate < 90 ? 'a minute or two' : `${Math.ceil(estimate / 60)} minutes`;
  const busy = load > cores ? ', which other programs keep busy' : '';
  const reasons = [
    ...failures.map((why) => `cannot download ${why}`),
    ...(built.length > 0 ? [`built here, because their releases cannot be downloaded: ${built.join(', ')}`] : []),
    ...(alwaysBuilt.length > 0 ? [`built here, as always: ${alwaysBuilt.join(', ')}`] : []),
    ...(fetched.length > 0 ? [`downloaded or copied: ${fetched.join(', ')}`] : []),
  ];
  return [`about ${time} on this host's ${cores} core${cores === 1 ? '' : 's'}${busy}`, ...reasons];
}
