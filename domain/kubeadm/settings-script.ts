import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { handOverAddress } from './virtual-address.ts';
import {
  controlPlaneTaintKey,
  hasControlPlaneTaint,
  interruptsApi,
  restartedFor,
  type InPlacePart,
  type StaticPod,
  isPath,
  isStaticPodFile,
} from '../rollout/template-parts.ts';
import type { Machine } from '../state/machine.ts';
import { findProcesses } from './certificate-scripts.ts';
import { filesOfCertificate, issueCertificates, type ServingCertificate } from './issue-certificates.ts';
import { ending } from './last-words.ts';
import { bootstrapFolder, writtenFilesPath } from './paths.ts';
import { makePrivate, privatePaths } from './private-files.ts';
import { quote } from './quote.ts';
import { defaultWaitSeconds, longestWaitSeconds } from './time-limits.ts';
import { servingFunctions } from './still-serves.ts';

export const settingsFolder = `${bootstrapFolder}/settings`;
export const settingsPaths = {
  /** Folder below which the new files wait, each at its own path. */
  staged: `${settingsFolder}/new`,
  config: `${settingsFolder}/kubeadm.yaml`,
  /** The same with `scratchPki`. On a worker, kubeadm would take the real folder for that of an incomplete external authority. */
  scratchConfig: `${settingsFolder}/kubeadm-scratch.yaml`,
} as const;

/** Exit code of the script if the Machine runs with its former settings again. */
export const restoredExitCode = 4;

export type SettingsChange = {
  readonly desired: DesiredCluster;
  readonly machine: Machine;
  /** Names of the template's parts that change. */
  readonly changed: readonly string[];
  /** Paths of the staged files, and of files to delete. */
  readonly written: readonly string[];
  readonly removed: readonly string[];
};

export const manifestOf = (pod: StaticPod): string => `/etc/kubernetes/manifests/${pod}.yaml`;
const kubeletFiles = ['/var/lib/kubelet/config.yaml', '/var/lib/kubelet/kubeadm-flags.env'];

/**
 * Returns the script that gives a running Machine other settings. If a program does not come back or the cluster no longer serves, the script itself puts the former files
 * back, because that must depend neither on the API nor on Slipway's worker.
 */
export function settingsScript(request: SettingsChange): string {
  const { changed, written, removed } = request;
  const has = (part: InPlacePart): boolean => changed.includes(part);
  const restarted = restartedFor(changed);
  const pods = restarted.filter((name) => name !== 'kubelet');
  const certificates: readonly ServingCertificate[] = [
    ...(has('certSANs') ? (['apiserver'] as const) : []),
    ...(has("etcd's certSANs") ? (['etcd/server', 'etcd/peer'] as const) : []),
  ];
  const touched = [
    ...written,
    ...removed,
    ...pods.map(manifestOf),
    ...certificates.flatMap(filesOfCertificate).map((file) => `/etc/kubernetes/${file}`),
    ...(has('kubelet') ? kubeletFiles : []),
  ];
  return changeOrRestore(request, {
    restarted,
    touched,
    handsOver: interruptsApi(changed),
    // A recovery skips the manifest's files if this note says that the Machine has them.
    notes: changed.some(isPath) ? [`echo changed >${writtenFilesPath}`] : [],
    files: [
      ...written.map(putStaged),
      ...removed.map((path) => `rm -f ${quote(path)}`),
      ...issueCertificates(certificates, settingsPaths.scratchConfig),
      ...pods.flatMap(writeManifest),
    ],
    whileDown: has('kubelet') ? [`kubeadm init phase kubelet-start --config ${settingsPaths.scratchConfig}`] : [],
    afterwards: has('control-plane taint') ? setTaint(request) : [],
  });
}

export const putStaged = (path: string): string => `put ${quote(`new${path}`)} ${quote(path)}`;

/** A change of files that programs read when they start. Each list but the first two has shell commands. */
type FileChange = {
  readonly restarted: readonly (StaticPod | 'kubelet')[];
  /** Paths of the files to put back after a failure. */
  readonly touched: readonly string[];
  /** A command that prints further such paths, which have no spaces. */
  readonly findTouched?: string;
  /** True if the Machine first gives up the endpoint's address. */
  readonly handsOver: boolean;
  /** True if the change may void what worked before, so that only the restarted programs are checked. */
  readonly mayVoidTokens?: true;
  readonly notes?: readonly string[];
  readonly files: readonly string[];
  readonly whileDown?: readonly string[];
  readonly afterPutBack?: readonly string[];
  readonly afterwards: readonly string[];
};

/** Returns a script that changes files and restarts programs. It exits with `restoredExitCode` if it had to put the former files back. */
export function changeOrRestore(on: Pick<SettingsChange, 'desired' | 'machine'>, change: FileChange): string {
  const { restarted, touched, handsOver, notes = [], files, whileDown = [], afterPutBack = [], afterwards, findTouched } = change;
  const pods = restarted.filter((name) => name !== 'kubelet');
  const ifRestarting = (...commands: readonly string[]): readonly string[] => (restarted.length === 0 ? [] : commands);
  const isChecked = change.mayVoidTokens !== true;
  const hasOwnPod = touched.some((path) => isStaticPodFile(path) && !pods.map(manifestOf).includes(path));
  const stillServes = isChecked ? [`still_serves ${hasOwnPod ? 10 : 0}`] : [];
  return [
    'set -eu',
    `cd ${settingsFolder}; exec 9<.; flock 9`,
    fileFunctions,
    ...(isChecked ? [servingFunctions(on), 'note_serving'] : []),
    ...ifRestarting(restartFunctions(on, pods), "trap 'systemctl start kubelet' EXIT"),
    ...(handsOver ? [handOverAddress] : []),
    // A kubelet that ran meanwhile could start a Pod with the former settings, which would then pass for the new one.
    ...ifRestarting('systemctl stop kubelet'),
    // Saved files are left only if a power failure has interrupted an earlier run.
    '[ ! -d before ] || { put_back; rm -rf before; }',
    ...(findTouched === undefined ? [] : [`found=$(${findTouched})`, '# shellcheck disable=SC2086']),
    `save ${touched.map(quote).join(' ')}${findTouched === undefined ? '' : ' $found'}`,
    ...notes,
    'set +e; (set -e',
    ...files,
    ...ifRestarting('end_pods'),
    ...whileDown,
    ...makePrivate(privatePaths(on.desired)),
    ...ifRestarting('come_back'),
    ...stillServes,
    ...afterwards,
    '); status=$?; set -e',
    'if [ "$status" != 0 ]; then',
    'echo "[slipway] Restoring the former settings"',
    ...ifRestarting('systemctl stop kubelet'),
    'put_back',
    ...afterPutBack,
    ...ifRestarting('end_pods', 'come_back'),
    ...stillServes,
    `status=${restoredExitCode}`,
    'fi',
    'while read -r path; do [ ! -e "$path" ] || sync "$path"; done <before/paths',
    'rm -rf before; exit "$status"',
    '',
  ].join('\n');
}

/** The temporary file is hidden, because the kubelet reads all others among its static Pods. */
const fileFunctions = `put() { mkdir -p "\${2%/*}/"; cp -p "$1" "\${2%/*}/.slipway-new"; mv -f "\${2%/*}/.slipway-new" "$2"; }
save() {
  rm -rf saving; mkdir saving; : >saving/paths
  for path in "$@"; do printf '%s\\n' "$path" >>saving/paths; [ ! -e "$path" ] || put "$path" "saving/files$path"; done
  find saving -exec sync {} +; mv saving before
}
put_back() {
  while read -r path; do if [ -e "before/files$path" ]; then put "before/files$path" "$path"; else rm -f "$path"; fi; done <before/paths
}`;

function writeManifest(pod: StaticPod): readonly string[] {
  const config = `--config ${settingsPaths.config}`;
  if (pod !== 'etcd') return [`kubeadm init phase control-plane ${pod.replace('kube-', '')} ${config}`];
  // etcd keeps its image, because only an upgrade brings another one onto the host.
  return [
    `image=$(grep -m 1 '^    image: ' ${manifestOf(pod)})`,
    `kubeadm init phase etcd local ${config}`,
    `sed -i "0,/^    image: .*/s||$image|" ${manifestOf(pod)}`,
  ];
}

function setTaint({ desired, machine: { name } }: SettingsChange): readonly string[] {
  const taint = `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=20s taint node ${quote(name)} ${controlPlaneTaintKey}:NoSchedule`;
  // kubectl refuses to remove a taint that is not there.
  return [`${taint} --overwrite`, ...(hasControlPlaneTaint(desired.controlPlane) ? [] : [`${taint}-`])];
}

/** Number of starts after which a program counts as failing. The kubelet makes them within half a minute. */
const starts = 3;

/** `come_back` fails with the words of the first program that does not. A kubelet must last, because it checks some settings late. */
function restartFunctions({ desired, machine }: Pick<SettingsChange, 'desired' | 'machine'>, pods: readonly StaticPod[]): string {
  const waitSeconds = longestWaitSeconds(desired, machine) ?? defaultWaitSeconds;
  // An API server that ends needs etcd to take its address out of the Service `kubernetes`.
  const etcdLast = [...pods.filter((pod) => pod !== 'etcd'), ...pods.filter((pod) => pod === 'etcd')];
  return `node=${quote(machine.name)} pods='${etcdLast.join(' ')}'
${findProcesses}
running() { for pod in $pods; do processes "$(printf %.15s "$pod")" || true; done; }
end_pods() {
  for process in $(running); do kill -TERM "$process" || true; sleep 0.2; done
  # Requests get a second. An API server would wait a minute for its watches.
  for _ in 1 2 3 4 5; do [ -z "$(running)" ] || sleep 0.2; done
  while [ -n "$(running)" ]; do running | xargs -r kill -KILL || true; sleep 0.2; done
  systemctl daemon-reload; systemctl reset-failed kubelet || true
  since=$(date +%s); touch since; : >logs
}
get() { kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout=5s --namespace "$1" get "$2" --output "jsonpath=$3" 2>/dev/null; }
is_new() { [ -n "$1" ] && [ "$(date -d "$1" +%s)" -ge "$since" ]; }
is_back() {
  if [ "$1" != kubelet ]; then
    is_new "$(get kube-system "pod/$1-$node" '{.status.containerStatuses[?(@.ready==true)].state.running.startedAt}' | cut -d ' ' -f 1)"
  else
    [ "$(ps -o etimes= -p "$(systemctl show --property MainPID --value kubelet)" 2>/dev/null || echo 0)" -ge 3 ] &&
      is_new "$(get kube-node-lease "lease/$node" '{.spec.renewTime}')" &&
      [ "$(get default "node/$node" '{.status.conditions[?(@.type=="Ready")].status}')" = True ]
  fi
}
journal() { journalctl --unit=kubelet --output=cat --no-pager --since="@$since"; }
is_failing() {
  if [ "$1" = kubelet ]; then [ "$(systemctl show --property NRestarts --value kubelet)" -ge ${starts} ]; return; fi
  find /var/log/pods/kube-system_"$1-$node"_*/"$1" -name '*.log' -newer since -size +0 >>logs 2>/dev/null
  [ "$(sort -u logs | grep -c "/$1/")" -ge ${starts} ] || journal | grep -q "$1-$node.*hostPath type check failed"
}
give_up() {
  grep "/$1/" logs | sort -u | xargs -r cat 2>/dev/null | sort | cut -d ' ' -f 4- >words
  [ -s words ] || journal | grep -E "$1-$node|^E|Error: " >words || true
  printf '%s does not come back: ' "$1" >&2
  { tac words | grep -m 1 -E '${ending}' || tail -n 3 words; } | sed -E 's/^[EFIW][0-9]{4} [^]]*] //; s/.*(hostPath type check failed)/\\1/' | cut -c 1-1000 >&2
  exit 1
}
come_back() {
  systemctl start kubelet
  for program in $pods kubelet; do
    echo "[slipway] Waiting for $program"
    until is_back "$program"; do
      for each in kubelet $pods; do ! is_failing "$each" || give_up "$each"; done
      [ "$(date +%s)" -lt $((since + ${waitSeconds})) ] || give_up "$program"
      sleep 1
    done
  done
}`;
}
