import { createReadStream, existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { decodeManifest } from '../../api/read/decode-manifest.ts';
import { checkPrivateKey, normalizePrivateKey } from '../../api/validation/ssh-private-keys.ts';
import { messageOf, UsageError } from '../../client/errors.ts';
import { unlockKey } from '../../client/hosts/unlock-key.ts';
import { shellWord } from '../../client/shell-word.ts';
import { passphrasePrompt } from './passphrase-prompt.ts';

export type PrivateKey =
  | { readonly key: string; /** Warning about file permissions, as ssh prints it. */ readonly warning?: string }
  | { readonly problem: string; readonly next: string };

const noCertificates = "Slipway's worker uses no SSH certificates";
const withOwnSsh = 'leave out --key-file (for host import, give --own-login): your ssh then installs a login for Slipway';

/**
 * Reads the private key for logging in to a host, and asks for its passphrase if it has one. Messages never quote the key.
 * @throws UsageError if the key cannot be decrypted
 */
export async function readPrivateKey(written: string): Promise<PrivateKey> {
  if (/PRIVATE KEY-----|^LS0tLS1CRUdJT/.test(written)) {
    return { problem: 'the key file is a key, not a path', next: 'write the key into a file, and name that file' };
  }
  const path = written.replace(/^~(?=\/)/, homedir());
  try {
    const { mode, uid } = await stat(path);
    const decoded = await decodeManifest(createReadStream(path), path);
    const file = normalizePrivateKey('text' in decoded ? decoded.text : '');
    if (/^\S+-cert-v01@openssh\.com /.test(file)) return { problem: `${path} is a certificate, and ${noCertificates}`, next: withOwnSsh };
    const wrong = checkPrivateKey(file);
    if (wrong !== undefined) return { problem: `${path} ${wrong.message}`, next: wrong.expected };
    const key = await unlockKey(file, path, passphrasePrompt());
    if (existsSync(`${path}-cert.pub`)) {
      return { key, warning: `${noCertificates}. If the host accepts ${path} only with its certificate, ${withOwnSsh}` };
    }
    if (uid !== process.getuid?.() || (mode & 0o077) === 0) return { key };
    return {
      key,
      warning: `Permissions 0${(mode & 0o777).toString(8)} for '${path}' are too open. It is required that your private key files are NOT accessible by others: chmod 600 ${shellWord(path)}`,
    };
  } catch (error) {
    if (error instanceof UsageError) throw error;
    return {
      problem: `${path} cannot be read: ${messageOf(error)}`,
      next: 'name the file of the private key, such as ~/.ssh/id_ed25519',
    };
  }
}
