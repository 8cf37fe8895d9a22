import { X509Certificate } from 'node:crypto';
import { KubeConfig } from '@kubernetes/client-node';
import { describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { createKubeconfigActivities } from '../../../activities/entry/kubeconfig-activities.ts';
import { createCredentials } from '../../../activities/pki/cluster-credentials.ts';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import { IdentityRefusedError } from '../../../activities/runtime/request-errors.ts';
import type { IssuedKubeconfigs } from '../../../activities/store/issued-kubeconfigs.ts';
import { createSealingKeyPair, unseal } from '../../../api/secrets/sealed-box.ts';

const HOUR = 3_600_000;
const now = Math.floor(Date.now() / 1000) * 1000;
const pki = createClusterPki(now);
const id = '0123456789ab';
const own = `slipway:kubeconfig:${id}`;
const added = vi.fn<IssuedKubeconfigs['add']>();
const unused = () => Promise.reject(new Error('issuing needs neither the cluster nor other records'));
const activities = createKubeconfigActivities({
  now: () => now,
  secrets: { resolveSecret: async (ref) => `text-of-${ref}`, loadKeyRing: unused },
  retired: { exchange: unused, list: unused },
  box: { unseal: () => new Uint8Array() },
  kubeconfigs: { add: added, list: unused, listClusters: unused, markWithdrawn: unused, forget: unused },
  records: { load: async () => undefined },
  marks: { list: unused, add: unused },
  backUpRevocation: unused,
  grantHistory: async () => [],
  findRequester: async () => ({ at: now, user: 'anna' }),
  workload: { readObjects: unused, deliver: unused, deleteObject: unused },
  credentials: createCredentials({ secrets: { loadPki: () => pki }, now: () => now }),
});
const keys = createSealingKeyPair();
const cluster = {
  identity: { installation: 'inst-1', name: 'demo', uid: 'uid-demo' },
  allocation: {
    host: 'local',
    subnet: '172.30.7.0/24',
    gateway: '172.30.7.1',
    loadBalancerAddress: '172.30.7.2',
    apiServerHostPort: 36_000,
  },
};

async function issue(facts: Partial<Parameters<typeof activities.issueKubeconfig>[0]>) {
  const { sealed } = await activities.issueKubeconfig({ cluster, id, recipient: keys.publicKey, ...facts });
  const text = Buffer.from(unseal(keys.privateKey, sealed, 'kubeconfig')).toString('utf8');
  const config = new KubeConfig();
  config.loadFromString(text);
  const certificate = new X509Certificate(Buffer.from(config.getCurrentUser()?.certData ?? '', 'base64'));
  return {
    sealed,
    text,
    summary: {
      names: [config.getCurrentContext(), config.getCurrentCluster()?.name, config.getCurrentUser()?.name],
      server: config.getCurrentCluster()?.server,
      subject: certificate.subject.split('\n'),
      hours: (certificate.validToDate.getTime() - now) / HOUR,
    },
  };
}

describe('issuing a kubeconfig', () => {
  const server = 'https://127.0.0.1:36000';

  it("a kubeconfig that is requested without a user is an administrator's, valid for a year", async () => {
    const { summary, text } = await issue({});
    const names = ['slipway-demo', 'slipway-demo', 'slipway-demo'];
    expect(summary).toEqual({ names, server, subject: [`CN=${own}`], hours: 365 * 24 });
    expect(text).toContain('uid: uid-demo');
  });

  it('a kubeconfig for a user with groups is valid for a day, and has their names only by impersonation', async () => {
    const { summary, text } = await issue({ identity: { user: 'ada', groups: ['no', 'team:blue'] } });
    expect(parse(text, { version: '1.1' })).toMatchObject({ users: [{ user: { as: 'ada', 'as-groups': ['no', 'team:blue'] } }] });
    const names = ['ada@slipway-demo', 'slipway-demo', 'ada@slipway-demo'];
    expect(summary).toEqual({ names, server, subject: [`CN=${own}`], hours: 24 });
  });

  it("a tenant's kubeconfig has a subject of its own instead of the tenant's group", async () => {
    expect((await issue({ tenant: 'red' })).summary).toMatchObject({ subject: [`CN=${own}`], hours: 24 });
    expect((await issue({ tenant: 'red', identity: { user: 'ann', groups: [] } })).summary.subject).toEqual([`O=${own}`, `CN=${own}`]);
  });

  it('the store gets who has asked, why and until when, but no key', async () => {
    await issue({ actor: 'ada@laptop', reason: 'on call', ttlMs: HOUR });
    const caller = { schemaVersion: 1, actor: 'ada@laptop', reason: 'on call' };
    const issued = { ...caller, id, grant: 'admin', fetchedBy: 'anna', user: own, groups: [], issuedAt: now, expiresAt: now + HOUR };
    expect(added).toHaveBeenLastCalledWith('uid-demo', { issued });
  });

  it('an issued kubeconfig has the requested lifetime', async () => {
    expect((await issue({ ttlMs: HOUR })).summary.hours).toBe(1);
    expect((await issue({ identity: { user: 'ada', groups: [] }, ttlMs: HOUR })).summary).toMatchObject({ hours: 1 });
  });

  it('the worker returns an issued kubeconfig encrypted, so that nothing in between can read its key', async () => {
    const { sealed, text } = await issue({});
    expect(text).toContain('client-key-data');
    expect(sealed).not.toContain(Buffer.from('PRIVATE KEY').toString('base64').slice(1, -4));
    expect(Buffer.from(sealed, 'base64').toString('latin1')).not.toContain('client-key-data');
  });

  it.each([
    ['a user name that Kubernetes reserves', { identity: { user: 'system:kube-controller-manager', groups: [] } }],
    ['a group name that Kubernetes reserves', { identity: { user: 'ada', groups: ['system:masters'] } }],
    ["another kubeconfig's subject", { identity: { user: own, groups: [] } }],
    ['a lifetime that is too short', { ttlMs: 1 }],
    ['a lifetime that is too long', { ttlMs: 366 * 24 * HOUR }],
  ])('the worker refuses to issue a kubeconfig for %s, even if the CLI has accepted it', async (_, facts) => {
    await expect(issue(facts)).rejects.toThrow(IdentityRefusedError);
  });
});

it("only the sealed kubeconfig of a login has the client's secret, because read-only users get the other", async () => {
  const oidc = { ...OIDC_DEFAULTS, issuerURL: 'https://login.example.com', clientID: 'a', clientSecret: { ref: 'one' } };
  const sealed = await activities.sealOidcKubeconfig({ cluster, oidc, recipient: keys.publicKey });
  expect(Buffer.from(unseal(keys.privateKey, sealed, 'kubeconfig')).toString()).toContain('--oidc-client-secret=text-of-one');
  expect(await activities.renderOidcKubeconfig({ cluster, oidc })).not.toContain('client-secret');
});
