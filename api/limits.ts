/** Size limits of a manifest. Validation enforces them, because a larger manifest would fail later inside a workflow. */
export const LIMITS = {
  /** Largest manifest in UTF-8 bytes, roughly the largest request that a Kubernetes API server accepts. */
  manifestBytes: 2 * 1024 * 1024,
  /** Largest size of all files of one command, which may describe a whole fleet. */
  allFilesBytes: 16 * 1024 * 1024,
  /**
   * Largest size of the parsed cluster in bytes of JSON. Encrypted and encoded it is a third larger, and must fit into
   * Temporal's payload of 2 MiB.
   */
  clusterBytes: 1024 * 1024,
  /** Largest number of values in a file, and in all files of one command, with aliases expanded. */
  yamlNodes: 50_000,
  allFilesNodes: 400_000,
  yamlDepth: 64,
  /** Largest number of YAML tokens in a manifest, including comments and line ends. A typical line has about eight. */
  yamlTokens: 400_000,
  /** Largest number of YAML documents in a manifest. A MachineDeployment needs only three, so real manifests stay far below this. */
  documents: 2000,
  /** Largest number of problems that are listed. A longer list would not help the user. */
  problems: 200,
  /** Largest number of clusters in a fleet. Their specifications must fit into one compressed Temporal payload. */
  clusters: 500,
  waves: 20,
  /** Largest number of Machines in a cluster. */
  machines: 1000,
  /** Largest number of control-plane Machines. etcd recommends at most 7 members, because more slow down writes without adding safety. */
  controlPlaneReplicas: 7,
  labels: 128,
  /** Kubernetes' limit on the size of all annotations of an object. */
  annotationBytes: 256 * 1024,
  /** Cluster API's limits on lists of a KubeadmConfigSpec. */
  files: 200,
  users: 100,
  commands: 1000,
  textLength: 10_240,
  certSANs: 100,
  mounts: 100,
  taints: 50,
  /** Cluster API's limit on the resources of a ClusterResourceSet. */
  resources: 100,
  helmReleases: 100,
  /** Largest archive of a chart in bytes. Helm stores a release, without its subcharts' sources, in a Secret of at most 1 MiB. */
  chartBytes: 4 * 1024 * 1024,
  /** Largest size of all of a cluster's charts in bytes. As base64, they must fit into the 64 MiB that a backup allows for secrets. */
  allChartsBytes: 32 * 1024 * 1024,
  /** Cluster API's limit on the conditions of a MachineHealthCheck. */
  conditions: 100,
  /** Cluster API's limit on the entries of `machines` and of `pods` in a MachineDrainRule. */
  drainSelectors: 32,
  /** Largest number of rules in a RemediationPolicy, which has one rule for each health signal. */
  remediationRules: 100,
  /** Largest number of hosts in an SSHHostPool. */
  hosts: 1000,
  /** Largest number of suites, and of components, in the apt source of a host pool. */
  packageSuites: 10,
  /** Largest length of a package repository's signing keys, in characters. Debian's and Ubuntu's fit. Each host's record stores a copy. */
  signingKeyLength: 20_000,
  /** Largest number of arguments of a command that switches a host on or off. */
  powerArguments: 40,
  /** Largest number of a provisioner's environment variables, and the longest value in characters. Linux allows 128 KiB per variable. */
  variables: 100,
  variableLength: 100_000,
  /** Largest size of a provisioner's parameters in characters of JSON. Each Machine and each order for a machine stores a copy. */
  parametersLength: 8192,
  /** Largest number of hosts that run the load balancer of a cluster's endpoint. */
  loadBalancerHosts: 10,
  /** Largest number of a pool's liveness probes and of a probe's headers, and the longest path or header value in characters. */
  probes: 10,
  probeHeaders: 20,
  probeTextLength: 4096,
  /** Largest length of the expression of a ClusterCheck, in characters. */
  expressionLength: 2048,
} as const;

/**
 * Maximum lengths of object names. A Machine's name is a host name, so it must fit in 63 characters, including the suffix that Slipway
 * appends: "-x2f9k" to a control plane's name, "-7d9f4-x2f9k" to a MachineDeployment's.
 */
export const NAME_LENGTHS = {
  cluster: 50,
  controlPlane: 63 - '-x2f9k'.length,
  machineDeployment: 63 - '-7d9f4-x2f9k'.length,
} as const;
