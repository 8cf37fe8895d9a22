import { z } from 'zod';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { createApiClients } from './api-client.ts';
import { readAnswer, SILENCE_MS } from './bounded-answers.ts';
import { listAll } from './list-all.ts';
import { openAnswer } from './open-answer.ts';

const accept = 'application/json;as=Table;g=meta.k8s.io;v=v1';

const tableSchema = z.object({
  kind: z.literal('Table'),
  metadata: z.object({ continue: z.string().optional() }).optional(),
  columnDefinitions: z.array(z.object({ name: z.string() })),
  rows: z.array(
    z.object({
      cells: z.array(z.unknown()),
      object: z.object({ metadata: z.object({ namespace: z.string().optional() }).optional() }).optional(),
    }),
  ),
});

/** Rows and columns as `kubectl get -o wide` shows them. */
export type KubernetesTable = { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] };
export type ClusterTables = ReturnType<typeof createClusterTables>;

/** Lists objects as kubectl does: requests tables from the API server, which knows the columns of every kind. */
export function createClusterTables(clientsOf: ReturnType<typeof createApiClients>) {
  return {
    /** `path` is the URL path of a list, "/api/v1/nodes". */
    async list(access: ApiAccess, path: string, signal: AbortSignal): Promise<KubernetesTable> {
      const { config } = await clientsOf(access);
      let columns: readonly string[] = [];
      const rows = await listAll(async ({ limit, _continue = '' }) => {
        const url = `${access.server}${path}?${new URLSearchParams({ limit: String(limit), continue: _continue }).toString()}`;
        const answer = await openAnswer(config, url, { headers: { accept }, signal, timeout: SILENCE_MS });
        const body = await readAnswer(url, answer);
        if (answer.statusCode !== 200) throw new Error(`${path}: the API server answered with status ${answer.statusCode}`);
        const table = tableSchema.parse(JSON.parse(body));
        columns = table.columnDefinitions.map(({ name }) => name);
        return { items: table.rows, metadata: { _continue: table.metadata?.continue } };
      });
      const namespaced = rows.some(({ object }) => object?.metadata?.namespace !== undefined);
      return {
        columns: [...(namespaced ? ['Namespace'] : []), ...columns],
        rows: rows.map(({ cells, object }) => [...(namespaced ? [object?.metadata?.namespace ?? ''] : []), ...cells.map(cellText)]),
      };
    },
  };
}

function cellText(cell: unknown): string {
  return typeof cell === 'string' ? cell : JSON.stringify(cell);
}
