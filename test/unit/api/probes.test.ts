import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { nameProbe } from '../../../api/probe.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parsePools } from './support/parse-pools.ts';
import { checkSignal, normalizeSignal } from '../../../api/validation/signals.ts';

const parse = (probe: object, secret?: string) => {
  const spec = { livenessProbes: [probe], hosts: [{ address: 'a' }] };
  const pool = { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'lab' }, spec };
  const secrets = secret === undefined ? [] : [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'auth' }, stringData: { t: secret } }];
  const result = parsePools([pool, ...secrets].map((document) => stringify(document)).join('---\n'));
  return result.ok ? result.probes[0]?.probes[0] : result.problems.map(describeProblem).join('\n');
};

const defaults = { initialDelaySeconds: 0, periodSeconds: 10, timeoutSeconds: 1, failureThreshold: 3 };
const own = { initialDelaySeconds: 60, periodSeconds: 5, timeoutSeconds: 2, failureThreshold: 1 };
const get = { type: 'httpGet', scheme: 'HTTP', port: 80, path: '/', httpHeaders: [] } as const;
const withHeader = (header: object) => ({ httpGet: { port: 80, httpHeaders: [{ name: 'Authorization', ...header }] } });
const fromSecret = withHeader({ valueFrom: { secretKeyRef: { name: 'auth', key: 't' } } });

test.for<readonly [object, object]>([
  [{ ping: {} }, { type: 'ping' }],
  [
    { tcpSocket: { port: 22 }, ...own, successThreshold: 1 },
    { type: 'tcpSocket', port: 22, ...own },
  ],
  [{ httpGet: { port: 80 }, periodSeconds: 0, timeoutSeconds: 0, failureThreshold: 0 }, get],
  [{ httpGet: { port: 80, path: 'healthz', scheme: 'HTTPS' } }, { ...get, path: '/healthz', scheme: 'HTTPS' }],
])("the probe %j gets Kubernetes' defaults", ([written, read]) => {
  expect(parse(written)).toEqual({ ...defaults, ...read });
});

test('a header can come from a Secret, without its final line break', () => {
  expect(parse(fromSecret, 'Bearer x\n')).toMatchObject({ httpHeaders: [{ name: 'Authorization', value: 'Bearer x' }] });
});

test.for<readonly [object, RegExp, string?]>([
  [{}, /exactly one of tcpSocket, httpGet and ping/],
  [{ ping: {}, tcpSocket: { port: 22 } }, /exactly one of/],
  [{ tcpSocket: { port: 22, host: '192.0.2.1' } }, /tcpSocket\.host: Forbidden.*own address/],
  [{ httpGet: { port: 80, host: '192.0.2.1' } }, /httpGet\.host: Forbidden.*own address/],
  [{ ping: { host: '192.0.2.1' } }, /ping\.host: Unknown field/],
  [{ httpGet: { port: 80, path: 'http://192.0.2.1/' } }, /path: .*not the path of a URL/],
  [{ httpGet: { port: 80, path: '/a b' } }, /path: .*not the path of a URL/],
  [{ httpGet: { port: 'http' } }, /httpGet\.port/],
  [{ tcpSocket: { port: 65_536 } }, /port: .*at most 65535/],
  [{ exec: { command: ['true'] } }, /exec: Forbidden.*nodeProblemDetector/],
  [{ ping: {}, successThreshold: 2 }, /successThreshold: Unsupported value/],
  [{ ping: {}, periodSeconds: -1 }, /periodSeconds: .*at least 0/],
  [withHeader({ name: 'a b', value: 'canary' }), /not the name of a header/],
  [withHeader({}), /exactly one of value and valueFrom/],
  [withHeader({ value: 'canary\r\nX: y' }), /\(hidden\): cannot be the value of a header/],
  [fromSecret, /Secret auth cannot be the value of a header/, 'canary\nX: y'],
  [fromSecret, /Not found/],
])('the probe %j is refused, and no header value is shown', ([written, problem, secret]) => {
  expect(parse(written, secret)).toMatch(problem);
  expect(parse(written, secret)).not.toContain('canary');
});

test("a probe's name has no query", () => {
  expect(nameProbe({ ...get, path: '/healthz?token=canary' })).toBe('httpGet :80/healthz');
});

test.for([
  ['LivenessProbeFailed', 'LivenessProbeFailed'],
  ['LivenessProbeFailed=True', 'LivenessProbeFailed=True'],
  ['LivenessProbesFailed', 'LivenessProbesFailed=True'],
])('a rule for %s is accepted, and means %s', ([written = '', meant]) => {
  expect([checkSignal(written), normalizeSignal(written)]).toEqual([undefined, meant]);
});
