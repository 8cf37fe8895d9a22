import type { MachineInfrastructure } from '../../api/desired-cluster.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Provider } from '../seams/provider.ts';

/** The first argument of most provider calls identifies the cluster: by its UID, by a `cluster` field, or as the identity itself. */
type OfCluster = { readonly clusterUid: string } | { readonly cluster: ClusterIdentity } | ClusterIdentity;
/** Argument of a provider call that has no cluster UID. The kind of infrastructure in the Machine's specification selects the provider. */
type OfSpec = { readonly infrastructure: MachineInfrastructure };

/** Combines all providers into one that forwards each call to the provider of its cluster. There is no default provider. */
export function byProvider<Name extends string>(
  providers: Readonly<Record<Name, Provider>>,
  find: { readonly ofCluster: (uid: string) => Promise<Name>; readonly ofSpec: (infrastructure: MachineInfrastructure) => Name },
): Provider {
  const on =
    <Args extends readonly [OfCluster, ...unknown[]], Answer>(call: (provider: Provider, ...args: Args) => Promise<Answer>) =>
    async (...args: Args): Promise<Answer> =>
      call(providers[await find.ofCluster(uidOf(args[0]))], ...args);
  const onSpec =
    <Args extends readonly [OfSpec, ...unknown[]], Answer>(call: (provider: Provider, ...args: Args) => Promise<Answer>) =>
    (...args: Args): Promise<Answer> =>
      call(providers[find.ofSpec(args[0].infrastructure)], ...args);
  const all = Object.values<Provider>(providers);

  return {
    machines: {
      ensure: on(({ machines }, ...args) => machines.ensure(...args)),
      install: on(async ({ machines }, ...args) => machines.install?.(...args)),
      setUpDisks: on(async ({ machines }, ...args) => machines.setUpDisks?.(...args) ?? []),
      setUpNtp: on(async ({ machines }, ...args) => machines.setUpNtp?.(...args) ?? []),
      setFirewall: on(async ({ machines }, ...args) => machines.setFirewall?.(...args) ?? []),
      stage: on(async ({ machines }, ...args) => machines.stage?.(...args)),
      installDetector: on(async ({ machines }, ...args) => machines.installDetector?.(...args)),
      stageRuntime: on(async ({ machines }, ...args) => machines.stageRuntime?.(...args) ?? false),
      switchRuntime: on(async ({ machines }, ...args) => machines.switchRuntime?.(...args)),
      changeImage: on(async ({ machines }, ...args) => machines.changeImage?.(...args)),
      restart: on(({ machines }, ...args) => machines.restart(...args)),
      delete: on(({ machines }, ...args) => machines.delete(...args)),
      lookAtHost: on(async ({ machines }, ...args) => machines.lookAtHost?.(...args) ?? { ssh: 'unknown' }),
      cutPower: on(async ({ machines }, ...args) => machines.cutPower?.(...args)),
      restorePower: on(async ({ machines }, ...args) => machines.restorePower?.(...args)),
      giveOrder: on(async ({ machines }, ...args) => machines.giveOrder?.(...args) ?? { problem: 'its provider has no witnesses' }),
      guardHost: on(async ({ machines }, ...args) => machines.guardHost?.(...args)),
      setHostAside: on(async ({ machines }, ...args) => machines.setHostAside?.(...args)),
      list: on(({ machines }, ...args) => machines.list(...args)),
    },
    endpoint: {
      ensure: on(({ endpoint }, ...args) => endpoint.ensure(...args)),
      setBackends: on(({ endpoint }, ...args) => endpoint.setBackends(...args)),
      listBackends: on(({ endpoint }, ...args) => endpoint.listBackends(...args)),
      remove: on(async ({ endpoint }, ...args) => endpoint.remove?.(...args)),
      whyUnfit: on(async ({ endpoint }, ...args) => endpoint.whyUnfit?.(...args)),
      checkHosts: on(async ({ endpoint }, ...args) => endpoint.checkHosts?.(...args)),
    },
    addresses: {
      allocate: on(({ addresses }, ...args) => addresses.allocate(...args)),
      claimPlaces: on(({ addresses }, ...args) => addresses.claimPlaces(...args)),
      restoreClaims: on(({ addresses }, ...args) => addresses.restoreClaims(...args)),
      countFree: on(async ({ addresses }, ...args) => addresses.countFree?.(...args) ?? Number.MAX_SAFE_INTEGER),
      listMoved: on(async ({ addresses }, ...args) => addresses.listMoved?.(...args) ?? []),
      ensureNetwork: on(({ addresses }, ...args) => addresses.ensureNetwork(...args)),
    },
    images: {
      check: onSpec(({ images }, ...args) => images.check(...args)),
      load: on(({ images }, ...args) => images.load(...args)),
      list: on(({ images }, ...args) => images.list(...args)),
      carry: on(({ images }, ...args) => images.carry(...args)),
    },
    deleteCluster: on(({ deleteCluster }, ...args) => deleteCluster(...args)),
    runner: {
      run: on(({ runner }, ...args) => runner.run(...args)),
      runDurable: on(({ runner }, ...args) => runner.runDurable(...args)),
      stream: on(({ runner }, ...args) => runner.stream(...args)),
      send: on(({ runner }, ...args) => runner.send(...args)),
      writeFiles: on(({ runner }, ...args) => runner.writeFiles(...args)),
      forget: (clusterUid) => all.forEach(({ runner }) => runner.forget(clusterUid)),
      close: async () => void (await Promise.all(all.map(({ runner }) => runner.close()))),
    },
    waitForSsh: on(({ waitForSsh }, ...args) => waitForSsh(...args)),
    bootstrapper: {
      writeBootstrapData: on(({ bootstrapper }, ...args) => bootstrapper.writeBootstrapData(...args)),
      writeFile: on(({ bootstrapper }, ...args) => bootstrapper.writeFile(...args)),
      readSize: on(({ bootstrapper }, ...args) => bootstrapper.readSize(...args)),
      readEncryption: on(({ bootstrapper }, ...args) => bootstrapper.readEncryption(...args)),
      loadEncryption: on(({ bootstrapper }, ...args) => bootstrapper.loadEncryption(...args)),
      stopApiServer: on(({ bootstrapper }, ...args) => bootstrapper.stopApiServer(...args)),
      stopControlPlane: on(({ bootstrapper }, ...args) => bootstrapper.stopControlPlane(...args)),
      resetForReuse: on(({ bootstrapper }, ...args) => bootstrapper.resetForReuse(...args)),
      removeFormerData: on(({ bootstrapper }, ...args) => bootstrapper.removeFormerData(...args)),
      hasBegun: on(({ bootstrapper }, ...args) => bootstrapper.hasBegun(...args)),
      run: on(({ bootstrapper }, ...args) => bootstrapper.run(...args)),
      runUpgrade: on(({ bootstrapper }, ...args) => bootstrapper.runUpgrade(...args)),
      readDeprecatedUse: on(({ bootstrapper }, ...args) => bootstrapper.readDeprecatedUse(...args)),
      hasRunInit: on(({ bootstrapper }, ...args) => bootstrapper.hasRunInit(...args)),
      changeSettings: on(({ bootstrapper }, ...args) => bootstrapper.changeSettings(...args)),
      readKeyMark: on(({ bootstrapper }, ...args) => bootstrapper.readKeyMark(...args)),
      changeKeys: on(({ bootstrapper }, ...args) => bootstrapper.changeKeys(...args)),
      journal: on(({ bootstrapper }, ...args) => bootstrapper.journal(...args)),
      configureDetector: on(({ bootstrapper }, ...args) => bootstrapper.configureDetector(...args)),
      configureEgress: on(({ bootstrapper }, ...args) => bootstrapper.configureEgress(...args)),
      configureLogin: on(({ bootstrapper }, ...args) => bootstrapper.configureLogin(...args)),
      restartServices: on(({ bootstrapper }, ...args) => bootstrapper.restartServices(...args)),
      findUpdates: on(({ bootstrapper }, ...args) => bootstrapper.findUpdates(...args)),
      installUpdates: on(({ bootstrapper }, ...args) => bootstrapper.installUpdates(...args)),
      kubeletProblem: on(({ bootstrapper }, ...args) => bootstrapper.kubeletProblem(...args)),
      certificatesExpireAt: on(({ bootstrapper }, ...args) => bootstrapper.certificatesExpireAt(...args)),
      renewCertificates: on(({ bootstrapper }, ...args) => bootstrapper.renewCertificates(...args)),
      reset: on(({ bootstrapper }, ...args) => bootstrapper.reset(...args)),
    },
    members: {
      list: on(({ members }, ...args) => members.list(...args)),
      observe: on(({ members }, ...args) => members.observe(...args)),
      countEncrypted: on(({ members }, ...args) => members.countEncrypted(...args)),
      defragment: on(({ members }, ...args) => members.defragment(...args)),
      hash: on(({ members }, ...args) => members.hash(...args)),
      disarm: on(({ members }, ...args) => members.disarm(...args)),
      moveLeader: on(({ members }, ...args) => members.moveLeader(...args)),
      remove: on(({ members }, ...args) => members.remove(...args)),
    },
    snapshots: {
      inspect: on(({ snapshots }, ...args) => snapshots.inspect(...args)),
      take: on(({ snapshots }, ...args) => snapshots.take(...args)),
      read: on(({ snapshots }, ...args) => snapshots.read(...args)),
      deliver: on(({ snapshots }, ...args) => snapshots.deliver(...args)),
      discard: on(({ snapshots }, ...args) => snapshots.discard(...args)),
    },
    workload: {
      isReady: on(({ workload }, ...args) => workload.isReady(...args)),
      listNodes: on(({ workload }, ...args) => workload.listNodes(...args)),
      readNodes: on(({ workload }, ...args) => workload.readNodes(...args)),
      readObjects: on(({ workload }, ...args) => workload.readObjects(...args)),
      hasNetworkAddon: on(({ workload }, ...args) => workload.hasNetworkAddon(...args)),
      hasKubeadmConfig: on(({ workload }, ...args) => workload.hasKubeadmConfig(...args)),
      listComponents: on(({ workload }, ...args) => workload.listComponents(...args)),
      listAddonRollouts: on(({ workload }, ...args) => workload.listAddonRollouts(...args)),
      waitForNodeReady: on(({ workload }, ...args) => workload.waitForNodeReady(...args)),
      waitForKubelet: on(({ workload }, ...args) => workload.waitForKubelet(...args)),
      forgetConditions: on(({ workload }, ...args) => workload.forgetConditions(...args)),
      approveServingRequests: on(({ workload }, ...args) => workload.approveServingRequests(...args)),
      reachesKubelet: on(({ workload }, ...args) => workload.reachesKubelet(...args)),
      patchObject: on(({ workload }, ...args) => workload.patchObject(...args)),
      rewriteSecrets: on(({ workload }, ...args) => workload.rewriteSecrets(...args)),
      deleteLoadBalancers: on(({ workload }, ...args) => workload.deleteLoadBalancers(...args)),
      updateNode: on(({ workload }, ...args) => workload.updateNode(...args)),
      apply: on(({ workload }, ...args) => workload.apply(...args)),
      deleteObject: on(({ workload }, ...args) => workload.deleteObject(...args)),
      deliver: on(({ workload }, ...args) => workload.deliver(...args)),
      findChanged: on(({ workload }, ...args) => workload.findChanged(...args)),
      isServing: onSpec(({ workload }, ...args) => workload.isServing(...args)),
      moveEndpoint: on(({ workload }, ...args) => workload.moveEndpoint(...args)),
      setWebhookCondition: on(({ workload }, ...args) => workload.setWebhookCondition(...args)),
    },
    maintenance: {
      cordon: on(({ maintenance }, ...args) => maintenance.cordon(...args)),
      uncordon: on(({ maintenance }, ...args) => maintenance.uncordon(...args)),
      listPods: on(({ maintenance }, ...args) => maintenance.listPods(...args)),
      listPodsOfNamespace: on(({ maintenance }, ...args) => maintenance.listPodsOfNamespace(...args)),
      listBudgets: on(({ maintenance }, ...args) => maintenance.listBudgets(...args)),
      listNamespaces: on(({ maintenance }, ...args) => maintenance.listNamespaces(...args)),
      evict: on(({ maintenance }, ...args) => maintenance.evict(...args)),
      deletePod: on(({ maintenance }, ...args) => maintenance.deletePod(...args)),
      markNotReady: on(({ maintenance }, ...args) => maintenance.markNotReady(...args)),
      taintBreakfix: on(({ maintenance }, ...args) => maintenance.taintBreakfix(...args)),
      taintOutOfService: on(({ maintenance }, ...args) => maintenance.taintOutOfService(...args)),
      returnToService: on(({ maintenance }, ...args) => maintenance.returnToService(...args)),
      listLeases: on(({ maintenance }, ...args) => maintenance.listLeases(...args)),
      listAttachedVolumes: on(({ maintenance }, ...args) => maintenance.listAttachedVolumes(...args)),
      deleteClaim: on(({ maintenance }, ...args) => maintenance.deleteClaim(...args)),
      deleteNode: on(({ maintenance }, ...args) => maintenance.deleteNode(...args)),
    },
    close: async () => void (await Promise.all(all.map(({ close }) => close()))),
  };
}

function uidOf(of: OfCluster): string {
  if ('clusterUid' in of) return of.clusterUid;
  return 'cluster' in of ? of.cluster.uid : of.uid;
}
