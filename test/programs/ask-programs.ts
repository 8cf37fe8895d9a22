import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { OptionKind } from '../../api/program-options.ts';
import { listOptions } from '../../api/validation/known-options.ts';
import { kubernetesMinors } from '../../api/kubernetes-releases.mjs';
import { partDir, platformOf } from '../../config/tool-paths.mjs';
import { nodeImage, releaseOf } from '../../api/versions.mjs';

/** Runs a shell script with a release's programs from set-up's cache, in a container without a network. Returns stdout and stderr. */
export function runPrograms(release: string, script: string): string {
  const mounts = Object.entries({ kubernetes: release, etcd: releaseOf(release).etcd }).map(
    ([part, version]) =>
      `--mount=type=bind,readonly,src=${join(partDir({ part, version, platform: platformOf('linux') }), 'bin')},dst=/${part}`,
  );
  const command = `PATH=/kubernetes:/etcd:$PATH; { ${script}\n} 2>&1; true`;
  return execFileSync('docker', ['run', '--rm', '--network=none', ...mounts, '--entrypoint=sh', nodeImage(), '-c', command], {
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  });
}

/** @throws if the text has no match, because a program that did not start must not look like one without options */
function findAll(text: string, pattern: RegExp): readonly string[] {
  const found = [...text.matchAll(pattern)].map(([, ...parts]) => parts.join('='));
  if (found.length === 0) throw new Error(`Nothing matches ${pattern} in:\n${text.slice(-2000)}`);
  return [...new Set(found)].toSorted();
}

/** The scheduler's metrics name all feature gates, also the stable ones that --help leaves out. It serves them without an API server. */
const SCHEDULER_METRICS = `kube-scheduler --master=http://127.0.0.1:1 --leader-elect=false --authorization-always-allow-paths=/metrics >/dev/null 2>&1 &
curl -sk --retry 120 --retry-connrefused --retry-delay 1 https://127.0.0.1:10259/metrics`;

/** Asks the programs of a Kubernetes release for everything that api/program-options.ts lists. */
export function askPrograms(release: string): Readonly<Record<OptionKind, readonly string[]>> {
  const run = (script: string): string => runPrograms(release, script);
  let help = '';
  const flags = (program: string, wrongArgument: string): readonly string[] => {
    // With -v=1 a program logs all its flags, also the hidden ones. The wrong argument then ends it.
    const text = run(`${program} --help; ${program} -v=1 ${wrongArgument}`);
    help += text;
    return findAll(text, /FLAG: --([a-z0-9-]+)=/g).map((flag) => {
      const [line, type = 'bool'] =
        new RegExp(`^ +(?:-\\w, )?--${flag}(?: u?(int|duration|string|float)(?:32|64)?)?  `, 'm').exec(text) ?? [];
      return line === undefined ? flag : `${flag}=${type}`;
    });
  };
  const metrics = findAll(run(SCHEDULER_METRICS), /^kubernetes_feature_enabled\{name="(\w+)".*\} ([01])$/gm);
  const flipped = metrics.map((gate) => gate.replace(/=1$/, '=false').replace(/=0$/, '=true'));
  // etcd's help is written by hand. It lacks some flags and names some that are gone, so etcd is asked for each.
  const ofEtcd = [
    ...findAll(run('etcd --help'), /^ +(?:etcd )?--([a-z0-9-]+)/gm),
    ...Object.keys(kubernetesMinors).flatMap((minor) => listOptions('etcd', minor)),
  ];
  return {
    'kube-apiserver': flags('kube-apiserver', '--secure-port=-1'),
    'kube-controller-manager': flags('kube-controller-manager', '--kubeconfig=/none'),
    'kube-scheduler': flags('kube-scheduler', '--kubeconfig=/none'),
    kubelet: flags('kubelet', '--max-pods=-1'),
    etcd: findAll(
      run(
        `for flag in ${[...new Set(ofEtcd)].join(' ')}; do etcd --$flag= --version 2>&1 | grep -q 'not defined' || echo "has $flag"; done`,
      ),
      /^has (.+)$/gm,
    ),
    admissionPlugins: findAll(/list of admission plugins: ([^.]+)\./.exec(help)?.[1] ?? '', /(\w+)/g),
    featureGates: findAll([...metrics, ...findAll(help, /\b([A-Z]\w+)=true\|false/g)].join('\n'), /^(\w+)/gm),
    kubeadmGates: findAll(run('kubeadm init --help'), /\b([A-Z]\w+)=true\|false/g),
    lockedGates: findAll(
      run(`kube-scheduler --kubeconfig=/none --feature-gates=${flipped.join(',')}`),
      /cannot set feature gate (\w+) to \w+, feature is locked to (true|false)/g,
    ),
  };
}
