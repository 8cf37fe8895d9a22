import { expect, test } from 'vitest';
import { demoImageLabel, nftImageLabel } from '../../../api/versions.mjs';
import { checkMachineImage } from '../../../activities/docker/check-images.ts';
import { startFakeEngine } from './fake-engine.ts';

const version = 'v1.37.3';
const engineWith = async (Labels: object | null) =>
  (await startFakeEngine({ refuse: () => undefined, image: { Id: 'sha256:a', Config: { Labels } } })).docker;

test("the demo's Machine image is refused for node-problem-detector, with the command that completes it", async () => {
  const docker = await engineWith({ [demoImageLabel]: 'true' });
  const advice = /without node-problem-detector.*Run: slipway setup --kubernetes-version v1\.37\.3$/;
  await expect(checkMachineImage(docker, { version })).resolves.toBeUndefined();
  await expect(checkMachineImage(docker, { version, needsDetector: true })).rejects.toThrow(advice);
});

test("an image without nft is refused for kube-proxy's mode nftables", async () => {
  const [older, newer] = [await engineWith({}), await engineWith({ [nftImageLabel]: 'true' })];
  const needs = { needsNft: true };
  const advice = /without nft.*Run: slipway setup --kubernetes-version v1\.37\.3$/;
  await expect(checkMachineImage(older, { version, ...needs })).rejects.toThrow(advice);
  await expect(checkMachineImage(newer, { version, ...needs })).resolves.toBeUndefined();
});

test('an image without labels is accepted for node-problem-detector', async () => {
  await expect(checkMachineImage(await engineWith(null), { version, needsDetector: true })).resolves.toBeUndefined();
});
