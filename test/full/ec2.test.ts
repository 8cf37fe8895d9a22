import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import type { ProvisionerAnswer } from '../../api/provisioner-protocol.ts';
import { partDir } from '../../config/tool-paths.mjs';
import { createCondaEnvironment } from '../conda.ts';
import { installPythonPackages, startMotoServer, type MotoServer } from '../contract/backup/moto-server.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { scratchOfFile } from '../scratch.ts';
import { askProvisioner, USER_DATA } from './ask-provisioner.ts';

/** Tests examples/provisioners/ec2.sh with the aws client against moto's EC2. Each test builds on those before it. */

const command = fileURLToPath(new URL('../../examples/provisioners/ec2.sh', import.meta.url));

const fromPyPI = (version: string, beside: { readonly python?: string; readonly libraries?: readonly string[] } = {}) => ({
  version,
  install: () => installPythonPackages({ part: 'awscli', version, requirement: 'awscli', ...beside }),
});
const fromCondaForge = (version: string) => ({
  version,
  async install(): Promise<string> {
    const folder = partDir({ part: 'awscli', version });
    if (!existsSync(join(folder, 'bin', 'aws'))) await createCondaEnvironment(folder, `awscli=${version}`);
    return join(folder, 'bin');
  },
});

/** The oldest client that the example supports (Ubuntu 22.04), and the newest of versions 1 and 2. PyYAML 5.4 no longer builds. */
const CLIENTS = [fromPyPI('1.22.34', { python: '3.10', libraries: ['PyYAML==5.3.1'] }), fromPyPI('1.46.3'), fromCondaForge('2.36.47')];

describe.for(CLIENTS)('with aws $version', ({ install }) => {
  const home = scratchOfFile();

  let moto: MotoServer;
  let env: NodeJS.ProcessEnv;
  let parameters: object;
  let program: ReturnType<typeof askProvisioner>;
  let shared: ProvisionerAnswer<'PrepareRequest'>['shared'];

  /** Runs an `aws ec2` command, and returns the strings that the JMESPath `query` selects from its output. */
  async function ec2(call: string, query: string): Promise<readonly string[]> {
    const { stdout } = await promisify(execFile)('aws', ['ec2', ...call.split(' '), '--query', query], { env });
    return z.array(z.string()).parse(JSON.parse(stdout));
  }
  const listRunning = () => ec2('describe-instances', "Reservations[].Instances[] | [?State.Name != 'terminated'].InstanceId");
  const listGroups = () => ec2('describe-security-groups', "SecurityGroups[?GroupName != 'default'].GroupId");

  beforeAll(async () => {
    // Passes moto's address as a flag, because old clients ignore AWS_ENDPOINT_URL and would call Amazon.
    const wrapper = `#!/bin/sh\nexec '${await install()}/aws' --endpoint-url "$AWS_ENDPOINT_URL" "$@"\n`;
    writeFileSync(join(home, 'aws'), wrapper, { mode: 0o755 });
    moto = await startMotoServer();
    env = {
      PATH: `${home}${delimiter}${process.env['PATH']}`,
      HOME: home,
      AWS_ENDPOINT_URL: moto.endpoint,
      AWS_ACCESS_KEY_ID: 'test',
      AWS_SECRET_ACCESS_KEY: 'test',
      AWS_DEFAULT_REGION: 'eu-west-1',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_MAX_ATTEMPTS: '1',
    };
    const [image] = await ec2('describe-images --owners amazon', 'Images[].ImageId');
    parameters = {
      image,
      instanceType: 't3.medium',
      subnets: await ec2('describe-subnets', 'Subnets[].SubnetId'),
      allowedCIDR: '192.0.2.0/24',
    };
    program = askProvisioner({ command, env, parameters });
  });
  afterAll(() => moto?.stop());

  test('the EC2 provisioner creates one security group, even if the PrepareRequest is repeated', async () => {
    ({ shared } = await program.ask('PrepareRequest'));
    expect((await program.ask('PrepareRequest')).shared).toEqual(shared);
    expect(await listGroups()).toEqual([shared?.['group']]);
  });

  test('the EC2 provisioner creates one instance for a repeated CreateRequest, in the requested zone and with the requested user data', async () => {
    const order = { order: 'first', shared, failureDomain: 'eu-west-1b' };
    const made = await program.ask('CreateRequest', order);
    expect(await program.ask('CreateRequest', order)).toEqual(made);
    expect(made.providerID).toBe(`aws:///eu-west-1b/${made.id}`);
    expect(await ec2('describe-instances', 'Reservations[].Instances[].[InstanceId, Placement.AvailabilityZone][]')).toEqual([
      made.id,
      'eu-west-1b',
    ]);
    const [userData = ''] = await ec2(`describe-instance-attribute --attribute userData --instance-id ${made.id}`, '[UserData.Value]');
    expect(Buffer.from(userData, 'base64').toString()).toBe(USER_DATA);
    expect((await program.ask('ListRequest')).machines).toMatchObject([{ order: 'first', id: made.id }]);
    expect((await program.ask('ListRequest', { pool: 'other' })).machines).toEqual([]);
  });

  test("the EC2 provisioner answers NoCapacity or QuotaExceeded if EC2 lacks capacity or quota, and fails with EC2's message on other errors", async () => {
    let code = '';
    // moto enforces no quotas, so this proxy answers RunInstances with an error and forwards the other requests to moto.
    const server = createServer((request, response) => {
      void text(request).then(async (body) => {
        if (body.includes('Action=RunInstances')) {
          return response
            .writeHead(400)
            .end(`<Response><Errors><Error><Code>${code}</Code><Message>sorry</Message></Error></Errors></Response>`);
        }
        const headers = { authorization: request.headers.authorization ?? '', 'content-type': request.headers['content-type'] ?? '' };
        return response.end(await (await fetch(moto.endpoint, { method: 'POST', headers, body })).text());
      });
    });
    const [port] = await findFreePorts(1);
    await once(server.listen(port, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const full = askProvisioner({ command, env: { ...env, AWS_ENDPOINT_URL: `http://127.0.0.1:${port}` }, parameters });
    const order = { order: 'second', shared };

    code = 'InsufficientInstanceCapacity';
    expect(await full.refusal('CreateRequest', order)).toMatchObject({ reason: 'NoCapacity', message: expect.stringContaining('sorry') });
    code = 'VcpuLimitExceeded';
    expect(await full.refusal('CreateRequest', order)).toMatchObject({ reason: 'QuotaExceeded' });
    code = 'RequestLimitExceeded';
    await expect(full.ask('CreateRequest', order)).rejects.toThrow('RequestLimitExceeded');
  });

  test('the EC2 provisioner leaves no instance and no security group after the DeleteRequests and the CleanUpRequest', async () => {
    await program.ask('DeleteRequest', { order: 'second' });
    expect(await listRunning()).toHaveLength(1);
    await program.ask('DeleteRequest', { order: 'first' });
    expect((await program.ask('ListRequest')).machines).toEqual([]);
    await program.ask('CleanUpRequest');
    expect([await listRunning(), await listGroups()]).toEqual([[], []]);
  });
});
