import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../../../api/defined.ts';
import { cleanMark } from '../../../../domain/hosts/clean-script.ts';
import { fakePrograms } from '../../../fake-programs.ts';
import { serverOfTest } from '../../ssh/connect.ts';
import type { InProcessServer, KeyPair } from '../../ssh/in-process-server.ts';
import { temporaryDirectory } from '../../store/temporary-directory.ts';
import { factsOf } from './host-facts.ts';

export type LentHost = Pick<InProcessServer, 'hostKey' | 'clientKey'> & {
  readonly port: number;
  /** Changes what the fake host reports about itself to later checks, such as its operating system or number of CPUs. */
  readonly become: (facts: Readonly<Record<string, string>>) => Promise<void>;
  /** Makes sudo ask for a password. */
  readonly lockSudo: () => Promise<void>;
  /** Runs `clean`, and cuts its SSH connection before it has finished cleaning the host. */
  readonly cutClean: (clean: () => Promise<void>) => Promise<void>;
  /** Closes the SSH server, so that the address no longer answers. */
  readonly leave: () => Promise<void>;
  /** Returns how often the host was cleaned. */
  readonly cleaned: () => Promise<number>;
};

let made = 0;

/**
 * Creates a host with an SSH server in this process and a user with sudo. Commands for sudo get prepared answers and
 * never run, because cleaning would affect the machine that runs the test.
 */
export async function lendHost({
  hostKey,
  authorizedKey,
  forwards,
}: { readonly hostKey?: KeyPair; readonly authorizedKey?: string; readonly forwards?: string } = {}): Promise<LentHost> {
  made += 1;
  const number = made;
  const folder = await temporaryDirectory();
  const [facts, cleans, busy] = [join(folder, 'facts'), join(folder, 'cleans'), join(folder, 'busy')];
  await writeFile(cleans, '');
  const sudo = `case $(cat) in
*'${cleanMark}'*) echo done >>'${cleans}'; while [ -e '${busy}' ]; do sleep 0.1; done; echo '${cleanMark}' ;;
*) cat '${facts}'; echo "clock=$(date +%s.%N)" ;;
esac`;
  const become = (change: Readonly<Record<string, string>>): Promise<void> => writeFile(facts, factsOf(number, change));
  await become({});
  const server = await serverOfTest({
    user: 'admin',
    env: fakePrograms({ sudo }, folder),
    ...defined({ hostKey, authorizedKey, forwards }),
  });
  const cleaned = async (): Promise<number> => (await readFile(cleans, 'utf8')).split('\n').length - 1;
  const cutClean = async (clean: () => Promise<void>): Promise<void> => {
    await writeFile(busy, '');
    const before = await cleaned();
    const ended = clean();
    while ((await cleaned()) === before) await delay(20);
    server.dropConnections();
    await ended;
    await rm(busy);
  };
  const lockSudo = async (): Promise<void> => void fakePrograms({ sudo: 'echo "sudo: a password is required" >&2; exit 1' }, folder);
  const leave = (): Promise<void> => server.close();
  return { lockSudo, leave, hostKey: server.hostKey, clientKey: server.clientKey, port: server.target.port, become, cutClean, cleaned };
}
