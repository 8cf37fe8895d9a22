import { fingerprintOf } from '../pki/fingerprint.ts';
import { trustedKeys } from '../pki/key-ring.ts';
import { IdentityRefusedError } from '../runtime/request-errors.ts';
import type { Services } from '../services/services.ts';
import { ifDamaged } from '../store/errors.ts';

export type AuthorityDeps = {
  readonly records: Pick<Services['records'], 'load'>;
  readonly secrets: Pick<Services['secrets'], 'loadKeyRing'>;
  readonly retired: Pick<Services['retired'], 'exchange' | 'list'>;
};

/** @throws IdentityRefusedError if an older copy of the store would put a rotated-out authority into a kubeconfig */
export async function assertCurrentAuthority({ records, secrets, retired }: AuthorityDeps, uid: string): Promise<void> {
  const record = await records.load(uid).catch(ifDamaged(undefined));
  if (record?.work?.movedOn === undefined) return;
  await retired.exchange();
  const [listed, ring] = await Promise.all([retired.list(uid), secrets.loadKeyRing(uid)]);
  if (!trustedKeys(ring).some(({ ca }) => listed.has(fingerprintOf(ca)))) return;
  const { name } = record.identity;
  throw new IdentityRefusedError(
    `the store has an authority that cluster ${name} has rotated out. No kubeconfig was made. First run: slipway adopt cluster/${name}`,
  );
}
