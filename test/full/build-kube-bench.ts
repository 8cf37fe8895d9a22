import { existsSync } from 'node:fs';
import { cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { machineModules } from '../../node-image/part-modules.mjs';
import { buildFromModules } from '../../node-image/setup/go-build.mjs';
import { findGo } from '../../node-image/setup/go-toolchain.mjs';
import { cacheDir, partDir, platformOf } from '../../node-image/tool-paths.mjs';
import { releaseOf, versions } from '../../node-image/versions.mjs';

const [name, module, version] = ['kube-bench', 'github.com/aquasecurity/kube-bench', 'v0.14.0'];

/**
 * Builds kube-bench for Machines, unless it is in set-up's cache. It uses Kubernetes' versions of libraries, which are compiled already.
 * @returns the folder with the program `kube-bench` and its benchmarks in `cfg/`
 */
export async function buildKubeBench(): Promise<string> {
  const platform = platformOf('linux');
  const folder = partDir({ part: name, version, platform });
  if (existsSync(folder)) return folder;
  const { go } = await findGo(versions.go.minimum);
  if (go === undefined) throw new Error(`kube-bench needs Go ${versions.go.minimum} or later on PATH`);
  const shared = machineModules(releaseOf());
  const build = {
    set: { ...shared, modules: { ...shared.modules, [module]: version } },
    packages: { [name]: module },
    linkerFlags: ['-s', '-w'],
  };
  const part = { name, version, platform, programs: [name], released: [] };
  const [work, log] = [`${folder}.partial`, join(cacheDir(), 'logs', 'kube-bench.log')];
  const bin = await buildFromModules({ part, build, sources: '', go, work, log, detail: () => undefined });
  const source = await go(['list', '-mod=mod', '-m', '-f', '{{.Dir}}', module], { cwd: work, env: {}, log });
  await cp(join(source.trim(), 'cfg'), join(bin, 'cfg'), { recursive: true });
  await rename(bin, folder);
  await rm(work, { recursive: true });
  return folder;
}
