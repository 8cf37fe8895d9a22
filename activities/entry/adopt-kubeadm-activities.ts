import { defined } from '../../api/defined.ts';
import { knownReleases } from '../../api/kubernetes-releases.mjs';
import { seal } from '../../api/secrets/sealed-box.ts';
import { decideAdoption, nameOf, type KubeadmAdoption } from '../../domain/recovery/adopt-kubeadm/decide-adoption.ts';
import type { KubeadmFacts } from '../../domain/recovery/adopt-kubeadm/facts.ts';
import type { Obstacle } from '../../domain/recovery/adopt-kubeadm/obstacles.ts';
import { reportAdoption, type KubeadmReport } from '../../domain/recovery/adopt-kubeadm/report.ts';
import { VersionNotAvailableError } from '../docker/errors.ts';
import { lookAtKubeadm, type KubeadmLook } from '../hosts/look-at-kubeadm.ts';
import { takeOverKubeadm, type KubeadmTakeOver } from '../hosts/take-over-kubeadm.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';

export type KubeadmRequest = {
  /** Names or addresses of hosts in the inventory. */
  readonly hosts: readonly string[];
  /** Name that Slipway gives the cluster. Defaults to the cluster's own name. */
  readonly name?: string;
  /** IDs of the differences that the user accepts. */
  readonly accept?: readonly string[];
  /** Public key of the CLI, which gets the files that the manifest refers to. */
  readonly recipient?: string;
};

/** A report with the manifest's private files as JSON, encrypted to the request's `recipient`. */
export type SealedReport = KubeadmReport & { readonly sealedFiles?: string };

function report(
  { name, facts, adoption }: { name: string; facts: KubeadmFacts; adoption: KubeadmAdoption },
  recipient?: string,
): SealedReport {
  const sealedFiles = recipient && seal(recipient, JSON.stringify(adoption.described?.privateFiles ?? {}), 'adopted-files');
  return { ...reportAdoption(facts, { name, adoption }), ...defined({ sealedFiles }) };
}

/** Examines and takes over clusters that users created with kubeadm on hosts of the inventory. */
export function createAdoptKubeadmActivities(
  deps: KubeadmLook & KubeadmTakeOver & Pick<Services, 'installation' | 'records' | 'isManaged'>,
) {
  const { records, software } = deps;

  const look = async ({ hosts, name: wanted, accept }: KubeadmRequest) => {
    const facts = await lookAtKubeadm(deps, hosts, cancellationSignal());
    const name = nameOf(facts, wanted);
    const claimedAs = facts.hosts.flatMap(({ claim }) => (claim?.cluster.name === name ? [claim.cluster.uid] : []))[0];
    const record = await records.findByName(name);
    const isManaged = await deps.isManaged(name);
    const isTaken = isManaged || (record !== undefined && record.identity.uid !== claimedAs);
    const found = decideAdoption(facts, { name, versions: knownReleases, ...defined({ accept, uid: isTaken ? undefined : claimedAs }) });
    const others = [...(isTaken ? [taken(name)] : []), ...(await findMissingSoftware(facts))];
    const adoption: KubeadmAdoption = others.length === 0 ? found : { ...found, action: 'refuse', reasons: [...found.reasons, ...others] };
    return { name, facts, adoption };
  };

  const findMissingSoftware = async ({ cluster }: KubeadmFacts): Promise<readonly Obstacle[]> => {
    const wanted = [...new Set(cluster?.nodes.map(({ version }) => version))];
    return (await Promise.all(wanted.map(whyMissing))).flat();
  };

  const whyMissing = async (version: string): Promise<readonly Obstacle[]> => {
    try {
      await software.check(version);
      return [];
    } catch (error) {
      if (!(error instanceof VersionNotAvailableError)) throw error;
      const message = `the software for new Machines of Kubernetes ${version} cannot be downloaded, and is not installed on this host`;
      return [{ message, next: `slipway setup --only hosts --kubernetes-version ${version}` }];
    }
  };

  return {
    async lookAtKubeadmCluster(request: KubeadmRequest): Promise<SealedReport> {
      return report(await look(request), request.recipient);
    },

    /** Takes a kubeadm cluster over. Examines it again first, and changes nothing if it cannot be adopted. */
    async takeOverKubeadmCluster(request: KubeadmRequest): Promise<SealedReport> {
      reportProgress({ phase: 'looking at the cluster' });
      const { name, facts, adoption } = await look(request);
      const { action, described } = adoption;
      if (action === 'adopt' && described !== undefined) {
        const cluster = { installation: deps.installation, name, uid: await records.reserveUid(name) };
        await takeOverKubeadm(
          deps,
          { cluster, facts, ...described, onProgress: (phase) => reportProgress({ phase: 'taking over', waitingFor: phase }) },
          cancellationSignal(),
        );
      }
      return report({ name, facts, adoption }, request.recipient);
    },
  };
}

function taken(name: string): Obstacle {
  return { message: `this installation already has a cluster named ${name}`, next: 'Choose another name for the cluster: --name NAME' };
}
