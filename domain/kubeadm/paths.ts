/** Folder of bootstrap data on a Machine. Only root can read it, and it survives a restart. */
export const bootstrapFolder = '/var/lib/slipway/bootstrap';
export const kubeadmConfigPath = `${bootstrapFolder}/kubeadm.yaml`;
/** Folder of Slipway's patches for static Pods. kubeadm reads it unless the manifest names a patch folder of its own. */
export const patchesFolder = `${bootstrapFolder}/patches`;
/** Kubeconfig for joining, with a client certificate that is valid for minutes. It is deleted as soon as kubeadm has joined. */
export const discoveryPath = `${bootstrapFolder}/discovery.conf`;
export const usersPath = `${bootstrapFolder}/users.sh`;
/** Script with the manifest's bootCommands, and the unit that runs it at every boot. */
export const bootCommandsPath = `${bootstrapFolder}/boot.sh`;
export const bootUnitPath = '/etc/systemd/system/slipway-boot-commands.service';
export const preKubeadmPath = `${bootstrapFolder}/pre-kubeadm.sh`;
export const postKubeadmPath = `${bootstrapFolder}/post-kubeadm.sh`;
/** Files that record how many preKubeadmCommands and postKubeadmCommands have succeeded, so that a retry continues at the failed one. */
export const preKubeadmState = `${bootstrapFolder}/pre-kubeadm.state`;
export const postKubeadmState = `${bootstrapFolder}/post-kubeadm.state`;
/** List of the manifest's files that have been written. */
export const writtenFilesPath = `${bootstrapFolder}/files`;
/** Archive of the folders that `kubeadm reset` empties, from before kubeadm ran. */
export const beforeKubeadmPath = `${bootstrapFolder}/before-kubeadm.tar`;
/** Marker file that exists until a bootstrap attempt gets as far as running kubeadm. */
export const notBegunPath = `${bootstrapFolder}/not-begun`;
/** File that exists once kubeadm has succeeded. Later failures do not undo kubeadm's work. */
export const kubeadmDonePath = `${bootstrapFolder}/kubeadm-done`;
/** File that the last command of a successful bootstrap creates. */
export const bootstrapCompletePath = `${bootstrapFolder}/complete`;
/** Folder for files that kubeadm on one Machine needs to upgrade the whole cluster. They are used only during the run. */
const upgradeFolder = '/var/lib/slipway/upgrade';
export const uploadConfigPath = `${upgradeFolder}/upload-config.yaml`;
/** Kubeconfig with a client certificate that is valid for minutes, because kubeadm may run on a Machine that has not joined. */
export const uploadKubeconfigPath = `${upgradeFolder}/upload-config.conf`;
export const addonsConfigPath = `${upgradeFolder}/addons.yaml`;
/** Folder with the software of a host's next version: its kubeadm, and a script that installs the rest. */
export const stagedFolder = `${upgradeFolder}/staged`;
export const stagedKubeadmPath = `${stagedFolder}/kubeadm`;
/** The file that it links to, because hardened hosts run no program below /var. */
export const nextKubeadmPath = '/opt/slipway/kubeadm-next';
export const stagedInstallPath = `${stagedFolder}/install.sh`;
/** File with the credential that the kubelet uses to request its certificate. */
export const kubeletBootstrapPath = '/etc/kubernetes/bootstrap-kubelet.conf';
/** The API server's keys for Secrets. kubeadm mounts this folder into its Pod, and `kubeadm reset` empties it. */
export const encryptionConfigPath = '/etc/kubernetes/pki/encryption.yaml';
/** The API server's AuthenticationConfiguration. It is in a folder that every API server mounts already. */
export const authenticationConfigPath = '/etc/kubernetes/pki/authentication.yaml';
export const auditLogFolder = '/var/log/kubernetes/audit';
/** File whose modification time says up to when the audit log is saved beside the backups. */
export const auditSavedPath = `${bootstrapFolder}/audit-log-saved`;
/** File on a host with a copy of the lines that Slipway added to authorized_keys for the cluster. */
export const clusterKeyPath = '/var/lib/slipway/host/authorized-key';
