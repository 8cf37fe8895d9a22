import { expect, test } from 'vitest';
import { hideGivenSecrets, maskParameters, unmaskParameters } from '../../../domain/secrets/given-secrets.ts';

const SECRET = 'can"a/ry';
const nothing = { args: [], inherited: {} };

test.for([
  { args: ['-P', 'canary'] },
  { args: ['-c', "ipmitool -P 'canary' power on"] },
  { args: ['--api-key', 'canary'] },
  { args: ['--secret=canary'] },
  { args: ['-u', 'ann:canary'] },
  { args: ['-Pcanary'] },
  { inherited: { OS_PASSWORD: 'canary' } },
  { env: [{ name: 'API_KEY', value: 'canary' }] },
  { env: [{ name: 'CLOUDS', value: 'auth:\n  password: "canary"\n', isSecret: true as const }] },
  { parameters: { login: [{ accessKey: 'canary' }] } },
])("a program's output loses the secret of %j", (given) => {
  expect(hideGivenSecrets('it got a canary or ann:canary', { ...nothing, ...given })).not.toContain('canary');
});

test('a secret is also removed as JSON, in a URL and as base64', () => {
  const output = [JSON.stringify(SECRET), encodeURIComponent(SECRET), btoa(SECRET)].join(' ');
  const env = [{ name: 'A', value: SECRET, isSecret: true as const }];
  expect(hideGivenSecrets(output, { ...nothing, env })).toBe('"[removed: secret]" [removed: secret] [removed: secret]');
});

test('other arguments, variables and parameters stay readable', () => {
  const args = ['-I', 'lanplus', '-H', 'rack1-node12-bmc', '-p', '16230', '--password-file', '/etc/slipway/bmc1', 'status'];
  const output = `${args.join(' ')} eu-central-1 debian-13`;
  expect(hideGivenSecrets(output, { args, inherited: { REGION: 'eu-central-1' }, parameters: { image: 'debian-13' } })).toBe(output);
});

test("an order has no secret of the pool's parameters, and the provisioner gets them all", () => {
  const ofPool = { cpu: 2, labels: { token: 'ring' }, password: 'canary', disks: [{ image: 'https://ann:canary@example.com/v1' }] };
  const masked = maskParameters(ofPool);
  expect(masked).toEqual({ ...ofPool, password: '(hidden)', disks: [{ image: 'https://(hidden)@example.com/v1' }] });
  expect(maskParameters(masked)).toEqual(masked);
  expect(unmaskParameters({ ...masked, cpu: 4 }, ofPool)).toEqual({ ...ofPool, cpu: 4 });
});
