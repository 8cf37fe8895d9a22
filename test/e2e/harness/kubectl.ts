import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { z } from 'zod';
import { toolPath } from '../../../config/tool-paths.mjs';
import { CORDONED_ANNOTATION } from '../../../domain/node/cordon.ts';
import type { Installation } from './installation.ts';

export type Kubectl = (...args: readonly string[]) => Promise<string>;

/** Returns a function that runs kubectl with the kubeconfig from `slipway get kubeconfig`, and returns its standard output. */
export async function kubectlFor(installation: Installation, cluster: string, tenant?: string): Promise<Kubectl> {
  const kubeconfig = join(installation.home.root, `${tenant ?? cluster}.kubeconfig`);
  await installation.succeed(['get', 'kubeconfig', cluster, '-f', kubeconfig, ...(tenant === undefined ? [] : ['--tenant', tenant])]);
  return kubectlWith(kubeconfig, installation.env);
}

export function kubectlWith(kubeconfig: string, env: NodeJS.ProcessEnv = process.env): Kubectl {
  return async (...args) => {
    const { stdout } = await promisify(execFile)(toolPath('kubectl'), [...args], {
      env: { ...env, KUBECONFIG: kubeconfig },
      timeout: 60_000,
      maxBuffer: 16 * 1024 * 1024,
    });
    return stdout;
  };
}

const nodeSchema = z.object({
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()) }),
  spec: z.object({
    taints: z.array(z.object({ key: z.string(), value: z.string().optional(), effect: z.string() })).default([]),
  }),
  status: z.object({
    conditions: z.array(z.object({ type: z.string(), status: z.string() })),
    nodeInfo: z.object({ kubeletVersion: z.string() }),
    capacity: z.record(z.string(), z.string()),
  }),
});

export type Node = z.output<typeof nodeSchema>;

export async function getNodes(kubectl: Kubectl): Promise<readonly Node[]> {
  return z.object({ items: z.array(nodeSchema) }).parse(JSON.parse(await kubectl('get', 'nodes', '-o', 'json'))).items;
}

export function isReady(node: Node): boolean {
  return node.status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

/** Leaves the workers' Nodes as Slipway has them during a drain. */
export async function cordonWorkersAsSlipway(kubectl: Kubectl): Promise<void> {
  const workers = '--selector=!node-role.kubernetes.io/control-plane';
  await kubectl('annotate', 'nodes', workers, `${CORDONED_ANNOTATION}=drain`);
  await kubectl('cordon', workers);
}
