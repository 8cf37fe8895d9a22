import { randomUUID } from 'node:crypto';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { OWN_LOGIN_FLAG } from '../../api/oidc-login.ts';
import { authenticationFile } from '../../domain/kubeadm/authentication-config.ts';
import { authenticationConfigPath } from '../../domain/kubeadm/paths.ts';
import { loadedWithinSeconds, waitForReloadScript } from '../../domain/kubeadm/wait-for-api-server.ts';
import type { LoginSetup } from '../seams/bootstrapper.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { LoginRefusedError } from './errors.ts';

const podPath = '/etc/kubernetes/manifests/kube-apiserver.yaml';
/** The Pod's manifest from before the flag was added. It exists until the API server has started with the flag. */
const podBeforePath = '/etc/kubernetes/kube-apiserver.before-login';
/** The last AuthenticationConfiguration that the API server has loaded. It exists while the API server has not confirmed a newer one. */
const configBeforePath = `${authenticationConfigPath}.before`;
const flag = `--authentication-config=${authenticationConfigPath}`;
const commandPath = ['spec', 'containers', 0, 'command'];
const podSchema = z.object({ spec: z.object({ containers: z.tuple([z.object({ command: z.array(z.string()) })], z.unknown()) }) });

const timeoutMs = (loadedWithinSeconds + 60) * 1000;

const lastErrorScript = `cat /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log | grep -E 'authentication config|oidc authenticator|Error:' | sort | tail -n 2`;

/** See Bootstrapper.configureLogin. */
export async function configureLogin(
  runner: Pick<CommandRunner, 'run' | 'writeFiles'>,
  target: SshTarget,
  { oidc, version, server }: LoginSetup,
  signal: AbortSignal,
): Promise<string | undefined> {
  const options = { signal, timeoutMs };
  const run = async (script: string): Promise<string> => {
    const result = await runner.run(target, script, options);
    if (result.exitCode === 0) return result.stdout;
    throw new CommandFailedError({ target, what: 'setting up the login by OIDC', result, next: 'Client certificates keep working.' });
  };
  const write = (path: string, content: string) => runner.writeFiles(target, [{ path, content, mode: '0600' }], options);
  /** Writes a file, and waits until the API server has loaded it. If it does not, puts the file at `before` back. */
  const load = async (path: string, content: string, { before, controller }: { before: string; controller?: string }): Promise<void> => {
    await run(`[ -e ${before} ] || cp -p ${path} ${before}`);
    await write(path, content);
    const { exitCode } = await runner.run(target, waitForReloadScript({ server, path, controller }), options);
    if (exitCode === 0) return void (await run(`rm -f ${before}`));
    const log = await run(lastErrorScript);
    await run(`mv -f ${before} ${path}`);
    throw new LoginRefusedError(target.machine, log);
  };

  // An interrupted attempt has left the manifest without the flag, so that this one waits for the restart too.
  const pod = parseDocument(await run(`cat ${podBeforePath} 2>/dev/null || cat ${podPath}`));
  const { command } = podSchema.parse(pod.toJS()).spec.containers[0];
  if (!command.includes(flag)) {
    // The API server starts without a provider, so that no value of the manifest can keep it from starting.
    await write(authenticationConfigPath, authenticationFile(undefined, version).content);
    if (oidc === undefined) return undefined;
    const own = command.map((argument) => argument.replace(/^--|=.*/gs, '')).find((name) => OWN_LOGIN_FLAG.test(name));
    if (own !== undefined) return `the API server of ${target.machine} has its own --${own}, so the ClusterLogin does not apply to it`;
    pod.addIn(commandPath, flag);
    await load(podPath, pod.toString({ lineWidth: 0 }), { before: podBeforePath });
  }
  // Appends a random comment, because the API server reports a reload only if the file changed.
  const content = `${authenticationFile(oidc, version).content}# ${randomUUID()}\n`;
  await load(authenticationConfigPath, content, { before: configBeforePath, controller: 'authentication' });
  return undefined;
}
