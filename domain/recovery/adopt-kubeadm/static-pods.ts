import type { Fields } from '../../../api/generate/generated-forms.ts';
import { readYaml } from '../../../api/read/encryption-rules.ts';
import { isMap, valueIn } from '../../../api/read/manifest-document.ts';
import { KUBEADM_MOUNTS } from '../../../api/validation/arguments.ts';
import { holdsSecret } from '../../../api/validation/hidden.ts';
import { renderDocuments } from '../../kubeadm/render-documents.ts';
import { staticPods, type StaticPod } from '../../rollout/template-parts.ts';
import type { HostFile, SeenHost } from './facts.ts';
import { carryFile } from './host-files.ts';
import { carryKubeVip } from './kube-vip.ts';
import { containerOf, flagsOf, listAt, manifestPath } from './pod-fields.ts';
import { lost, type Setting } from './settings.ts';
import { isSameJson } from '../../rollout/canonical-hash.ts';

/** Folder of the patches that an adoption makes. It is not the usual one, whose files the owner may have applied already. */
export const adoptedPatches = '/etc/kubernetes/adopted-patches';

/** Returns what a host's static Pods have beyond what its kubeadm writes from the cluster's configuration. */
export function staticPodSettings(host: SeenHost): readonly Setting[] {
  return (host.manifests ?? []).flatMap((file) => {
    const name = staticPods.find((each) => file.path === manifestPath(each));
    return name === undefined ? otherPod(file, host) : comparePod(name, readYaml(file.content ?? ''), host);
  });
}

function otherPod(file: HostFile, host: SeenHost): readonly Setting[] {
  const pod = readYaml(file.content ?? '');
  const name = valueIn(pod, ['metadata', 'name']);
  if (staticPods.some((own) => own === name)) {
    const why = `is a second manifest of ${String(name)}, and the kubelet may run either`;
    return [lost(`file ${file.path}`, why, 'Move the file out of that folder.')];
  }
  // The kubelet runs nothing from such a file.
  if (file.content !== undefined && valueIn(pod, ['kind']) !== 'Pod') return [];
  return [carryKubeVip(file, host) ?? carryFile(file)];
}

function comparePod(name: StaticPod, running: unknown, { controlPlane }: SeenHost): readonly Setting[] {
  const wanted = controlPlane?.rendered?.[name];
  if (wanted === undefined) {
    const { command: _command, args: _args, env: _env, volumeMounts: _mounts, ...fields } = containerOf(running);
    const parts = [
      ...flagsOf(running)
        .keys()
        .map((flag) => `--${flag}`),
      ...[...listAt(containerOf(running), 'env'), ...listAt(running, 'spec', 'volumes')].map((item) => String(item['name'])),
      ...Object.keys(fields),
    ];
    return [
      lost(
        name,
        `cannot be compared with what kubeadm writes, so changes by hand of these would be lost: ${parts.join(', ')}`,
        `There, kubeadm of the cluster's minor version must be installed, and /etc/kubernetes/admin.conf must work. ${controlPlane?.unrendered ?? ''}`.trim(),
      ),
    ];
  }
  const [variables, volumes] = [plainVariables(name, wanted, running), plainVolumes(name, wanted, running)];
  const expressed = [...variables, ...volumes].flatMap((setting) => ('pod' in setting ? setting.value.map((item) => item['name']) : []));
  // The manifest's clusterConfiguration lacks the variables that may be secret, so the patch must bring them.
  const secret = listAt(containerOf(wanted), 'env').flatMap((variable) => (isPlainVariable(variable) ? [] : [variable['name']]));
  const patch = findPatch(comparable(wanted, expressed, secret), comparable(running, expressed));
  return [
    ...compareFlags(name, wanted, running),
    ...compareImages(name, wanted, running),
    ...variables,
    ...volumes,
    ...(patch === undefined ? [] : [patchFile(name, patch)]),
  ];
}

/** Flags of etcd that depend on the member's name and on the members that existed when it joined. */
const ofMember = ['name', 'initial-cluster', 'initial-cluster-state'];

export const isSecretFlag = (flag: string, value: string): boolean =>
  holdsSecret(flag, value) || (/pass|key$/.test(flag) && !value.startsWith('/'));

/** True if a variable is known to hold no secret. All others go into the patch, which is stored encrypted. */
export const isPlainVariable = ({ name, value }: Fields): boolean =>
  typeof name === 'string' && typeof value === 'string' && /^(GO[A-Z]+|TZ|(https?|no)_proxy)$/i.test(name) && !holdsSecret(name, value);

function compareFlags(pod: StaticPod, wanted: unknown, running: unknown): readonly Setting[] {
  const [before, after] = [flagsOf(wanted), flagsOf(running)];
  const isSecret = (flag: string): boolean => (after.get(flag) ?? []).some((value) => isSecretFlag(flag, value));
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    (flag) => (isSecret(flag) || !isSameJson(before.get(flag), after.get(flag))) && !(pod === 'etcd' && ofMember.includes(flag)),
  );
  return changed.map((flag): Setting => {
    const [name, values] = [`${pod} --${flag}`, after.get(flag)];
    if (values === undefined) {
      const next = 'Give the static Pod that flag with the value that you want, or take it out of ConfigMap kube-system/kubeadm-config.';
      return lost(name, 'is not set, but kubeadm would set it', next);
    }
    if (!isSecret(flag)) {
      return { kind: 'extraArgs', name, pod, value: values.map((value) => ({ name: flag, value })) };
    }
    // Slipway records arguments in clear text, and files encrypted.
    const added = values.map((value) => ({ op: 'add', path: '/spec/containers/0/command/-', value: `--${flag}=${value}` }));
    return { kind: 'file', name, value: { path: `${adoptedPatches}/${pod}0-${flag}+json.yaml`, content: renderDocuments([added]) } };
  });
}

function compareImages(pod: StaticPod, wanted: unknown, running: unknown): readonly Setting[] {
  const [before = '', after = ''] = [wanted, running].map((each) => String(containerOf(each)['image']));
  // kubeadm's patch releases differ in their etcd, and Slipway chooses the next etcd from the version that runs.
  const essence = (image: string): string => (pod === 'etcd' ? image.replace(/:[\d.-]+$/, '') : image);
  if (essence(before) === essence(after)) return [];
  const next = 'Set imageRepository and kubernetesVersion in ConfigMap kube-system/kubeadm-config to what runs, or use that image.';
  return [lost(`image ${after}`, `is not the one that kubeadm would use, ${before}`, next)];
}

const added = (before: readonly Fields[], after: readonly Fields[]): readonly Fields[] =>
  after.filter((item) => !before.some((known) => isSameJson(known, item)));

function plainVariables(pod: StaticPod, wanted: unknown, running: unknown): readonly Setting[] {
  return added(listAt(containerOf(wanted), 'env'), listAt(containerOf(running), 'env'))
    .filter(isPlainVariable)
    .map(({ name, value }) => ({ kind: 'extraEnvs', name: `${pod} variable ${String(name)}`, pod, value: [{ name, value }] }));
}

/** Returns the volumes that `extraVolumes` can express: a host's path with one plain mount. etcd has no such field. */
function plainVolumes(pod: StaticPod, wanted: unknown, running: unknown): readonly Setting[] {
  const [before = [], after = []] = [wanted, running].map((each) =>
    listAt(each, 'spec', 'volumes').flatMap(({ name, hostPath }) => {
      const [mount, ...more] = listAt(containerOf(each), 'volumeMounts').filter((one) => one['name'] === name);
      const { name: _name, mountPath, readOnly, ...options } = mount ?? {};
      if (!isMap(hostPath) || mount === undefined || more.length + Object.keys(options).length > 0 || isOfSystem(hostPath['path'])) {
        return [];
      }
      return [{ name, hostPath: hostPath['path'], mountPath, readOnly: readOnly === true, pathType: hostPath['type'] || undefined }];
    }),
  );
  return (pod === 'etcd' ? [] : added(before, after)).map((volume) => ({
    kind: 'extraVolumes',
    name: `${pod} volume ${String(volume['name'])}`,
    pod,
    value: [volume],
  }));
}

/** True for the system's folders of certificates. kubeadm mounts those that a host has at the time. */
const isOfSystem = (path: unknown): boolean =>
  path !== '/etc/kubernetes/pki' && KUBEADM_MOUNTS['kube-apiserver'].some((own) => own === path);

/** Returns a Pod without the parts that are compared separately, and without the variables and volumes named in `expressed`. */
function comparable(pod: unknown, expressed: readonly unknown[], withoutVariables: readonly unknown[] = []): Fields {
  const volumes = listAt(pod, 'spec', 'volumes');
  const ofSystem = volumes.filter((volume) => isOfSystem(valueIn(volume, ['hostPath', 'path']))).map(({ name }) => name);
  const rest = (items: readonly Fields[]) => items.filter(({ name }) => ![...expressed, ...ofSystem].includes(name));
  const main = containerOf(pod);
  const { command: _command, args: _args, image: _image, startupProbe, ...container } = main;
  const [metadata, spec] = ['metadata', 'spec'].map((part) => valueIn(pod, [part])).map((part) => (isMap(part) ? part : {}));
  // Slipway probes a starting Pod every second, which a released cluster still does.
  const { initialDelaySeconds, periodSeconds, failureThreshold, ...probe } = isMap(startupProbe) ? startupProbe : {};
  const timing = periodSeconds === 1 && !initialDelaySeconds ? usualTiming : { initialDelaySeconds, periodSeconds, failureThreshold };
  const own = {
    ...container,
    startupProbe: { ...probe, ...timing },
    env: rest(listAt(main, 'env')).filter(({ name }) => !withoutVariables.includes(name)),
    volumeMounts: rest(listAt(main, 'volumeMounts')),
  };
  const annotations = Object.entries(isMap(metadata?.['annotations']) ? metadata['annotations'] : {});
  return {
    metadata: { labels: metadata?.['labels'], annotations: Object.fromEntries(annotations.filter(([key]) => !key.startsWith('kubeadm.'))) },
    spec: { ...spec, volumes: rest(volumes), containers: listAt(spec, 'containers').map((each) => (each === main ? own : each)) },
  };
}

const usualTiming = { initialDelaySeconds: 10, periodSeconds: 10, failureThreshold: 24 };

/** Lists of a Pod that a strategic merge patch merges, with the field that identifies an item. It replaces all other lists. */
const mergeKeys: Readonly<Record<string, string>> = {
  containers: 'name',
  initContainers: 'name',
  env: 'name',
  volumes: 'name',
  imagePullSecrets: 'name',
  volumeMounts: 'mountPath',
  ports: 'containerPort',
  hostAliases: 'ip',
};

/** Returns the strategic merge patch that makes `after` of `before`. Undefined: they are equal. */
function findPatch(before: unknown, after: unknown, field = ''): unknown {
  if (isSameJson(before, after)) return undefined;
  const key = mergeKeys[field];
  if (key !== undefined && Array.isArray(before) && Array.isArray(after)) {
    const find = (list: readonly unknown[], item: Fields) => list.filter(isMap).find((other) => other[key] === item[key]);
    const items = [
      ...after.filter(isMap).flatMap((item) => {
        const patch = findPatch(find(before, item), item);
        return isMap(patch) ? [{ [key]: item[key], ...patch }] : [];
      }),
      ...before.filter(isMap).flatMap((item) => (find(after, item) === undefined ? [{ [key]: item[key], $patch: 'delete' }] : [])),
    ];
    return items.length === 0 ? undefined : items;
  }
  if (!isMap(before) || !isMap(after)) return after ?? null;
  const fields = Object.keys({ ...before, ...after }).map((name) => [name, findPatch(before[name], after[name], name)] as const);
  const changed = fields.filter(([, patch]) => patch !== undefined);
  return changed.length === 0 ? undefined : Object.fromEntries(changed);
}

function patchFile(pod: StaticPod, patch: unknown): Setting {
  const content = renderDocuments([patch]);
  const container = containerOf(patch);
  const fields = [valueIn(patch, ['metadata']), valueIn(patch, ['spec']), container].flatMap((part) =>
    isMap(part) ? Object.keys(part) : [],
  );
  const name = `${pod} (${fields.filter((field) => field !== 'containers' && field !== 'name').join(', ') || 'containers'})`;
  const isPublic = !/\b(env|command|args|httpHeaders|annotations):/.test(content);
  return { kind: 'file', name, value: { path: `${adoptedPatches}/${pod}+strategic.yaml`, content, isPublic } };
}
