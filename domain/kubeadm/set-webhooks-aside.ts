import { conditionExpression, conditionPatch, webhookKinds, writtenGroups } from '../recovery/webhooks/condition.ts';
import type { Machine } from '../state/machine.ts';
import type { KubeadmOptions } from './kubeadm-options.ts';
import { quote } from './quote.ts';
import { defaultWaitSeconds } from './time-limits.ts';

/** Prints "KIND/CONFIGURATION WEBHOOK" at least once for each webhook that could hold up a recovery. */
const listTemplate = [
  '{{range $c := .items}}{{range $w := .webhooks}}{{if eq .failurePolicy "Fail"}}{{range .rules}}{{range .apiGroups}}',
  `{{if eq . ${writtenGroups.map((group) => JSON.stringify(group)).join(' ')}}}{{$c.kind}}/{{$c.metadata.name}} {{println $w.name}}{{end}}`,
  '{{end}}{{end}}{{end}}{{end}}{{end}}',
].join('');

/**
 * Returns commands that set the snapshot's admission webhooks aside for kubeadm and the kubelet. They use the Machine's own API server,
 * because the endpoint may need such writes too. They retry, because that server is still starting.
 */
export function setWebhooksAsideScript(machine: Pick<Machine, 'address'>, options: KubeadmOptions): string {
  const kubectl = ownKubectl(machine, options);
  const patch = JSON.stringify(conditionPatch('WEBHOOK', conditionExpression({ networkNamespaces: [], services: [] })));
  return `kubeconfig=/etc/kubernetes/super-admin.conf
[ -s "$kubeconfig" ] || kubeconfig=/etc/kubernetes/admin.conf
set_webhooks_aside() {
  webhooks=$(${kubectl} get ${webhookKinds.join(',')} --output ${quote(`go-template=${listTemplate}`)}) || return 1
  printf '%s' "$webhooks" | sort -u | while read -r configuration webhook; do
    ${kubectl} patch "$configuration" --patch ${patch.split('WEBHOOK').map(quote).join('"$webhook"')} || exit 1
  done
}
${untilItSucceeds('set_webhooks_aside', 'the admission webhooks of the backup could not be set aside', options)}`;
}

/** Returns the kubectl command for the Machine's own API server. `setWebhooksAsideScript` sets its variable. */
export function ownKubectl({ address }: Pick<Machine, 'address'>, { apiServerPort }: Pick<KubeadmOptions, 'apiServerPort'>): string {
  return `kubectl --kubeconfig "$kubeconfig" --server ${quote(`https://${address}:${apiServerPort}`)} --request-timeout=10s`;
}

export function untilItSucceeds(
  command: string,
  failure: string,
  { waitSeconds = defaultWaitSeconds }: Pick<KubeadmOptions, 'waitSeconds'>,
): string {
  return `deadline=$(($(date +%s) + ${waitSeconds}))
until ${command}; do
  if [ "$(date +%s)" -ge "$deadline" ]; then echo "${failure}" >&2; exit 1; fi
  sleep 0.5
done`;
}
