import { expect, test } from 'vitest';
import { noteNoSpareHost } from '../../../../domain/rollout/spare-hosts.ts';
import { acceptedCluster } from '../support/clusters.ts';

test('the lack of a spare host wakes the workflow once, because nothing else would make it plan again', () => {
  const state = acceptedCluster();
  const surge = [{ role: 'control-plane', owner: state.desired.controlPlane.name, count: 1, reasons: [] }] as const;
  const noted = noteNoSpareHost(state, surge);
  expect(noted.version).toBe(state.version + 1);
  expect(noteNoSpareHost(noted, surge)).toBe(noted);
});
