import { type NodeLease, WITNESSES_ANNOTATION } from '../fencing/node-lease.ts';
import { selfFenceSeconds, type Witness, type WitnessAnswer } from '../fencing/witnesses.ts';
import { quote } from '../kubeadm/quote.ts';
import { guardFolder, guardRunFolder, watchdogPath, witnessPort } from '../hosts/guard-files.ts';
import { repeatablePods } from './guard-library.ts';

/**
 * How a host fences itself (ADR 60). Each link watches the one before it: the loop confirms that the Pods may run, systemd stops them
 * when that ends, reboots if they do not stop, and is itself reset by the watchdog.
 *
 * `witnesses` has the list that Slipway wants, as "NAME@ADDRESS …". `promised` has each list that the Lease may name, one a line.
 */

/** Exists from the moment when the host has stopped its Pods until it starts the kubelet again. */
export const heldPath = `${guardRunFolder}/held`;

const prelude = `. ${guardFolder}/library
lease=/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/$node
# Also writes the time, so that each call changes the Lease, and so ends a proof that Slipway is about to use.
publish() { patch "$lease" "{\\"metadata\\":{\\"annotations\\":{\\"${WITNESSES_ANNOTATION}\\":$1,\\"${WITNESSES_ANNOTATION}-at\\":\\"$(date +%s%N)\\"}}}"; }
put() { cat >"$1.new" && sync "$1.new" && mv "$1.new" "$1" && sync .; }`;

const loop = `${prelude}
# Prints the witnesses of the list $1 that answer, and have no order against this host. An order from before the Lease's last change is void.
supporters() {
  for witness in $1; do
    curl --silent --noproxy '*' --max-time 3 "http://\${witness#*@}:${witnessPort}" |
      awk -v node="$node" -v seen="$(cat $run/seen)" -v name="\${witness%@*}" '
        $1 == "order" && $2 == node && $3 >= seen + 0 { exit }
        $0 == "witness " name { print name; exit }' &
  done
  wait
}
count() { echo "$1" | wc -w; }
is_supported() {
  while read -r list; do [ $((2 * $(count "$(supporters "$list")"))) -ge "$(count "$list")" ] || return 1; done <promised
}

# Names the wanted witnesses in the Lease, once most of them answer. Until the API has confirmed that, both lists bind this host.
promise() {
  wanted=$(cat witnesses)
  names=$(echo "$wanted" | sed 's/@[^ ]*//g')
  [ "$names" != "$(echo "$1" | field ${WITNESSES_ANNOTATION})" ] || [ "$wanted" != "$(cat promised)" ] || return 0
  [ -n "$wanted" ] || { publish null && put promised </dev/null; return; }
  heard=$(supporters "$wanted" | xargs)
  [ $((2 * $(count "$heard"))) -gt "$(count "$wanted")" ] || { echo "of the witnesses $wanted, only these answer: $heard"; return; }
  { cat promised; echo "$wanted"; } | sort -u | put promised && publish "\\"$names\\"" && echo "$wanted" | put promised
}

learn_pods() {
  uids=$(pod_uids)
  [ "$uids" != "$known" ] && pods=$(list_pods ${repeatablePods}) || return 0
  echo "$pods" | cut -d ' ' -f 1 >$run/repeatable.new && mv $run/repeatable.new $run/repeatable && known=$uids
}

confirm() {
  systemd-notify WATCHDOG=1
  missed=0
  ! rm ${heldPath} 2>/dev/null || { echo "the cluster is back, so the kubelet starts again"; systemctl start --no-block kubelet; }
}

touch promised $run/seen
version='' known='' missed=0
while :; do
  before=$version
  answer=$(api "$lease")
  version=$(echo "$answer" | field resourceVersion)
  # A request that has failed may have taken as long as a round.
  if [ -z "$version" ]; then missed=$((missed + 2)); else missed=$((missed + 1)); echo "$version" >$run/seen; fi
  if [ ! -s promised ] || { [ -n "$before" ] && [ "\${version:-$before}" != "$before" ]; }; then
    confirm
  elif [ $missed -ge 3 ] && is_supported; then
    confirm
  fi
  if [ -n "$version" ]; then
    [ ! -e ${heldPath} ] || publish "\\"$(echo "$answer" | field ${WITNESSES_ANNOTATION})\\""
    promise "$answer"
    learn_pods
  fi
  sleep 5
done`;

/** Runs whenever the loop has ended. A host that cannot take its promise back has to keep it. */
const afterLoop = `${prelude}
[ -s promised ] && ! is_shutting_down || exit 0
[ "$SERVICE_RESULT" != watchdog ] && publish null && put promised </dev/null || systemctl start slipway-stop-pods.service`;

/**
 * The kubelet stays stopped, because it would start the Pods again, even from the stale cache of an API server that is cut off too.
 * The volumes are unmounted, because their file systems would write to the storage when the network returns.
 */
const stopPods = `. ${guardFolder}/library
touch $run/repeatable
uids=$(pod_uids | grep -vxFf $run/repeatable)
[ -s promised ] && [ -n "$uids" ] || exit 0
# A recovery may have started the kubelet again, for the static Pods.
[ ! -e ${heldPath} ] || [ -n "$(processes_of "$uids")" ] || exit 0
echo "this host is cut off, and stops the Pods that must not run twice:" $uids
systemctl stop kubelet || exit 1
end_pods "$uids" 5
last_mount() { awk '$3 != "tmpfs" { print $2 }' /proc/mounts | grep -E "/pods/($(any_of "$uids"))/volume|/plugins/kubernetes.io/" | tail -n 1; }
while [ -n "$(last_mount)" ]; do umount --no-canonicalize --internal-only "$(last_mount)" || exit 1; done
touch ${heldPath}`;

/** A container's /dev/watchdog would reset the computer that it runs on. */
const startWatchdog = `[ "$(systemd-detect-virt --container)" = none ] && [ ! -e ${watchdogPath} ] || exit 0
[ -e /dev/watchdog ] || modprobe softdog || { echo "this host has no watchdog"; exit 0; }
mkdir -p "$(dirname ${watchdogPath})"
printf '[Manager]\\nRuntimeWatchdogSec=${selfFenceSeconds.watchdog}\\n' >${watchdogPath}
systemctl daemon-reload`;

/** A witness's HTTP response: its file `orders`, then the line "witness NAME", without which `supporters` ignores the response. */
const answerHost = `dd bs=4096 count=1 of=/dev/null status=none
printf 'HTTP/1.0 200 OK\\r\\n\\r\\n'
cat ${guardFolder}/orders && echo "witness $1"`;

export const selfFenceScripts = {
  loop,
  'after-loop': afterLoop,
  'stop-pods': stopPods,
  'start-watchdog': startWatchdog,
  'answer-host': answerHost,
};

export function selfFenceUnits(node: string) {
  return {
    'slipway-fence.service': `[Unit]
Description=Confirms that this host may run Pods that must not run twice
Before=slipway-shutdown.service
StartLimitIntervalSec=0
[Service]
ExecStartPre=-/bin/sh ${guardFolder}/start-watchdog
ExecStart=/bin/sh ${guardFolder}/loop
ExecStopPost=/bin/sh ${guardFolder}/after-loop
NotifyAccess=all
WatchdogSec=${selfFenceSeconds.unconfirmed}
WatchdogSignal=SIGKILL
Restart=always
RestartSec=1
OOMScoreAdjust=-999
[Install]
WantedBy=multi-user.target kubelet.service`,
    // systemd's clocks stand still while a host sleeps, so the Pods stop before.
    'slipway-stop-pods.service': `[Unit]
Description=Stops the Pods that must not run twice
Before=sleep.target
StartLimitIntervalSec=0
JobTimeoutSec=${selfFenceSeconds.stopping}
JobTimeoutAction=reboot-immediate
FailureAction=reboot-immediate
[Service]
Type=oneshot
ExecStart=/bin/sh ${guardFolder}/stop-pods
OOMScoreAdjust=-999
[Install]
WantedBy=sleep.target`,
    'slipway-witness.socket': `[Unit]
Description=Tells other hosts whether Slipway fences them
[Socket]
ListenStream=0.0.0.0:${witnessPort}
Accept=yes
MaxConnectionsPerSource=4
TriggerLimitIntervalSec=0
[Install]
WantedBy=sockets.target`,
    'slipway-witness@.service': `[Unit]
CollectMode=inactive-or-failed
[Service]
ExecStart=-/bin/sh ${guardFolder}/answer-host ${node}
StandardInput=socket
StandardError=null
DynamicUser=yes
RuntimeMaxSec=5`,
  };
}

/** curl's exit code for a timeout. */
const timedOut = 28;

/**
 * Stores an order on a witness, and prints for how long it has held it. The order is on its disk, and its age is not, so a witness that
 * reboots counts again from zero.
 */
export function orderScript({ name, address }: Witness, { version, readAt }: NodeLease): string {
  return `set -eu
name=${quote(name)} since=${quote(`${guardRunFolder}/order@${name}@${version}`)}
cd ${guardFolder}
exec 9<.
flock -w 5 9
{ awk -v name="$name" '$2 != name' orders; echo "order $name" ${quote(readAt)}; } >orders.new
chmod 0644 orders.new; sync orders.new; mv orders.new orders; sync .
mkdir -p ${guardRunFolder}
[ -e "$since" ] || { rm -f "${guardRunFolder}/order@$name@"*; cut -d . -f 1 /proc/uptime >"$since"; }
exec 9<&-
code=0
connected=$(curl --silent --noproxy '*' --connect-timeout 1 --max-time 4 --output /dev/null --write-out '%{time_connect}' ${quote(`http://${address}:${witnessPort}`)}) || code=$?
case $code:$connected in ${timedOut}:*[1-9]*) touch "$since.frozen" ;; esac
[ ! -e "$since.frozen" ] || { echo frozen; exit; }
echo $(($(cut -d . -f 1 /proc/uptime) - $(cat "$since")))`;
}

export function readWitnessAnswer(stdout: string): WitnessAnswer {
  if (stdout.trim() === 'frozen') return { isFrozen: true };
  return /^\d+$/.test(stdout.trim()) ? { heldSeconds: Number(stdout) } : { problem: 'its answer is not a number of seconds' };
}
