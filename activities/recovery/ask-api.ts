import type { RecoverySurvey } from '../../domain/recovery/decide-recovery.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { dataPatienceMs, readData } from '../kubernetes/read-data.ts';
import type { Services } from '../services/services.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { createObserver } from '../watch/observer.ts';

/** Timeout for the API's first answer. A cluster that needs a recovery often gives none. */
const apiPatienceMs = 3000;

/** Reads the Nodes and their data before a recovery. Leaves out what the API does not answer. */
export async function askApi(
  { workload, now }: Pick<Services, 'workload' | 'now'>,
  scope: ClusterScope,
): Promise<Pick<RecoverySurvey, 'data' | 'kubelets'>> {
  const access = apiAccess(scope);
  const nodes = await createObserver({ now, patienceMs: apiPatienceMs })((signal) => workload.listNodes(access, signal));
  if (!nodes.known) return {};
  const data = await createObserver({ now, patienceMs: dataPatienceMs })((signal) => readData(workload, access, signal));
  const kubelets = Object.fromEntries(nodes.value.map(({ name, kubeletVersion }) => [name, kubeletVersion]));
  return { kubelets, ...(data.known && { data: data.value }) };
}
