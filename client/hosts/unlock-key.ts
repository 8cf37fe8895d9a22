import { createPrivateKey, type KeyObject } from 'node:crypto';
import { encodeOpenSshKey } from '../../api/secrets/openssh-key.ts';
import { readKeyFormat, type KeyFormat } from '../../api/validation/ssh-private-keys.ts';
import { UsageError } from '../errors.ts';
import { runProgram } from '../../config/run-program.mjs';

const ATTEMPTS = 3;
const unchanged = 'the inventory is unchanged';

/** Asks the user for a passphrase. Returns undefined if the user cancels. */
export type AskPassphrase = (prompt: string) => Promise<string | undefined>;

/** A normalized key file. `origin` names it in prompts and messages. */
type KeyFile = { readonly text: string; readonly format: KeyFormat; readonly origin: string };

/** Decrypted keys by the text of their files, so that the CLI asks once for a key that many hosts share. */
const unlocked = new Map<string, string>();
let queue: Promise<unknown> = Promise.resolve();

/**
 * Returns a private SSH key in a form that the worker can log in with: without a passphrase, and not in PKCS#8. Decrypts in memory.
 * Concurrent calls run one after the other, because the user answers one prompt at a time, and fail together.
 * @throws UsageError
 */
export async function unlockKey(text: string, origin: string, ask: AskPassphrase | undefined): Promise<string> {
  const format = readKeyFormat(text);
  if (format === undefined || (!format.hasPassphrase && format.name !== 'PKCS#8')) return text;
  const unlocking = queue.then(async () => {
    const key = unlocked.get(text) ?? encodeKey(await openKey({ text, format, origin }, ask), origin);
    unlocked.set(text, key);
    return key;
  });
  queue = unlocking;
  try {
    return await unlocking;
  } finally {
    if (queue === unlocking) queue = Promise.resolve();
  }
}

async function openKey(file: KeyFile, ask: AskPassphrase | undefined): Promise<KeyObject> {
  const { origin, format } = file;
  for (let attempt = 1; attempt <= (ask === undefined ? 1 : ATTEMPTS); attempt += 1) {
    const prompt = `${attempt === 1 ? '' : 'That was wrong. '}Passphrase for ${origin}:`;
    const key = await decryptKey(file, format.hasPassphrase ? await askPassphrase(prompt, origin, ask) : '');
    if (key !== undefined) return key;
    if (!format.hasPassphrase) throw unusable(origin);
  }
  throw new UsageError({
    what: `the passphrase for ${origin} is wrong`,
    unchanged,
    next: ['check it with "ssh-keygen -y -f FILE", then run the command again'],
  });
}

/** Asks the user. Without `ask`, runs the program in SSH_ASKPASS, as ssh does. */
async function askPassphrase(prompt: string, origin: string, ask: AskPassphrase | undefined): Promise<string> {
  const missing = (why: string): UsageError =>
    new UsageError({
      what: `${origin} has a passphrase, and ${why}`,
      unchanged,
      next: ['run the command in a terminal and enter it, or set SSH_ASKPASS to a program that prints it'],
    });
  if (ask !== undefined) {
    const answer = await ask(prompt);
    if (answer === undefined) throw missing('the prompt was cancelled');
    return answer;
  }
  const program = process.env['SSH_ASKPASS'];
  if (!program) throw missing('there is no terminal to ask for it');
  const { stdout, problem } = await runProgram(program, [prompt]);
  if (problem !== undefined) throw missing(`the program in SSH_ASKPASS ${problem}`);
  return stdout.toString().replace(/[\r\n].*/s, '');
}

/** Returns undefined if the passphrase is wrong. */
async function decryptKey({ text, format, origin }: KeyFile, passphrase: string): Promise<KeyObject | undefined> {
  if (format.name === 'OpenSSH') {
    const { default: ssh2 } = await import('ssh2');
    const parsed = passphrase ? ssh2.utils.parseKey(text, passphrase) : undefined;
    if (!(parsed instanceof Error)) return parsed && createPrivateKey(parsed.getPrivatePEM());
    if (/bad passphrase|unable to authenticate/.test(parsed.message)) return undefined;
    throw unusable(origin);
  }
  try {
    // OpenSSL needs the empty line after the headers, which normalizePrivateKey removes.
    return createPrivateKey({ key: text.replace(/^DEK-Info: .*\n/m, '$&\n'), passphrase });
  } catch {
    // These formats have no checksum, so OpenSSL reports a wrong passphrase with varying errors.
    return undefined;
  }
}

function encodeKey(key: KeyObject, origin: string): string {
  if (key.asymmetricKeyType === 'ed25519') return encodeOpenSshKey(key.export({ format: 'jwk' }), '').privateKey;
  if (key.asymmetricKeyType === 'rsa') return key.export({ format: 'pem', type: 'pkcs1' });
  const isEcdsa = ['prime256v1', 'secp384r1', 'secp521r1'].includes(key.asymmetricKeyDetails?.namedCurve ?? '');
  if (isEcdsa) return key.export({ format: 'pem', type: 'sec1' });
  throw unusable(origin);
}

function unusable(origin: string): UsageError {
  return new UsageError({
    what: `${origin} is damaged, or has a type or cipher that Slipway cannot read`,
    unchanged,
    next: ['use an ed25519, RSA or ECDSA key that needs no hardware token; "ssh-keygen -p -f FILE" gives it the usual cipher'],
  });
}
