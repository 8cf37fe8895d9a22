import type { Wrong } from './wrong.ts';

type Foreign = { readonly begins: RegExp; readonly message: string; readonly expected: string };

/**
 * Formats of encrypted files, recognised by their first line. Parsed as YAML or as a list of hosts, they would cause
 * misleading errors.
 */
const ENCRYPTED: readonly Foreign[] = [
  {
    begins: /^\$ANSIBLE_VAULT;/,
    message: 'the file is encrypted with Ansible Vault',
    expected: 'decrypt it first: ansible-vault view FILE, and pipe the output into -f -',
  },
  {
    begins: /^(-----BEGIN AGE ENCRYPTED FILE-----|age-encryption\.org\/)/,
    message: 'the file is encrypted with age',
    expected: 'decrypt it first: age -d -i KEY FILE, and pipe the output into -f -',
  },
  {
    begins: /^-----BEGIN PGP MESSAGE-----/,
    message: 'the file is encrypted with OpenPGP',
    expected: 'decrypt it first: gpg -d FILE, and pipe the output into -f -',
  },
];

/** Returns which program must decrypt a text first; undefined if the text is not encrypted as a whole. */
export const findEncryption = (text: string): Wrong | undefined => {
  const found = ENCRYPTED.find(({ begins }) => begins.test(text.slice(0, 100).trimStart()));
  return found === undefined ? undefined : { reason: 'Syntax error', message: found.message, expected: found.expected };
};

/** Matches an action of a Go template outside quotes, as in Helm charts. */
const ACTION = /^[^"'#]*\{\{-?\s*(\.|\$|if |range |with |include |template |define |end\b|else\b|\/\*|toYaml |default |tpl )/;

/** Returns the problem for a line of a Helm template, which is not valid YAML. */
export const findTemplateAction = (line: string): Wrong | undefined =>
  ACTION.test(line)
    ? {
        reason: 'Syntax error',
        message: 'this line is an unrendered Helm template',
        expected: 'render the chart first: helm template CHART | slipway plan -f -',
      }
    : undefined;

type Packed = { readonly signature: readonly number[]; readonly wrong: Wrong };

const PACKED: readonly Packed[] = [
  { signature: [0x1f, 0x8b], wrong: { message: 'the file is compressed with gzip', expected: 'unpack it first: gunzip -c FILE' } },
  {
    signature: [0x50, 0x4b, 0x03, 0x04],
    wrong: { message: 'the file is a ZIP archive or an Excel workbook', expected: 'unpack it; save a workbook as CSV' },
  },
];

/** Returns the problem for a compressed or other binary file; undefined if the bytes may be text. */
export const findPacking = (bytes: Uint8Array): Wrong | undefined =>
  PACKED.find(({ signature }) => signature.every((byte, index) => bytes[index] === byte))?.wrong;
