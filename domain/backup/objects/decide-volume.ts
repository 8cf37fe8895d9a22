import { quote } from '../../kubeadm/quote.ts';
import { fieldOf, keyOf, type StoredObject } from './api-resource.ts';
import { isMap } from '../../../api/read/manifest-document.ts';
import { toApplicable } from './to-applicable.ts';

export type VolumeFacts = {
  /** The claim and its volume, as the backup has them. */
  readonly claim: StoredObject;
  readonly volume: StoredObject;
  /** Undefined if the cluster is gone or does not answer. `isWanted`: another claim waits for a volume of this class. */
  readonly live?: { readonly volume: StoredObject | undefined; readonly isWanted: boolean };
};

/**
 * free     the volume still names the deleted claim's UID, and the export takes that away
 * reserve  the export has the volume, reserved for the claim. Applied to an existing volume, that binds and frees nothing
 * leave    the export does not touch the volume
 * replace  the claim names no volume, so that a new claim gets a new one
 */
export type VolumeDecision = { readonly action: 'free' | 'reserve' | 'leave' | 'replace'; readonly reasons: readonly string[] };

const holderOf = (volume: StoredObject): string => ['namespace', 'name'].map((part) => fieldOf(volume, `spec.claimRef.${part}`)).join('/');

export function decideVolume({ claim, volume, live }: VolumeFacts): VolumeDecision {
  const [name, holder, now] = [volume.metadata.name, keyOf(claim), live?.volume ?? volume];
  const patch = `kubectl patch pv ${quote(name)} -p '{"spec":{"claimRef":{"uid":null}}}'`;
  const because = (action: VolumeDecision['action'], reason: string): VolumeDecision => ({
    action,
    reasons: [`volume ${name} of claim ${holder} ${reason}`],
  });
  if (fieldOf(now, 'spec.persistentVolumeReclaimPolicy') !== 'Retain') {
    const source = fieldOf(claim, 'spec.dataSourceRef') ?? fieldOf(claim, 'spec.dataSource');
    const unfilled = isMap(source)
      ? `, and not filled from ${String(source['kind'])} ${String(source['name'])} again, which may be gone`
      : '';
    return because('replace', `is not retained, and a backup has no data of volumes: if the claim is made again, it is empty${unfilled}`);
  }
  if (live === undefined) return because('reserve', `is retained. If it is Released, it binds again after: ${patch}`);
  if (live.volume === undefined) return because('reserve', 'was deleted, and is made again. Its storage must still exist');
  if (![holder, '/'].includes(holderOf(now))) {
    return because('leave', `now belongs to claim ${holderOf(now)}, so the exported claim stays Pending`);
  }
  if (fieldOf(now, 'status.phase') !== 'Released') {
    return because('reserve', `is retained. Should it become Released, it binds again after: ${patch}`);
  }
  return live.isWanted
    ? because('leave', `is Released, and another claim waits for such a volume. To bind it again, run: ${patch}`)
    : because(
        'free',
        `is Released, and binds again once it forgets the deleted claim. kubectl apply of this export does that; after any other way, run: ${patch}`,
      );
}

/**
 * Returns the objects to export for a claim. A volume is freed by removing its whole `claimRef`: without the UID alone, a second apply of the
 * same export would leave the bound claim Lost.
 */
export function exportClaim({ claim, volume, live }: VolumeFacts, action: VolumeDecision['action']): readonly StoredObject[] {
  const [now, asked] = [toApplicable(live?.volume ?? volume), toApplicable(claim)];
  if (action === 'replace') return [withSpec(asked, { volumeName: undefined, dataSource: undefined, dataSourceRef: undefined })];
  if (action === 'leave') return [asked];
  return [withSpec(now, { claimRef: action === 'free' ? null : fieldOf(toApplicable(volume), 'spec.claimRef') }), asked];
}

function withSpec(object: StoredObject, fields: object): StoredObject {
  return { ...object, spec: { ...(isMap(object['spec']) && object['spec']), ...fields } };
}
