import { existsSync } from 'node:fs';
import { cp, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { kubernetesPart } from '../../setup/part-kubernetes.mjs';
import { kubernetesModule } from '../../setup/part-modules.mjs';
import { buildFromModules, compileFlags, forCompiler, goEnvironment } from '../../setup/go-build.mjs';
import { provideGo } from '../../setup/go-toolchain.mjs';
import { cacheDir, partDir, platformOf } from '../../config/tool-paths.mjs';
import { releaseOf } from '../../api/versions.mjs';

const packages = {
  ginkgo: 'github.com/onsi/ginkgo/v2/ginkgo',
  agnhost: `${kubernetesModule}/test/images/agnhost`,
  nnp: `${kubernetesModule}/test/images/nonewprivs`,
  'sample-apiserver': 'k8s.io/sample-apiserver',
};

/**
 * Builds the conformance suite of the newest Kubernetes release, unless it is in set-up's cache.
 * @returns the folder with the suite's program `e2e.test`, other programs in `bin/`, and the files of its images in `images/`
 */
export async function buildSuite(): Promise<string> {
  const release = releaseOf();
  const folder = partDir({ part: 'conformance', version: release.kubernetes });
  if (existsSync(folder)) return folder;
  const go = await provideGo();
  const part = kubernetesPart(release, platformOf());
  if (part.build === undefined) throw new TypeError('Kubernetes has no module to build from');

  const [work, log] = [`${folder}.partial`, join(cacheDir(), 'logs', 'conformance.log')];
  const bin = await buildFromModules({ part, build: { ...part.build, packages }, sources: '', go, work, log, detail: () => undefined });
  const options = { cwd: work, env: { ...goEnvironment(part.platform), ...forCompiler }, log };
  const flags = [...compileFlags, '-mod=mod', '-vet=off', '-ldflags', part.build.linkerFlags.join(' ')];
  await go(['test', '-c', ...flags, `${kubernetesModule}/test/e2e`], options);
  const source = await go(['list', '-m', '-f', '{{.Dir}}', kubernetesModule], options);
  await cp(join(source.trim(), 'test/images'), join(work, 'images'), { recursive: true });
  for (const name of ['etcd', 'coredns'] as const) {
    await cp(join(partDir({ part: name, version: release[name] }), 'bin', name), join(bin, name));
  }
  await rename(work, folder);
  return folder;
}
