// @ts-check
/** Builds programs from their official Go module, or from their source in this repository. */
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { architectures, versions } from '../api/versions.mjs';
import { CommandError, runCommand } from './run-command.mjs';
import { registryProblem } from './problems.mjs';
import { downloadDebian } from './download-debian.mjs';

/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('./parts.mjs').ModuleBuild} ModuleBuild */
/** @typedef {import('./part-modules.mjs').ModuleSet} ModuleSet */
/** @typedef {import('./go-toolchain.mjs').Go} Go */

/**
 * On hosts with few cores, each Go compiler process is limited to one core. Go already compiles packages in parallel, and multi-threaded
 * compilers cost a tenth more CPU time.
 */
const cores = availableParallelism();
const oneCoreEach = cores <= 4;

/** Omits debugging data, which the linker drops anyway. This saves a fifth of the compiler's time and cache. */
export const compileFlags = ['-trimpath', '-buildvcs=false', '-gcflags=all=-dwarf=false', ...(oneCoreEach ? [`-p=${cores}`] : [])];

/**
 * Environment for the Go compiler, which spends a third of its time on garbage collection. GOGC=400 makes it 30 % faster; higher values do
 * not help. GOMEMLIMIT applies to each of about four parallel processes.
 */
export const forCompiler = { GOGC: '400', GOMEMLIMIT: `${Math.floor(totalmem() / 8)}`, ...(oneCoreEach ? { GOMAXPROCS: '1' } : {}) };

/** Raises GOMAXPROCS for module downloads, because it limits how many run in parallel and they mostly wait for the network. */
const asksAtOnce = { GOMAXPROCS: '16' };

/**
 * Builds all programs of a component, such as Kubernetes or etcd, into `<work>/bin`.
 * @param {{part: Part, build: ModuleBuild, sources: string, go: Go, work: string, log: string,
 *   detail: (text: string) => void}} task sources: folder with this repository's own main packages
 * @returns {Promise<string>} the folder of the programs
 */
export async function buildFromModules({ part, build, sources, go, work, log, detail }) {
  await rm(work, { recursive: true, force: true });
  await mkdir(work, { recursive: true });
  const { cLibrary } = build;
  const env = {
    ...goEnvironment(part.platform),
    ...(cLibrary === undefined ? {} : await provideC({ part, cLibrary, work, log })),
  };
  const packages = Object.values(build.packages);
  const programs = packages.map((path) => path.replace(/^\./, moduleName(part)));
  const run = (/** @type {readonly string[]} */ args, /** @type {(line: string) => void} */ onLine = () => undefined) =>
    go(args, { cwd: work, env: { ...env, ...(args[0] === 'build' ? forCompiler : asksAtOnce) }, log, onLine, programs });

  const onLine = (/** @type {string} */ line) => detail(line.replace(/^go: /, ''));
  const tags = build.tags === undefined ? [] : ['-tags', build.tags.join(',')];
  const changed = build.leaveOut !== undefined || build.changes !== undefined;
  detail('asking the module registry');
  const total = await fromRegistry(async () => {
    const file = join(work, 'go.mod');
    await writeFile(file, renderGoMod({ part, build }));
    await writeFile(file, renderGoMod({ part, build, libraries: await pinLibraries(build.set, (module) => requirements(module, run)) }));
    if (build.main !== undefined) await cp(join(sources, build.main), join(work, build.main), { recursive: true });
    // Downloads Go modules that are missing.
    const found = await run(['list', '-mod=mod', ...tags, '-deps', ...packages], onLine);
    if (changed) {
      // `go mod vendor` copies packages for all systems, so their modules must be downloaded first.
      await run(['get', ...packages.map((path) => atItsVersion(path, build.set))], onLine);
      await run(['mod', 'vendor'], onLine);
    }
    return found.trim().split('\n').length;
  });
  if (changed) await changeVendored({ build, vendor: join(work, 'vendor') });

  let compiled = 0;
  await mkdir(join(work, 'bin'), { recursive: true });
  const flags = [...compileFlags, '-v', changed ? '-mod=vendor' : '-mod=mod', ...tags, '-ldflags', build.linkerFlags.join(' ')];
  detail('waiting for the compiler');
  await run(['build', ...flags, '-o', 'bin/', ...packages], (line) => {
    // With -v the compiler prints each package that was not in its cache.
    if (/^[\w.-]+(\/[\w.~-]+)*$/.test(line)) detail(`compiled ${(compiled += 1)} of up to ${total} packages`);
  });
  return await renamePrograms({ build, bin: join(work, 'bin') });
}

/**
 * Builds a program whose source is in this repository.
 * @param {{part: Part, from: string, go: Go, work: string, log: string}} task
 */
export async function buildFromSource({ part, from, go, work, log }) {
  await rm(work, { recursive: true, force: true });
  await cp(from, work, { recursive: true });
  await go(['build', ...compileFlags, '-ldflags', '-s -w', '-o', `bin/${part.name}`, '.'], {
    cwd: work,
    env: { ...goEnvironment(part.platform), ...forCompiler },
    log,
  });
  return join(work, 'bin');
}

/**
 * @typedef {object} Library
 * @property {string} path
 * @property {string} version
 * @property {boolean} beside true if the library is in the same repository as the module that requires it
 */

/**
 * Returns the go.mod file that pins the versions of modules and libraries.
 * @param {{part: Pick<Part, 'name'>, build: ModuleBuild, libraries?: readonly Library[]}} wanted
 */
export function renderGoMod({ part, build, libraries = [] }) {
  const { modules, pins = {}, behavesAs } = build.set;
  const versioned = Object.entries({ ...modules, ...pins, ...Object.fromEntries(libraries.map(({ path, version }) => [path, version])) });
  // Requires Kubernetes' staging libraries (k8s.io/api and so on) explicitly, so that every program is built from the same set of modules.
  const required = [...Object.keys(modules), ...libraries.filter(({ beside }) => beside).map(({ path }) => path)];
  const tools = build.main === undefined ? Object.values(build.packages) : [];
  return [
    `module ${moduleName(part)}`,
    `go ${versions.go}`,
    ...(behavesAs === undefined ? [] : [`godebug default=${behavesAs}`]),
    ...versioned.filter(([path]) => required.includes(path)).map(([path, version]) => `require ${path} ${version}`),
    ...tools.map((path) => `tool ${path}`),
    ...versioned.map(([path, version]) => `replace ${path} => ${path} ${version}`),
    '',
  ].join('\n');
}

/** @param {Pick<Part, 'name'>} part */
function moduleName({ name }) {
  return `slipway.dev/build/${name}`;
}

/**
 * Returns the Go libraries to pin, each at the version that a chosen module, such as Kubernetes or etcd, requires.
 * @param {ModuleSet} set
 * @param {(module: string) => Promise<readonly {Path: string, Version: string}[]>} ask returns what a module requires, as `go mod edit -json` prints it
 * @returns {Promise<Library[]>}
 */
export async function pinLibraries({ modules, libraries = [] }, ask) {
  /** @type {Map<string, Library>} */
  const pinned = new Map();
  for (const [index, { of, below }] of libraries.entries()) {
    const version = modules[of] ?? '';
    const others = libraries.slice(0, index);
    for (const { Path: path, Version: named } of await ask(`${of}@${version}`)) {
      if (!path.startsWith(below) || path in modules || others.some((other) => path.startsWith(other.below))) continue;
      // Kubernetes' go.mod lists its staging libraries as v0.0.0. They are published as v0.X.Y for Kubernetes v1.X.Y.
      const beside = named === 'v0.0.0';
      pinned.set(path, { path, version: beside ? version.replace(/^v1\./, 'v0.') : named, beside });
    }
  }
  return [...pinned.values()];
}

/**
 * Returns a package with its version for `go get`, which would otherwise use the newest version.
 * @param {string} path
 * @param {ModuleSet} set
 */
function atItsVersion(path, { modules }) {
  const module = Object.keys(modules).find((candidate) => `${path}/`.startsWith(`${candidate}/`));
  return module === undefined ? path : `${path}@${modules[module]}`;
}

/**
 * Returns Go's environment for cross-compiling to the Machine's system without C.
 * @param {string} platform
 * @returns {NodeJS.ProcessEnv}
 */
export function goEnvironment(platform) {
  const [os = '', arch = ''] = platform.split('-');
  // Overrides flags and workspaces of the user or the checkout, so that they do not affect the build.
  return { GOOS: os, GOARCH: arch, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off' };
}

/**
 * Returns the name of a platform in GNU's tools, such as aarch64-linux-gnu.
 * @param {string} platform
 */
export function gnuTriplet(platform) {
  return `${Object.keys(architectures).find((name) => `linux-${architectures[name]}` === platform)}-linux-gnu`;
}

/**
 * Unpacks Debian's static build of a C library, and returns the variables with which Go links it.
 * @param {{part: Part, cLibrary: string, work: string, log: string}} task
 * @returns {Promise<NodeJS.ProcessEnv>}
 */
async function provideC({ part: { platform }, cLibrary, work, log }) {
  const triplet = gnuTriplet(platform);
  // Go ignores folders whose names begin with an underscore.
  const root = join(work, '_c');
  for (const { tar } of await downloadDebian({ packages: [`lib${cLibrary}-dev`], arch: platform.replace('linux-', ''), work: root, log })) {
    await runCommand('tar', ['-xf', tar, '-C', root], { log });
  }
  return {
    CGO_ENABLED: '1',
    CC: `${triplet}-gcc`,
    PKG_CONFIG: 'true',
    CGO_CFLAGS: `-O2 '-I${root}/usr/include'`,
    CGO_LDFLAGS: `'-L${root}/usr/lib/${triplet}' -l${cLibrary}`,
  };
}

/**
 * Returns the modules that a module requires.
 * @param {string} module with its version
 * @param {(args: readonly string[]) => Promise<string>} run
 * @returns {Promise<{Path: string, Version: string}[]>}
 */
async function requirements(module, run) {
  const { GoMod } = JSON.parse(await run(['list', '-mod=mod', '-m', '-json', module]));
  return JSON.parse(await run(['mod', 'edit', '-json', String(GoMod)]))['Require'] ?? [];
}

/**
 * Applies the build's source changes to the vendored copies of Go modules, because Go's module cache is read-only.
 * @param {{build: ModuleBuild, vendor: string}} task
 */
async function changeVendored({ build: { leaveOut = [], changes = [] }, vendor }) {
  for (const path of leaveOut) {
    const folder = join(vendor, path);
    await rm(folder, { recursive: true });
    await mkdir(folder);
    await writeFile(join(folder, 'empty.go'), `package ${path.split('/').at(-1)}\n`);
  }
  for (const { file, from, to } of changes) {
    const parts = (await readFile(join(vendor, file), 'utf8')).split(from);
    if (parts.length !== 2) throw new TypeError(`"${from}" does not occur exactly once in ${file}`);
    await writeFile(join(vendor, file), parts.join(to));
  }
}

/**
 * Gives the built binaries the names that Slipway expects. `go build -o folder/` names them after their packages, without the module's
 * major version.
 * @param {{build: ModuleBuild, bin: string}} built
 */
async function renamePrograms({ build, bin }) {
  for (const [program, path] of Object.entries(build.packages)) {
    const name =
      path
        .replace(/\/v\d+$/, '')
        .split('/')
        .at(-1) ?? program;
    if (name !== program) await rename(join(bin, name), join(bin, program));
  }
  return bin;
}

/**
 * @template T
 * @param {() => Promise<T>} ask
 */
async function fromRegistry(ask) {
  try {
    return await ask();
  } catch (error) {
    const refused = /dial tcp|lookup|403 Forbidden|404 Not Found|410 Gone|timeout|refused|proxyconnect|GOPROXY/i;
    if (!(error instanceof CommandError) || !refused.test(error.message)) throw error;
    const evidence = error.tail.slice(-3).join(' / ');
    throw registryProblem({ registry: 'the Go module registry (go env GOPROXY)', evidence });
  }
}
