// @ts-check
/** Builds the load balancer's image: the base image with a command that starts HAProxy. */
import { haproxyImage } from '../api/versions.mjs';
import { baseContent, makeBaseImage } from './base-image.mjs';
import { contentHash } from './content-hash.mjs';
import { containerName, contentLabel, docker } from './docker-cli.mjs';

const command = 'CMD ["haproxy", "-W", "-db", "-f", "/etc/haproxy/haproxy.cfg"]';

/** Returns the digest of all inputs of the load balancer image. An image with this digest in its label is up to date. */
export async function loadBalancerContent() {
  return contentHash({ base: '.', paths: [], values: { base: await baseContent(), command } });
}

/**
 * @param {{log: string, detail: (text: string) => void}} task
 */
export async function makeLoadBalancerImage({ log, detail }) {
  const base = await makeBaseImage({ log, detail });
  const id = (await docker(['create', '--name', containerName('load-balancer'), base], { log })).trim();
  try {
    const label = `LABEL ${contentLabel}=${await loadBalancerContent()}`;
    await docker(['commit', '--change', command, '--change', label, id, haproxyImage], { log });
  } finally {
    await docker(['rm', '--force', '--volumes', id]);
  }
}
