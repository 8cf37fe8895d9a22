import { expect, test } from 'vitest';
import { flannelImage, networkPoliciesImage, upstreamPoliciesImage } from '../../../../api/versions.mjs';
import {
  decideFlannelRestore,
  decideFlannelUpgrade,
  imagesToFetch,
  imagesToInstall,
  pinnedImages,
  type FlannelImages,
} from '../../../../domain/addons/flannel-images.ts';

const flannel = (patch: number) => `ghcr.io/flannel-io/flannel:v0.28.${patch}`;
const policies = (minor: number) => `registry.k8s.io/networking/kube-network-policies:v0.${minor}.0`;
const pinned = { flannel: flannel(11), policies: policies(9) };
const old = { flannel: flannel(4), policies: policies(8) };
const [ofOld, ofNew] = [Object.values(old), Object.values(pinned)];
const mirrored = 'mirror.invalid:5000/flannel:v0.28.4';

type Row<T> = readonly [what: string, running: FlannelImages | undefined, available: readonly string[], expected: T];

const changed = (images: FlannelImages, needed: readonly string[]) => ({ action: 'change', images, needed });
const kept = { action: 'keep' };

test.each<Row<object>>([
  ['gives both containers the newest images', old, [...ofNew, ...ofOld, flannel(10)], changed(pinned, ofNew)],
  ['adds no sidecar', { flannel: flannel(4) }, ofNew, changed({ flannel: flannel(11) }, [flannel(11)])],
  ['changes only the sidecar if flannel is current', { ...pinned, policies: policies(8) }, ofNew, changed(pinned, [policies(9)])],
  ['replaces an older flannel of another registry', { flannel: mirrored }, ofNew, changed({ flannel: flannel(11) }, [flannel(11)])],
  ['changes nothing the second time', pinned, ofNew, kept],
  ['does not install a flannel that the user removed', undefined, ofNew, kept],
  ['does not downgrade', { flannel: flannel(12) }, ofNew, kept],
  ['keeps a tag that is no version', { flannel: 'ghcr.io/flannel-io/flannel:mine' }, ofNew, kept],
  ['ignores an image that is newer than this Slipway', pinned, [...ofNew, flannel(12)], kept],
  ['reports a Machine image that was not rebuilt', old, ofOld, { action: 'outdated' }],
])('an upgrade %s', (_what, running, available, expected) => {
  const decision = decideFlannelUpgrade({ running, available, pinned });
  expect(decision).toMatchObject(expected);
  expect(decision.reasons).not.toEqual([]);
  expect(Object.keys((decision.action === 'change' ? decision.images : running) ?? {})).toEqual(Object.keys(running ?? {}));
});

test.each<Row<object>>([
  ['keeps images that the Machine has', old, [...ofOld, ...ofNew], kept],
  ['uses newer images if the Machine has only those', old, ofNew, changed(pinned, ofNew)],
  ['uses older images if the Machine has only those', pinned, ofOld, changed(old, ofOld)],
  ["keeps a user's own image", { flannel: mirrored }, ofNew, kept],
  ['keeps the images if the Machine has none', old, [], kept],
])('a restore %s', (_what, running, available, expected) => {
  expect(decideFlannelRestore({ running, available, pinned })).toMatchObject(expected);
});

test.each<Row<readonly string[]>>([
  ['the older images of its cluster', old, ofNew, ofOld],
  ['the newer images of its cluster', pinned, ofOld, ofNew],
  ['no image that it has', pinned, ofNew, []],
  ["no image of the user's", { flannel: mirrored }, ofNew, []],
  ['nothing without a DaemonSet', undefined, ofNew, []],
])('a new Machine fetches %s', (_what, running, available, expected) => {
  expect(imagesToFetch({ running, available, pinned })).toEqual(expected);
});

test.each<Row<FlannelImages>>([
  ["uses the Machine's images, even if they are old", undefined, ofOld, old],
  ["uses Slipway's versions if the Machine has none", undefined, [], pinned],
  ['keeps the images of a running flannel', old, ofNew, old],
  ['adds the sidecar without upgrading flannel', { flannel: flannel(4) }, ofNew, { ...pinned, flannel: flannel(4) }],
])('installing the add-ons %s', (_what, running, available, expected) => {
  expect(imagesToInstall({ running, available, pinned }, true)).toEqual(expected);
  expect(imagesToInstall({ running, available, pinned }, false)).toEqual({ flannel: expected.flannel });
});

test('a cluster with the former name of kube-network-policies keeps it on new Machines, and gets the new one with an upgrade', () => {
  const running = { ...pinned, policies: upstreamPoliciesImage };
  const facts = { running, available: [pinned.flannel, networkPoliciesImage], pinned: { ...pinned, policies: networkPoliciesImage } };
  expect(imagesToFetch(facts)).toEqual([running.policies]);
  expect(decideFlannelUpgrade({ ...facts, available: [...facts.available, running.policies] })).toMatchObject(
    changed(facts.pinned, [networkPoliciesImage]),
  );
});

test("a cluster gets upstream's kube-network-policies with the first upgrade that fetches it", () => {
  const running = { flannel: flannelImage, policies: networkPoliciesImage };
  const available = [...Object.values(running), upstreamPoliciesImage, upstreamPoliciesImage.replace(/:[^:]*$/, '@sha256:00')];
  const wanted = { ...running, policies: upstreamPoliciesImage };
  expect(pinnedImages(available.slice(0, -1))).toEqual(running);
  expect(decideFlannelUpgrade({ running, available, pinned: pinnedImages(available) })).toMatchObject(changed(wanted, [wanted.policies]));
  expect(decideFlannelUpgrade({ running: wanted, available, pinned: pinnedImages(available) }).action).toBe('keep');
});
