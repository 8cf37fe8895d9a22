import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';
import { localHome, prepareHome } from '../local/home.ts';
import { withHomeLock } from '../local/lock.ts';
import { defaultSimulatorSpeed, ensureSimulator } from '../local/simulator.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Starts the local simulator if a cluster uses backend.inMemory and the simulator is not running yet. Does nothing unless `slipway up`
 * started Temporal on this host, because remote workers have their own simulator.
 */
export async function startSimulatorFor(session: TemporalSession, ...clusters: readonly DesiredCluster[]): Promise<void> {
  const isNeeded = clusters.some(({ controlPlane }) => providerOf(controlPlane.infrastructure) === 'simulator');
  if (!isNeeded || session.target.origin !== 'local') return;
  const home = localHome();
  prepareHome(home);
  const { record, started } = await withHomeLock(home, () => ensureSimulator(home, defaultSimulatorSpeed));
  if (started) session.reporter.success(`simulator started: ${record.address}, process ${record.pid}`);
}
