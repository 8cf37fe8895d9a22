import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection, WorkflowClient } from '@temporalio/client';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { readersWorkflowId, readQuery, readWorkflowId } from '../../../workflows/contracts/reads.ts';
import { createInstallation, type Installation } from '../../e2e/harness/installation.ts';
import { until } from '../../e2e/harness/until.ts';
import { startAuthorizingTemporal } from './authorizer.ts';
import { newestTemporal } from './programs.ts';

/**
 * Tries the roles read and write against Temporal's own authorizer, with a simulated cluster, in the oldest version that docs/temporal.md
 * names for roles and in the newest.
 */
describe.each(['1.30.10', newestTemporal])('Temporal %s', (version) => {
  let installation: Installation;
  let temporal: Awaited<ReturnType<typeof startAuthorizingTemporal>>;
  let names: Readonly<Record<string, string>>;
  const as = (role: string, seconds?: number) => ({ env: { TEMPORAL_API_KEY: temporal.issueToken('anna', `slipway:${role}`, seconds) } });
  const wordsOf = (command: string): string[] => command.split(' ').map((word) => names[word] ?? word);
  const snapshot = () =>
    Promise.all(
      ['get operations -o name', 'get machines -o name', 'backup list in-memory -o name'].map((command) =>
        installation.succeed(wordsOf(command), as('write')),
      ),
    );

  beforeAll(async () => {
    installation = await createInstallation('roles');
    temporal = await startAuthorizingTemporal(installation.home.root, version);
    await temporal.createNamespace();
    Object.assign(installation.env, temporal.env);
    // The Temporal role "write" may not register search attributes, so `slipway up` prints the commands for an administrator.
    const refused = await installation.run(['up'], as('write'));
    const commands = refused.stderr.match(/temporal operator search-attribute create .*/g) ?? [];
    if (commands.length === 0) throw new Error(`no command was suggested: ${refused.stderr}`);
    for (const command of commands) await temporal.asAdministrator(command);
    // Only the first start of a worker needs the role admin.
    await installation.succeed(['up'], as('admin'));
    await installation.succeed(['down'], as('admin'));
    await installation.succeed(['up', '--simulator-speed', '100'], as('write'));
    await installation.succeed(['apply', '-f', 'examples/in-memory.yaml', '--yes'], as('write'));
    await installation.succeed(['backup', 'create', 'in-memory'], as('write'));
    const first = async (...args: readonly string[]) =>
      /([^/\s]+)\n/.exec(await installation.succeed([...args, '-o', 'name'], as('write')))?.[1] ?? '';
    names = {
      MACHINE: await first('get', 'machines'),
      BACKUP: await first('backup', 'list', 'in-memory'),
      KEYS: join(installation.home.root, 'keys.json'),
      FILE: join(installation.home.root, 'file'),
    };
  });
  afterAll(async () => {
    await installation.remove();
    await temporal.stop();
  });

  test.each([
    ['status', 'worker'],
    ['get clusters', 'in-memory'],
    ['get machines', 'Running'],
    ['get operations', 'in-memory-create-1'],
    ['describe cluster in-memory', /^(?![^]*Unknown)[^]*in-memory/],
    ['describe machine MACHINE', /^(?![^]*Unknown)[^]*in-memory/],
    ['watch cluster in-memory --timeout 60s', 'in-memory'],
    ['history cluster in-memory', 'in-memory-create-1'],
    ['rollout status md/in-memory-md-0', 'in-memory-md-0'],
    ['rollout history md/in-memory-md-0', 'REVISION'],
    ['autoscaler history in-memory', 'OUTCOME'],
    ['backup list in-memory', 'manual'],
    ['backup describe in-memory BACKUP', 'in-memory'],
    ['backup schedule in-memory', 'has no backup schedule'],
    ['backup key list', 'never'],
    ['host list', 'host'],
  ])('a user with the read-only role may run: slipway %s', async (command, shown) => {
    const { code, stdout, stderr } = await installation.run(wordsOf(command), as('read'));
    expect({ code, output: stdout + stderr }).toEqual({ code: 0, output: expect.stringMatching(shown) });
  });

  test("a read-only user's request for logs reaches the machine, which is simulated and has no logs", async () => {
    expect((await installation.run(wordsOf('logs MACHINE'), as('read'))).stderr).toContain('is simulated');
  });

  test('a support bundle has as many files for a read-only user as for a user who may write', async () => {
    const [read, write] = await Promise.all(
      ['read', 'write'].map((role) => installation.run(['support-bundle', 'in-memory', '-f', `${names['FILE']}-${role}`], as(role))),
    );
    expect(read?.code).toBe(write?.code);
    expect(/\d+ files/.exec(read?.stderr ?? '')?.[0]).toBe(/\d+ files/.exec(write?.stderr ?? '')?.[0] ?? 'a count');
  });

  test('a read-only user is told which action the role forbids, and nothing changes', async () => {
    const before = await snapshot();
    for (const command of [
      'apply -f examples/in-memory.yaml --yes',
      'scale md/in-memory-md-0 --replicas 1 --yes',
      'pause cluster in-memory',
      'delete cluster in-memory --yes',
      'get kubeconfig in-memory',
      'backup open in-memory',
      'backup export in-memory',
      'backup create in-memory',
      'backup delete in-memory BACKUP --yes',
      'backup schedule in-memory --trigger',
      'backup key export -f KEYS',
      'host cordon a',
    ]) {
      const { code, stdout, stderr } = await installation.run(wordsOf(command), as('read'));
      expect({ command, code, stdout, stderr }).toEqual({
        command,
        code: 23,
        stdout: '',
        stderr: expect.stringContaining('anna may only read'),
      });
    }
    expect(await snapshot()).toEqual(before);
  });

  test('neither an expired token nor a token for another Temporal namespace gives read access', async () => {
    for (const TEMPORAL_API_KEY of [as('read', -60).env.TEMPORAL_API_KEY, temporal.issueToken('anna', 'other:read')]) {
      const refused = await installation.run(['history', 'cluster', 'in-memory'], { env: { TEMPORAL_API_KEY } });
      expect(refused).toMatchObject({ code: 23, stdout: '', stderr: expect.stringContaining('Temporal refuses') });
    }
  });

  function connect(role: string): WorkflowClient {
    const tls = { serverNameOverride: 'temporal', serverRootCACertificate: readFileSync(temporal.env.TEMPORAL_TLS_SERVER_CA_CERT_PATH) };
    const connection = Connection.lazy({ address: temporal.env.TEMPORAL_ADDRESS, tls, apiKey: as(role).env.TEMPORAL_API_KEY });
    onTestFinished(() => connection.close());
    return new WorkflowClient({ connection, namespace: 'slipway' });
  }

  test('for a read-only user, the Temporal worker refuses requests that change something, and ignores addresses supplied in a request', async () => {
    const client = connect('read');
    const ask = async (type: string, input: unknown): Promise<unknown> => {
      const read = { nonce: type, type, input, actor: 'anna' };
      await client.getHandle(readersWorkflowId).query(readQuery, read);
      return client.getHandle(readWorkflowId(read)).result();
    };
    await expect(ask('rotateBackupKey', {})).rejects.toMatchObject({ cause: { type: 'NotAllowed' } });
    const observed = await ask('observeCluster', { cluster: { identity: { name: 'in-memory' }, allocation: {} } });
    expect(JSON.stringify(observed)).toContain(names['MACHINE']);
  });

  test("a request that concerns no single cluster, such as rotating the backup key, records its actor and reason in the workflow's memo", async () => {
    await installation.succeed(['backup', 'key', 'rotate', '--yes', '--reason', 'a leak'], as('write'));
    const { workflowService } = connect('read');
    const query = 'WorkflowType="rotateBackupKey"';
    const id = await until(
      'the request',
      async () =>
        (await workflowService.listWorkflowExecutions({ namespace: 'slipway', query })).executions[0]?.execution?.workflowId ?? undefined,
    );
    expect((await connect('read').getHandle(id).describe()).memo).toEqual({ actor: expect.stringContaining('@'), reason: 'a leak' });
  });
});
