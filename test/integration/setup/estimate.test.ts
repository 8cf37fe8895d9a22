import { describe, expect, test } from 'vitest';
import { costs, describeEstimate, estimateSeconds } from '../../../setup/estimate.mjs';
import { measureSlowness } from '../../../setup/measure-speed.mjs';

const step = (name: string, after: readonly string[] = [], cost = name) => ({ name, after, cost });
const kubernetes = costs['kubernetes/build'] ?? { cpu: 0 };
const image = costs['machine-image'] ?? { cpu: 0 };

test("set-up measures a host's speed on all its cores", async () => {
  expect(await measureSlowness(2)).toBeGreaterThan(0);
});

describe('estimated duration of set-up', () => {
  test('on one core, the estimated duration of set-up is the sum of the CPU times of all builds', () => {
    const builds = ['kubernetes', 'etcd', 'coredns'].map((name) => step(name, [], `${name}/build`));
    const cpu = builds.reduce((sum, { cost }) => sum + (costs[cost]?.cpu ?? 0), 0);
    expect(estimateSeconds(builds, 1)).toBe(cpu);
  });

  test('with many cores, the longest sequence of steps determines the estimated duration of set-up', () => {
    const chain = [
      step('kubernetes', [], 'kubernetes/build'),
      step('etcd', [], 'etcd/build'),
      step('machine-image', ['kubernetes', 'etcd']),
    ];
    expect(estimateSeconds(chain, 1000)).toBeCloseTo((kubernetes.alone ?? 0) + (image.alone ?? 0) + (kubernetes.cpu + image.cpu) / 1000);
  });

  test.each([
    [
      465,
      {
        cores: 2,
        load: 0.5,
        failures: ['https://a.test/b: 404'],
        built: ['kubernetes', 'etcd'],
        alwaysBuilt: ['flannel'],
        fetched: ['temporal'],
      },
      [
        "about 8 minutes on this host's 2 cores",
        'cannot download https://a.test/b: 404',
        'built here, because their releases cannot be downloaded: kubernetes, etcd',
        'built here, as always: flannel',
        'downloaded or copied: temporal',
      ],
    ],
    [
      50,
      { cores: 1, load: 3, failures: [], built: [], alwaysBuilt: [], fetched: [] },
      ["about a minute or two on this host's 1 core, which other programs keep busy"],
    ],
  ])("set-up's estimate of %d seconds is printed in words, with the work that it includes", (seconds, here, lines) => {
    expect(describeEstimate(seconds, here)).toEqual(lines);
  });
});
