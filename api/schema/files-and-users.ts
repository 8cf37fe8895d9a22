import { z } from 'zod';
import { DEFAULT_FILE } from '../defaults.ts';
import { LIMITS } from '../limits.ts';
import { decodeContent, ENCODINGS } from '../read/file-content.ts';
import { checkObjectName } from '../validation/names.ts';
import { checkAbsolutePath, checkFilePath, checkOwner, checkPermissions } from '../validation/paths.ts';
import { checkAuthorizedKey } from '../validation/ssh-keys.ts';
import { checkThat, conflictsWith, type Check } from '../validation/wrong.ts';
import { addWrong, isUnset, list, object, only, text } from './fields.ts';
import { hasStandIn } from '../secrets/stand-in.ts';

const checkContent: Check<string> = (content) =>
  content.length <= LIMITS.textLength
    ? undefined
    : {
        reason: 'Too long',
        message: `has ${content.length} characters`,
        expected: `use at most ${LIMITS.textLength}, or contentFrom with a Secret`,
      };

const checkSecretKey = checkThat(/^[-._A-Za-z0-9]{1,253}$/, {
  message: 'is not the key of a Secret',
  expected: 'use letters, digits, "-", "_" and "."',
});

/** Schema of a reference to a value in a Secret of the manifest. checkProvidedReferences checks that the Secret exists. */
const secretSource = object({
  secret: object({ name: text(checkObjectName), key: text(checkSecretKey) }),
});

export const file = object({
  path: text(checkFilePath).describe('Must not be a path that kubeadm or Slipway writes.'),
  owner: text(checkOwner).optional().meta({ default: DEFAULT_FILE.owner }),
  permissions: text(checkPermissions).optional().meta({ default: DEFAULT_FILE.permissions }),
  encoding: z.enum(ENCODINGS).optional().describe('Encoding of the content, which may be binary.'),
  append: z.boolean().optional().meta({ default: false }),
  content: text(checkContent).optional().describe('Stored encrypted.'),
  contentFrom: secretSource.optional().describe('Takes the content from a Secret of the manifest.'),
  contentFormat: only(['', 'Raw'], {
    message: 'Slipway does not expand templates in file contents',
    expected: 'leave it out, and write the final content',
  }),
}).superRefine(({ encoding = '', content, contentFrom }, context) => {
  if (content === undefined || content === '') return;
  if (contentFrom !== undefined) addWrong(context, ['contentFrom'], conflictsWith('content'));
  if (decodeContent(new TextEncoder().encode(content), encoding) !== undefined) return;
  addWrong(context, ['content'], {
    message: `is not encoded as ${encoding}`,
    expected: 'encode it again, or write plain text and leave encoding out',
  });
});

const checkUserName = checkThat(/^[a-z_][a-z0-9_.-]{0,31}$/, {
  message: 'is not a portable name of a Linux user',
  expected: 'use at most 32 lower case letters, digits, "-", "_" and "."',
});

/** Fields that are refused for root: they would have no effect on an existing account, or could keep Slipway from logging in. */
const NOT_OF_ROOT = ['passwd', 'passwdFrom', 'inactive', 'shell', 'homeDir', 'groups', 'primaryGroup', 'gecos'] as const;

const checkGroups = checkThat(/^[a-z_][a-z0-9_.-]{0,31}( *, *[a-z_][a-z0-9_.-]{0,31})*$/, {
  message: 'is not a list of groups',
  expected: 'write "sudo,adm"',
});

const checkOneLine = (example: string) =>
  checkThat((value) => value.length <= 256 && !/[\r\n\0]/.test(value), {
    message: 'must be one line of at most 256 characters',
    expected: `write "${example}", for example`,
  });

const checkNoColon = checkThat(/^[^:]*$/, { message: 'must not contain ":"', expected: 'leave the colon out' });
const checkOneGroup = checkThat(/^[^,]*$/, { message: 'is not one group', expected: 'write one group, and more under groups' });

export const checkPasswordHash: Check<string> = (hash) =>
  (/^\$[0-9a-z]+\$[^\s:]+$/.test(hash) && hash.length <= 256) || hasStandIn(hash)
    ? undefined
    : { message: 'is not a hashed password', expected: 'write the output of "mkpasswd --method=sha-512"' };

/** Schema of a line of authorized_keys. Drops the line end that a YAML block adds. */
const authorizedKey = z.preprocess((line) => (typeof line === 'string' ? line.replace(/\r?\n$/, '') : line), text(checkAuthorizedKey));

export const user = object({
  name: text(checkUserName).describe('For root, Slipway only adds sshAuthorizedKeys.'),
  shell: text(checkAbsolutePath).optional(),
  groups: text(checkGroups).optional().describe('Groups of the user, such as "sudo,docker". Missing groups are created.'),
  primaryGroup: text(checkGroups, checkOneGroup).optional(),
  sudo: text(checkOneLine('ALL=(ALL) NOPASSWD:ALL')).optional().describe('A rule such as "ALL=(ALL) NOPASSWD:ALL".'),
  passwd: text(checkPasswordHash).optional().describe('A hash, never a password. Stored encrypted.'),
  passwdFrom: secretSource.optional().describe('Takes the password hash from a Secret of the manifest.'),
  lockPassword: z.boolean().optional().meta({ description: 'A locked password cannot be used to log in.', default: true }),
  sshAuthorizedKeys: list(authorizedKey, { max: 100 }).optional().describe('Public keys.'),
  gecos: text(checkOneLine('Ann Smith'), checkNoColon).optional().describe('Full name.'),
  homeDir: text(checkAbsolutePath).optional(),
  inactive: z.boolean().optional().describe('Marks the account as expired, so that it cannot log in.'),
}).superRefine((fields, context) => {
  if (!isUnset(fields.passwd) && fields.passwdFrom !== undefined) addWrong(context, ['passwdFrom'], conflictsWith('passwd'));
  if (fields.name !== 'root') return;
  for (const field of NOT_OF_ROOT.filter((name) => !isUnset(fields[name]))) {
    addWrong(context, [field], {
      reason: 'Forbidden',
      message: 'Slipway does not change the account of root, and only adds its sshAuthorizedKeys',
      expected: 'leave it out, or add a user with another name and sudo',
    });
  }
});
