/**
 * Measures the cost of autoscaler decisions in a separate process. Reports the first run, and the best and the median of the later runs.
 * CPU time includes the compiler and the garbage collector.
 *
 *   npm run bench:autoscaler -- [--rounds 15]
 */
import { PAGE_ITEMS } from '../activities/kubernetes/list-all.ts';
import { decideAutoscaling } from '../domain/autoscaler/decide/decide-autoscaling.ts';
import { estimateNodes } from '../domain/autoscaler/decide/estimate-nodes.ts';
import { viewGroups } from '../domain/autoscaler/decide/group-views.ts';
import type { KubernetesPod } from '../domain/autoscaler/read/kubernetes-pod.ts';
import { placedPods } from '../domain/autoscaler/place/placed-pods.ts';
import { PodTable } from '../domain/autoscaler/read/pod-table.ts';
import { Snapshot } from '../domain/autoscaler/place/snapshot.ts';
import { busyCluster, publishedCase, publishedPods } from './autoscaler-inputs.ts';
import { print, printTable, readFlags, writeResults } from './run-bench.ts';
import { median } from './statistics.ts';

const { rounds } = readFlags({ rounds: 15 });

type Cost = { readonly cpuMs: number; readonly wallMs: number };
/** Runs preparatory work inside a measurement without counting its time. */
type Apart = <T>(work: () => T) => T;

function measure(run: (apart: Apart) => unknown): { readonly first: Cost; readonly best: Cost; readonly median: Cost } {
  const [first = { cpuMs: 0, wallMs: 0 }, ...warm] = Array.from({ length: rounds }, () => costOf(run));
  const pick = (choose: (each: readonly number[]) => number): Cost => ({
    cpuMs: choose(warm.map(({ cpuMs }) => cpuMs)),
    wallMs: choose(warm.map(({ wallMs }) => wallMs)),
  });
  return { first, best: pick((each) => Math.min(...each)), median: pick(median) };
}

function now(): Cost {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1000, wallMs: performance.now() };
}

function costOf(run: (apart: Apart) => unknown): Cost {
  const others = { cpuMs: 0, wallMs: 0 };
  const startedAt = now();
  run((work) => {
    const before = now();
    const result = work();
    const after = now();
    others.cpuMs += after.cpuMs - before.cpuMs;
    others.wallMs += after.wallMs - before.wallMs;
    return result;
  });
  const end = now();
  return { cpuMs: end.cpuMs - startedAt.cpuMs - others.cpuMs, wallMs: end.wallMs - startedAt.wallMs - others.wallMs };
}

const published = publishedCase();
const placed = placedPods(published);
const [view] = viewGroups(published, placed);
const { template } = view ?? {};
if (template === undefined) throw new Error('the published case has no template');
const snapshot = new Snapshot(published, placed);
const room = [{ name: 'md', template, room: 5000 }];
const pending = [
  { index: 0, pods: 50_000 },
  { index: 1, pods: 1000 },
];
const pods = publishedPods();
const pages = Array.from({ length: Math.ceil(pods.length / PAGE_ITEMS) }, (_, page) =>
  JSON.stringify(pods.slice(page * PAGE_ITEMS, (page + 1) * PAGE_ITEMS)),
);
const busy = busyCluster();

const cases = [
  {
    name: '51,000 Pods in 2 classes on 1 group: the estimate',
    includes: 'resources, packing',
    run: () => estimateNodes(snapshot, room, pending),
  },
  { name: '51,000 Pods as the API returns them: to classes and rows', includes: 'comparison with known classes', run: classify },
  { name: '51,000 Pods in 2 classes on 1 group: the decision', includes: 'as in the last one', run: () => decideAutoscaling(published) },
  {
    name: '1000 Nodes, 30,000 running and 5000 pending Pods of 500 shapes, 10 groups: the decision',
    includes:
      'resources, selectors, taints, anti-affinity, spread over zones (a fifth), ports, volumes, DaemonSets, expander, reasons by class and group, drain rules, utilization, placement of leaving Pods',
    run: () => decideAutoscaling(busy),
  },
];

/** Feeds the benchmark's Pods into the autoscaler's Pod table page by page, as the API server returns them. */
function classify(apart: Apart): void {
  const table = new PodTable();
  for (const page of pages) {
    const listed = apart((): readonly KubernetesPod[] => JSON.parse(page));
    for (const pod of listed) table.add(pod);
  }
  table.rowsFor([]);
}

const results = cases.map(({ name, includes, run }) => ({ name, includes, ...measure(run) }));
const write = ({ cpuMs, wallMs }: Cost) => `${cpuMs.toFixed(1)} / ${wallMs.toFixed(1)}`;
const header = ['CASE', 'FIRST CPU / WALL MS', 'BEST', 'MEDIAN'];
printTable(
  header,
  results.map((each) => [each.name, write(each.first), write(each.best), write(each.median)]),
);
const peakMiB = Math.round(process.resourceUsage().maxRSS / 1024);
print(`the whole process took ${peakMiB} MiB at most`);
await writeResults({ date: new Date().toISOString(), rounds, peakMiB, results }, 'autoscaler');
