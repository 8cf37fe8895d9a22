import { once } from 'node:events';
import type { Command } from 'commander';
import { SetupError, UsageError } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { runningRecord } from '../../client/local/process-record.ts';
import { loadPayloadKeys } from '../../client/temporal/payload-keys.ts';
import { parsePort } from '../local/ports.ts';
import { writeStory, writeWarning } from '../terminal.ts';
import { secretCodecPath } from '../codec/codec-address.ts';
import { findIssuedToken } from '../local/credentials.ts';

export function register(command: Command): void {
  command
    .description(
      "Lets Temporal's Web UI and CLI show compressed and encrypted payloads, with the keys of SLIPWAY_PAYLOAD_KEYS_FILE.\n" +
        'Listens on 127.0.0.1 until Ctrl-C. Run it where your browser runs. For a closed installation its address holds a secret.',
    )
    .option('--port <port>', 'port on 127.0.0.1 to listen on', '8234')
    .option('--origin <url...>', 'address of the Web UI (default: the one that slipway up started)')
    .action(async (flags: { readonly port: string; readonly origin?: readonly string[] }) => {
      const port = parsePort(flags.port, '--port');
      const origins = (flags.origin ?? localOrigins()).map(originOf);
      const keys = loadPayloadKeys();
      const token = findIssuedToken(localHome());
      const secretPath = token === undefined ? '' : secretCodecPath(token);
      const server = (await import('../codec/codec-server.ts')).createCodecServer({ keys, origins, secretPath }).listen(port, '127.0.0.1');
      await once(server, 'listening').catch((cause: unknown) => {
        throw new SetupError({
          what: `the codec server cannot listen: ${String(cause)}`,
          next: ['choose another port with --port'],
          cause,
        });
      });
      const known = keys === undefined ? 'no keys' : `the keys ${[...keys.all.keys()].join(', ')}`;
      const pages = origins.length === 0 ? 'no Web UI (name one with --origin)' : origins.join(' and ');
      writeStory(`codec server at http://127.0.0.1:${port}${secretPath}, with ${known}, for ${pages}`);
      writeStory('Enter its address in the Web UI under "Codec Server". Ctrl-C stops it.');
      if (token === undefined) writeWarning('every user of this computer can use it, because the installation is not closed');
      await once(server, 'close');
    });
}

function localOrigins(): readonly string[] {
  const webUi = runningRecord(localHome(), 'temporal')?.webUi;
  return webUi === undefined ? [] : [webUi, webUi.replace('127.0.0.1', 'localhost')];
}

function originOf(address: string): string {
  if (/^https?:\/\//.test(address) && URL.canParse(address)) return new URL(address).origin;
  throw new UsageError({ what: `--origin: "${address}" does not begin with http:// or https://`, unchanged: 'nothing was started' });
}
