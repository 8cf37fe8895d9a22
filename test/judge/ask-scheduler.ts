import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { kubernetesPart } from '../../setup/part-kubernetes.mjs';
import { buildFromModules } from '../../setup/go-build.mjs';
import { provideGo } from '../../setup/go-toolchain.mjs';
import { runCommand } from '../../setup/run-command.mjs';
import { cacheDir, platformOf } from '../../config/tool-paths.mjs';
import { releaseOf } from '../../api/versions.mjs';
import type { SchedulerAnswer } from './compare.ts';
import type { Question } from './questions.ts';

/**
 * Asks the real Kubernetes scheduler on which Nodes each Pod fits. Builds the scheduler first, from the same Go module as set-up's
 * Kubernetes, so that most packages are already compiled.
 */
export async function askScheduler(questions: readonly Question[]): Promise<readonly SchedulerAnswer[]> {
  const work = await mkdtemp(join(tmpdir(), 'slipway-scheduler-'));
  try {
    const part = kubernetesPart(releaseOf(), platformOf());
    if (part.build === undefined) throw new TypeError('Kubernetes has no module to build from');
    const bin = await buildFromModules({
      part,
      build: { ...part.build, packages: { scheduler: './scheduler' }, main: 'scheduler' },
      sources: fileURLToPath(new URL('.', import.meta.url)),
      go: await provideGo(),
      work: join(work, 'build'),
      log: join(cacheDir(), 'logs', 'scheduler.log'),
      detail: () => undefined,
    });
    const answers = await runCommand(join(bin, 'scheduler'), [], {
      input: questions.map((question) => JSON.stringify(question)).join('\n'),
    });
    return answers
      .trim()
      .split('\n')
      .map((line): SchedulerAnswer => JSON.parse(line));
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
