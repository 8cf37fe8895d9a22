import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { partDir } from '../../../config/tool-paths.mjs';
import { runCommand } from '../../../setup/run-command.mjs';
import { createCondaEnvironment } from '../../conda.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';

const version = '5.2.5';

export type MotoServer = {
  /** Address of the server: "http://127.0.0.1:PORT". */
  readonly endpoint: string;
  readonly createBucket: (bucket: string) => Promise<void>;
  /** Creates an AWS access key with full S3 rights. After the first call, moto refuses requests without a valid key. */
  readonly createAccessKey: () => Promise<{ readonly accessKeyId: string; readonly secretAccessKey: string }>;
  /** Runs `work` while moto checks no request signatures, because moto finds them only in headers and not in URLs. */
  readonly withoutSignatures: (work: () => Promise<void>) => Promise<void>;
  readonly stop: () => Promise<void>;
};

/**
 * Starts moto, a server that implements S3 and checks signatures, on a free loopback port. It is installed from the
 * Python package index the first time.
 */
export async function startMotoServer(): Promise<MotoServer> {
  const python = join(await installPythonPackages({ part: 'moto', version, requirement: 'moto[server,s3]' }), 'python');
  const [port] = await findFreePorts(1);
  const child = spawn(python, ['-m', 'moto.server', '-H', '127.0.0.1', '-p', String(port)], { stdio: 'ignore' });
  const endpoint = `http://127.0.0.1:${port}`;
  for (let waited = 0; ; waited += 100) {
    if (child.exitCode !== null || waited > 60_000) throw new Error(`moto did not start: exit code ${child.exitCode}`);
    if (await answers(endpoint)) break;
    await delay(100);
  }
  const ask = async (service: string, path: string, init: RequestInit): Promise<string> => {
    // moto reads only the AWS service's name from this Authorization header, because it checks no signatures before resetAuth.
    const authorization = `AWS4-HMAC-SHA256 Credential=setup/20260101/us-east-1/${service}/aws4_request, SignedHeaders=host, Signature=none`;
    const answer = await fetch(`${endpoint}${path}`, { ...init, headers: { authorization } });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`moto answered ${answer.status}: ${text}`);
    return text;
  };
  const iam = (parameters: Record<string, string>) =>
    ask('iam', '/', { method: 'POST', body: new URLSearchParams({ Version: '2010-05-08', ...parameters }) });
  const checkSignatures = (isOn: boolean) => ask('s3', '/moto-api/reset-auth', { method: 'POST', body: isOn ? '0' : 'inf' });

  return {
    endpoint,
    createBucket: async (bucket) => {
      await checkSignatures(false);
      await ask('s3', `/${bucket}`, { method: 'PUT' });
      await checkSignatures(true);
    },
    createAccessKey: async () => {
      await checkSignatures(false);
      await iam({ Action: 'CreateUser', UserName: 'backups' });
      const policy = JSON.stringify({ Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action: ['s3:*'], Resource: '*' }] });
      await iam({ Action: 'PutUserPolicy', UserName: 'backups', PolicyName: 'all', PolicyDocument: policy });
      const answer = await iam({ Action: 'CreateAccessKey', UserName: 'backups' });
      await checkSignatures(true);
      const read = (tag: string): string => new RegExp(`<${tag}>(.*?)</${tag}>`).exec(answer)?.[1] ?? '';
      return { accessKeyId: read('AccessKeyId'), secretAccessKey: read('SecretAccessKey') };
    },
    withoutSignatures: async (work) => {
      await checkSignatures(false);
      await work();
      await checkSignatures(true);
    },
    stop: async () => {
      if (child.exitCode !== null) return;
      child.kill('SIGTERM');
      await once(child, 'exit');
    },
  };
}

/** Installs a Python package into the cache unless it is there, and returns the folder of its programs. */
export async function installPythonPackages(wanted: {
  readonly part: string;
  readonly version: string;
  readonly requirement: string;
  readonly libraries?: readonly string[];
  /** An older Python, such as "3.10", for the package of a distribution that has that one. It comes from conda-forge. */
  readonly python?: string;
}): Promise<string> {
  const folder = partDir(wanted);
  const programs = join(folder, 'bin');
  if (existsSync(join(folder, 'complete'))) return programs;
  rmSync(folder, { recursive: true, force: true });
  const limit = { timeoutMs: 300_000 };
  if (wanted.python === undefined) await runCommand('python3', ['-m', 'venv', folder], limit);
  else await createCondaEnvironment(folder, `python=${wanted.python}`, 'pip');
  const packages = [`${wanted.requirement}==${wanted.version}`, ...(wanted.libraries ?? [])];
  await runCommand(join(programs, 'python'), ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', ...packages], limit);
  writeFileSync(join(folder, 'complete'), '');
  return programs;
}

async function answers(endpoint: string): Promise<boolean> {
  try {
    return (await fetch(`${endpoint}/moto-api/`)).status < 500;
  } catch {
    return false;
  }
}
