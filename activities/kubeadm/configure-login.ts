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
import { handOverAddress } from '../../domain/kubeadm/virtual-address.ts';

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
  /** Waits until the API server has loaded the file at `path`. If it does not, puts the file at `before` back. */
  const confirm = async (path: string, before: string, controller?: string): Promise<void> => {
    const { exitCode } = await runner.run(target, waitForReloadScript({ server, path, controller }), options);
    if (exitCode === 0) return void (await run(`rm -f ${before}`));
    const log = await run(lastErrorScript);
    await run(`mv -f ${before} ${path}`);
    throw new LoginRefusedError(target.machine, log);
  };

  const pod = parseDocument(await run(`cat ${podPath}`));
  const { command } = podSchema.parse(pod.toJS()).spec.containers[0];
  if (!command.includes(flag)) {
    // The API server starts without a provider, so that no value of the manifest can keep it from starting.
    await write(authenticationConfigPath, authenticationFile(undefined, version).content);
    if (oidc === undefined) return undefined;
    const own = command.map((argument) => argument.replace(/^--|=.*/gs, '')).find((name) => OWN_LOGIN_FLAG.test(name));
    if (own !== undefined) return `the API server of ${target.machine} has its own --${own}, so the ClusterLogin does not apply to it`;
    pod.addIn(commandPath, flag);
    await run(`${handOverAddress}\ncp -p ${podPath} ${podBeforePath}`);
    await write(podPath, pod.toString({ lineWidth: 0 }));
  }
  // Also waits for a restart that an interrupted attempt has begun.
  if ((await run(`[ ! -e ${podBeforePath} ] || echo restarting`)) !== '') await confirm(podPath, podBeforePath);

  await run(`[ -e ${configBeforePath} ] || cp -p ${authenticationConfigPath} ${configBeforePath}`);
  // Appends a random comment, because the API server reports a reload only if the file changed.
  await write(authenticationConfigPath, `${authenticationFile(oidc, version).content}# ${randomUUID()}\n`);
  await confirm(authenticationConfigPath, configBeforePath, 'authentication');
  return undefined;
}
