import { defined } from '../api/defined.ts';
import { CLOUD_VARIABLES } from '../api/generate/clouds.ts';
import type { RenderTemplates } from '../api/go-template.ts';
import { describeOldNode } from '../api/node-version.mjs';
import type { ReadReference } from '../api/read/fill-references.ts';
import { describeProblem } from '../api/read/manifest-problem.ts';
import { parseFiles } from '../api/read/parse-files.ts';
import { needsBackups } from '../domain/backup/wanted-schedule.ts';
import { currentOperation } from '../domain/state/cluster-state.ts';
import { isAtWork } from '../domain/state/operation.ts';
import type { Owner } from '../domain/state/owner.ts';
import { viewCluster, viewOperation } from '../domain/status/cluster-view.ts';
import { currentActor } from './actor.ts';
import { prepareKeyFile } from './backup/key-folder.ts';
import { fetchBackupReport } from './backup/request.ts';
import { saveKeys } from './backup/save-keys.ts';
import { fetchPlan } from './change/fetch-plan.ts';
import { referenceReader } from './change/read-references.ts';
import { refuseDoubtfulRemovals } from './change/refuse-removals.ts';
import { sealSecrets } from './change/seal-secrets.ts';
import { sendApply } from './change/send-apply.ts';
import { sendCommand } from './change/send-command.ts';
import { startSimulatorFor } from './change/start-simulator.ts';
import { InvalidManifestError, NotFoundError, NotSupportedError, SetupError } from './errors.ts';
import { awaitEnd } from './follow/await-end.ts';
import { poll } from './follow/poll.ts';
import { applyInventory } from './hosts/apply-inventory.ts';
import { describeComing } from './hosts/plan-inventory.ts';
import { localHome } from './local/home.ts';
import { spawnSetup } from './local/spawn-setup.ts';
import type { Accepted, ApplyOptions, Slipway } from './slipway.d.ts';
import { fetchCluster, findCluster } from './temporal/clusters.ts';
import { hasWorker } from './temporal/run-workflow.ts';
import { requireSameVersion } from './temporal/same-version.ts';
import { openSession, type TemporalSession, closeSession } from './temporal/session.ts';
import { resolveTarget } from './temporal/target.ts';

export async function connect(): Promise<Slipway> {
  const oldNode = describeOldNode();
  if (oldNode !== undefined) throw new SetupError({ what: oldNode });
  const session = await openSession(resolveTarget());
  await requireSameVersion(session).catch(async (error: unknown) => {
    await closeSession(session);
    throw error;
  });
  return createClient(session);
}

export function createClient(session: TemporalSession): Slipway {
  return {
    apply: (manifest, options = {}) => apply(session, manifest, options),

    async scale(target, replicas, { reason } = {}) {
      const { cluster } = target;
      const owner: Owner =
        'controlPlane' in target
          ? { role: 'control-plane', name: target.controlPlane }
          : { role: 'worker', name: target.machineDeployment };
      const request = { owner, replicas, actor: currentActor(), ...defined({ reason }) };
      return { cluster, ...(await sendCommand(session, { cluster, command: 'scale', request })) };
    },

    follow: ({ cluster, operationId }, { signal = new AbortController().signal, onProgress } = {}) =>
      poll(
        { hasWorker: () => hasWorker(session), signal, pause: (ms) => awaitEnd(session, { cluster, operationId }, { ms, signal }) },
        {
          async once() {
            const state = await fetchCluster(session, cluster);
            const operation = currentOperation(state, operationId);
            if (operation === undefined) throw new NotFoundError({ what: `cluster ${cluster} has no operation "${operationId}"` });
            onProgress?.(viewCluster(state));
            return isAtWork(operation) ? undefined : viewOperation(cluster, operation);
          },
          pauseMs: () => (onProgress === undefined ? 10_000 : 1000),
          silent: () => undefined,
          timedOut: { what: `${operationId} has not ended` },
        },
      ),

    async get(name) {
      const state = await findCluster(session, name);
      return state && viewCluster(state);
    },

    close: () => closeSession(session),
  };
}

/** Loads the code for helm only if a ClusterClass has templates. */
const renderTemplates: RenderTemplates = async (jobs) => {
  const { helmRenderer } = await import('./change/render-with-helm.ts');
  return helmRenderer((flags) => spawnSetup(flags, 'ignore'))(jobs);
};

/** A program may apply a stranger's manifest while nobody watches, so by default a manifest reads only the clouds' credentials. */
function referencesOf({ variables, folder, onWarning }: ApplyOptions): ReadReference {
  return referenceReader({
    variables: variables ?? Object.fromEntries(CLOUD_VARIABLES.map((name) => [name, process.env[name]])),
    advise: (name) =>
      variables === undefined && CLOUD_VARIABLES.includes(name) ? `export ${name}=…` : 'pass it in the option "variables"',
    folderOf: () => folder ?? { reason: 'Forbidden', message: 'the manifest may read no file', expected: 'set the option "folder"' },
    tell: (notice) => onWarning?.(notice),
  });
}

async function apply(session: TemporalSession, text: string, options: ApplyOptions): Promise<Accepted> {
  const { reason, force, resume, allowDataLoss, onWarning } = options;
  const source = 'manifest';
  const parsed = await parseFiles([{ text, source }], renderTemplates, { readReference: referencesOf(options) });
  if (!parsed.ok) throw new InvalidManifestError({ what: parsed.problems.map(describeProblem).join('\n') });
  const [manifest] = parsed.manifests;
  if (manifest === undefined || parsed.fleet !== undefined) {
    throw new NotSupportedError({ what: 'the client applies one cluster at a time; "slipway apply" applies a fleet' });
  }
  for (const warning of parsed.warnings) onWarning?.(describeProblem(warning));
  await refuseDoubtfulRemovals(session, parsed);
  await startSimulatorFor(session, manifest.cluster);
  const desired = await sealSecrets(session, manifest.cluster);
  const request = { desired, ...(force === true && { force }), ...(resume !== true && { keepsStopped: true as const }) };
  // Checks the pools' limits and a class's transition rules before the inventory changes. The rules hold only for the revision that the
  // plan saw.
  const input = { cluster: desired.name, command: 'apply', request, ...describeComing([manifest]) } as const;
  const plan = (desired.transitionVariables ?? manifest.pools) && (await fetchPlan(session, input, onWarning));
  const inventoryChanges = await applyInventory(session, manifest, { source, onWarning });
  if (needsBackups(desired) && (await findCluster(session, desired.name)) === undefined) await settleBackups(session, options);
  const { warnings = [], ...accepted } = await sendApply(session, {
    ...request,
    ...(allowDataLoss === true && { allowDataLoss }),
    actor: currentActor(),
    onFailure: 'block',
    ...defined({ reason, seenRevision: desired.transitionVariables && plan?.revision }),
  });
  for (const warning of warnings) onWarning?.(warning);
  return { cluster: manifest.cluster.name, ...accepted, ...(inventoryChanges.length > 0 && { inventoryChanges }) };
}

/** Hands the backup key over as `slipway apply` does. Only names the service, because a program may not run where the worker does. */
async function settleBackups(session: TemporalSession, { onWarning }: ApplyOptions): Promise<void> {
  const { clusters, isKeyExported } = await fetchBackupReport(session);
  if (!isKeyExported) {
    const filename = prepareKeyFile(localHome());
    await saveKeys(session, filename);
    onWarning?.(`the backup key was written to ${filename}; move it to another computer, because no backup opens without it`);
  }
  if (clusters === 0) onWarning?.('backups go on after a reboot only if Slipway starts at boot. To arrange that: slipway up --service');
}
