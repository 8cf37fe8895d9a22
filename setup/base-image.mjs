// @ts-check
/** Builds the base image of Machines and load balancers: Debian with their packages. */
import { fileURLToPath } from 'node:url';
import { basePackages } from './debian-packages.mjs';
import { versions } from '../api/versions.mjs';
import { contentHash } from './content-hash.mjs';
import { makeDebianImage } from './debian-image.mjs';
import { imageContent } from './docker-cli.mjs';

const sources = fileURLToPath(new URL('.', import.meta.url));

/** Returns the digest of all inputs of the base image. An image with this digest in its label is up to date. */
export function baseContent() {
  return contentHash({ base: sources, paths: ['debian-packages.mjs'], values: versions.debian });
}

/**
 * Builds the base image unless it is up to date, and returns its name.
 * @param {{log: string, detail: (text: string) => void}} task
 */
export async function makeBaseImage({ log, detail }) {
  const content = await baseContent();
  const reference = `slipway/base:${versions.debian}`;
  if ((await imageContent(reference)) !== content) {
    await makeDebianImage({ reference, content, packages: basePackages, log, detail });
  }
  return reference;
}
