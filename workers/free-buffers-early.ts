import { setFlagsFromString } from 'node:v8';

/**
 * Makes Node 24 free short-lived Buffers in minor garbage collections. Otherwise full collections take half of the CPU time of an SSH
 * transfer (nodejs/node#61967). Must run after the workflow threads have started, because the flag gives later threads a smaller new space.
 */
export function freeBuffersEarly(): void {
  if (process.versions.node.startsWith('24.')) setFlagsFromString('--scavenger-max-new-space-capacity-mb=8');
}
