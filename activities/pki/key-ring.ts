import { randomBytes } from 'node:crypto';
import { KEY_NAMES, type KeyName, type Rotations } from '../../api/rotate-keys.ts';
import { type ClusterKeys, type KeyRing } from '../../domain/backup/backup-manifest.ts';
import type { KeyRotation } from '../../domain/state/key-rotation.ts';
import { fingerprintOf } from './fingerprint.ts';
import { createSshKey } from './ssh-keys.ts';
import { createCertificateAuthority, createServiceAccountKeys } from './certificate-authority.ts';
import { crossSign } from './client-certificate.ts';
import type { ClusterPki } from './cluster-pki.ts';

/** Returns the ring as a phase needs it, or the same object if it is so already. */
export async function advanceRing(
  ring: KeyRing,
  { to, phase, isBack }: KeyRotation,
  made: { readonly now: number; readonly validityDays?: number },
): Promise<KeyRing> {
  const { next, ...rest } = ring;
  const changed = (change: Partial<KeyRing>): KeyRing => ({ ...rest, ...change, changedAt: Math.max(made.now, ring.changedAt + 1) });
  if (phase === 'trust' && next === undefined) return changed({ next: await createNext(ring.settled, to, made) });
  if (phase === 'use' && next !== undefined && next.isInUse !== !isBack) return changed({ next: { ...next, isInUse: !isBack } });
  if (phase !== 'distrust' || next === undefined) return ring;
  return keepOnly(ring, trustedKeys(ring)[0], made.now);
}

/** Returns a ring without a rotation. It has the keys of `next` that `fromNext` names, new ones for `renewed`, and else the settled ones. */
export async function settleRing(
  ring: KeyRing,
  { fromNext, renewed }: { readonly fromNext: readonly KeyName[]; readonly renewed: readonly KeyName[] },
  made: { readonly now: number },
): Promise<KeyRing> {
  if (ring.next === undefined && renewed.length === 0) return ring;
  const taken = { ...ring.settled, ...Object.fromEntries(fromNext.map((name) => [name, (ring.next?.keys ?? ring.settled)[name]])) };
  const { keys } = await createNext(taken, Object.fromEntries(renewed.map((name) => [name, 1])), made);
  return keepOnly(ring, keys, made.now);
}

function keepOnly(ring: KeyRing, settled: ClusterKeys, now: number): KeyRing {
  const dropped = trustedSshKeys(ring).filter((line) => line !== settled.ssh.publicKey);
  return { changedAt: Math.max(now, ring.changedAt + 1), settled, retiredSsh: [...ring.retiredSsh, ...dropped] };
}

/** Returns the fingerprints of the keys that `before` trusts and `after` does not. */
export function findDropped(before: KeyRing, after: KeyRing): readonly string[] {
  return [...trustedFingerprints(before).difference(trustedFingerprints(after))];
}

function trustedFingerprints(ring: KeyRing): ReadonlySet<string> {
  return new Set(trustedKeys(ring).flatMap((keys) => KEY_NAMES.map((name) => fingerprintOf(keys[name]))));
}

async function createNext(
  old: ClusterKeys,
  to: Rotations,
  made: { readonly now: number; readonly validityDays?: number },
): Promise<NonNullable<KeyRing['next']>> {
  // A name of its own keeps clients from trying the other authority's key on a certificate.
  const authority = async (name: 'ca' | 'etcdCa' | 'frontProxyCa', commonName: string) =>
    to[name] === undefined
      ? old[name]
      : createCertificateAuthority({ commonName: `${commonName}-${randomBytes(4).toString('hex')}`, ...made });
  const keys = {
    ca: await authority('ca', 'kubernetes'),
    etcdCa: await authority('etcdCa', 'etcd-ca'),
    frontProxyCa: await authority('frontProxyCa', 'front-proxy-ca'),
    serviceAccount: to.serviceAccount === undefined ? old.serviceAccount : createServiceAccountKeys(),
    ssh: to.ssh === undefined ? old.ssh : createSshKey('slipway'),
  };
  return { keys, crossCertificatePem: to.ca === undefined ? '' : await crossSign(keys.ca, old.ca), isInUse: false };
}

/** Returns the keys in use, and during a rotation the others. */
export function trustedKeys({ settled, next }: KeyRing): readonly [ClusterKeys, ...ClusterKeys[]] {
  if (next === undefined) return [settled];
  return next.isInUse ? [next.keys, settled] : [settled, next.keys];
}

/** Returns the private keys in use. Each public part also lists the other trusted key, after its own, because kubeadm signs with the first. */
export function bundlePki(ring: KeyRing): ClusterPki {
  const [inUse, ...others] = trustedKeys(ring);
  const bundle = (pem: (keys: ClusterKeys) => string): string =>
    [...new Set([inUse, ...others].map((keys) => `${pem(keys).trim()}\n`))].join('');
  const authority = (name: 'ca' | 'etcdCa' | 'frontProxyCa') => ({
    ...inUse[name],
    certificatePem: bundle((keys) => keys[name].certificatePem),
  });
  return {
    ca: authority('ca'),
    etcdCa: authority('etcdCa'),
    frontProxyCa: authority('frontProxyCa'),
    serviceAccount: { ...inUse.serviceAccount, publicKeyPem: bundle(({ serviceAccount }) => serviceAccount.publicKeyPem) },
  };
}

/** Returns the lines for authorized_keys. */
export function trustedSshKeys(ring: KeyRing): readonly string[] {
  return [...new Set(trustedKeys(ring).map(({ ssh }) => ssh.publicKey))];
}
