import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { KeyRotation } from '../../domain/state/key-rotation.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { untilKubeletsServe } from '../kubernetes/until-kubelets-serve.ts';
import { reportProgress, cancellationSignal, reportOutput, attemptGeneration, type CommandTask } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { KeyRing } from '../../domain/backup/backup-manifest.ts';
import { keyFiles, stagedKeys } from '../../domain/kubeadm/key-scripts.ts';
import { restoredExitCode, settingsPaths } from '../../domain/kubeadm/settings-script.ts';
import { withoutEndpoint } from '../../domain/node/serving-request.ts';
import { namesIn } from '../../domain/rollout/rotate-keys.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { KubeadmFailedError, SettingsRestoredError } from '../kubeadm/errors.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { certificateExpiry } from '../pki/certificate-authority.ts';
import { signClientCertificate } from '../pki/client-certificate.ts';
import { advanceRing, bundlePki, findDropped, trustedSshKeys } from '../pki/key-ring.ts';
import { reviewKeys } from '../keys/review-keys.ts';

type Rotating = ClusterScope & { readonly desired: DesiredCluster; readonly rotation: KeyRotation };
type OnMachines = Rotating & CommandTask & { readonly machines: readonly Machine[] };

const atOnce = 10;
const kubeletValidityMs = 365 * 24 * 60 * 60_000;
const servingWithinMs = 60_000;

/** Activities of a rotation of keys (ADR 55). Each takes the keys from the store, so none of them passes through Temporal. */
export function createRotationActivities(services: Services) {
  const { bootstrapper, workload, runner, secrets, retired, now } = services;

  /** Returns the files of a phase by their paths. A worker gets no private key but its own. */
  const filesFor = async (ring: KeyRing, machine: Machine, { to, phase }: KeyRotation): Promise<Readonly<Record<string, string>>> => {
    const pki = bundlePki(ring);
    if (phase === 'renew') {
      if (to.ca === undefined) return {};
      const identity = { commonName: `system:node:${machine.name}`, organizations: ['system:nodes'] };
      const notAfter = Math.min(now() + kubeletValidityMs, certificateExpiry(pki.ca.certificatePem));
      const { certificatePem, privateKeyPem } = await signClientCertificate({ ca: pki.ca, ...identity, now: now(), notAfter });
      return { [stagedKeys.kubeletClient]: certificatePem + privateKeyPem };
    }
    if (machine.role === 'worker') return to.ca === undefined ? {} : { [keyFiles.ca[0]]: pki.ca.certificatePem };
    const pairs = namesIn(to).flatMap((name) => {
      if (name === 'ssh') return [];
      const [key, [open, secret]] = [pki[name], keyFiles[name]];
      return [
        [open, 'publicKeyPem' in key ? key.publicKeyPem : key.certificatePem],
        [secret, key.privateKeyPem],
      ];
    });
    return { ...Object.fromEntries(pairs), ...(ring.next?.isInUse && { [stagedKeys.crossCertificate]: ring.next.crossCertificatePem }) };
  };

  const give = async (task: OnMachines, ring: KeyRing, machine: Machine): Promise<void> => {
    const { cluster, desired, rotation } = task;
    const [target, signal] = [sshTarget({ cluster, machine }), cancellationSignal()];
    const files = Object.entries(await filesFor(ring, machine, rotation));
    const change = {
      desired,
      machine,
      phase: rotation.phase,
      names: namesIn(rotation.to),
      written: files.map(([path]) => path).filter((path) => path.startsWith('/etc/')),
      ssh: { user: target.user ?? 'root', trusted: trustedSshKeys(ring), retired: ring.retiredSsh },
      mark: markOf(ring, rotation),
    };
    // An empty cross certificate replaces one that an interrupted phase has left.
    const staged = [...new Map([[stagedKeys.crossCertificate, ''], ...files])].map(([path, content]) => ({
      path: `${settingsPaths.staged}${path}`,
      content,
      mode: /\.(crt|pub)$/.test(path) ? '0644' : '0600',
    }));
    const command = { ...change, staged, step: task.generation, generation: attemptGeneration(task) };
    const result = await bootstrapper.changeKeys(target, command, { signal, onOutput: reportOutput('keys') });
    if (result.exitCode === restoredExitCode) throw new SettingsRestoredError(machine.name, result.stderr);
    if (result.exitCode !== 0) throw new KubeadmFailedError({ machine: machine.name, command: 'the change of keys', result });
  };

  const lacks = async ({ cluster, rotation }: Rotating, ring: KeyRing, machine: Machine): Promise<boolean> =>
    (await bootstrapper.readKeyMark(sshTarget({ cluster, machine }), cancellationSignal())) !== markOf(ring, rotation);

  const approveServing = async (task: OnMachines, machines: readonly Machine[]): Promise<void> => {
    const serving = machines.map((machine) => withoutEndpoint(machine, task.allocation));
    await untilKubeletsServe(workload, apiAccess(task), { machines: serving, withinMs: servingWithinMs, signal: cancellationSignal() });
  };

  return onHostQueue({
    /** Creates the new keys, puts them to use or deletes the others, as the phase needs. */
    async advanceKeys({ cluster, desired, rotation }: Rotating): Promise<void> {
      const before = await secrets.loadKeyRing(cluster.uid);
      const ring = await advanceRing(before, rotation, { now: now(), ...defined({ validityDays: desired.pki?.validityDays }) });
      // The list comes first, because a retry would no longer find the dropped keys in the ring.
      if (rotation.phase === 'distrust') await retired.add(cluster.uid, findDropped(before, ring));
      if (ring !== before) await secrets.saveKeyRing(cluster.uid, ring);
      // New logins prove that every Machine accepts the SSH key in use, before the other one is removed.
      if (rotation.phase === 'renew' && rotation.to.ssh !== undefined) runner.forget(cluster.uid);
    },

    /** True if the Machine has yet to go through the phase. */
    async lacksKeys(task: Rotating & { readonly machine: Machine }): Promise<boolean> {
      return lacks(task, await secrets.loadKeyRing(task.cluster.uid), task.machine);
    },

    /** Brings those of the Machines through the phase that have not been. @throws SettingsRestoredError, KubeadmFailedError */
    async giveKeys(task: OnMachines): Promise<void> {
      const { cluster, desired, machines, rotation } = task;
      const ring = await secrets.loadKeyRing(cluster.uid);
      const needsServing =
        rotation.phase === 'renew' && rotation.to.ca !== undefined && desired.controlPlane.safeguards?.kubeletServingCertificates;
      for (let at = 0; at < machines.length; at += atOnce) {
        const batch = machines.slice(at, at + atOnce);
        reportProgress({ phase: 'keys', waitingFor: batch.map(({ name }) => name).join(', ') });
        await untilAllEnded(batch.map(async (machine) => (await lacks(task, ring, machine)) && give(task, ring, machine)));
        if (needsServing) await approveServing(task, batch);
      }
    },

    /** Restarts Pods, and returns what still needs the old keys. */
    async reviewKeys(task: Rotating): Promise<readonly string[]> {
      return reviewKeys(services, task, cancellationSignal());
    },

    /** Gives cluster-info the trusted authorities. API servers only add to their own ConfigMap, so one with others is deleted and they write it anew. */
    async publishAuthorities(scope: ClusterScope): Promise<void> {
      const [access, signal] = [apiAccess(scope), cancellationSignal()];
      const read = async (metadata: { readonly name: string; readonly namespace: string }) => {
        const found: unknown[] = [];
        await workload.readObjects(access, { ...configMap, ...metadata }, { signal, onPage: (objects) => found.push(...objects) });
        return withData.safeParse(found[0]).data?.data ?? {};
      };
      const [{ ca, frontProxyCa }, info, ofServers] = await Promise.all([
        secrets.loadPki(scope.cluster.uid),
        read(clusterInfo),
        read(serversOwn),
      ]);
      const kubeconfig = info['kubeconfig']?.replace(
        /(?<=certificate-authority-data: ).*/,
        Buffer.from(ca.certificatePem).toString('base64'),
      );
      if (kubeconfig !== info['kubeconfig']) {
        await workload.apply(access, [{ ...configMap, metadata: clusterInfo, data: { kubeconfig } }], signal);
      }
      const trusted = new Set(certificatesIn(ca.certificatePem + frontProxyCa.certificatePem));
      if (certificatesIn(Object.values(ofServers).join('')).every((pem) => trusted.has(pem))) return;
      await workload.deleteObject(access, { ...configMap, metadata: serversOwn }, signal);
    },
  });
}

const markOf = ({ changedAt }: KeyRing, { phase }: KeyRotation): string => `${changedAt} ${phase}`;
const configMap = { apiVersion: 'v1', kind: 'ConfigMap' };
const clusterInfo = { name: 'cluster-info', namespace: 'kube-public' };
const serversOwn = { name: 'extension-apiserver-authentication', namespace: 'kube-system' };
const withData = z.object({ data: z.record(z.string(), z.string()) });
const certificatesIn = (text: string): readonly string[] => text.replaceAll(/\s/g, '').match(/(?<=BEGINCERTIFICATE-----)[^-]+/g) ?? [];
