import { DEFAULT_HOST } from '../../../api/defaults.ts';
import { defined } from '../../../api/defined.ts';
import { looksSecret, showValue } from '../../../api/validation/hidden.ts';
import {
  checkFingerprint,
  checkHostAddress,
  checkHostKey,
  checkLogin,
  checkNodeAddress,
  checkNodeNetwork,
  readHostKey,
} from '../../../api/validation/hosts.ts';
import { checkFailureDomain, isLabelValue, isQualifiedName } from '../../../api/validation/labels.ts';
import { findLookalike } from '../../../api/validation/lookalikes.ts';
import { checkObjectName } from '../../../api/validation/names.ts';
import type { Check, Wrong } from '../../../api/validation/wrong.ts';
import { isNetwork } from '../node-address.ts';
import type { HostField, ListedHost, ListedJumpHost, ListProblem, Written, WrittenHost } from './listed-host.ts';

/** Display names of host fields for error messages. Fields without an entry are shown by their name in the code. */
const fieldNames: Readonly<Partial<Record<HostField, string>>> = {
  nodeAddress: 'node address',
  failureDomain: 'failure domain',
  keyFile: 'key file',
  hostKey: 'host key',
  jumpHost: 'jump host',
  jumpKeyFile: 'jump key file',
  jumpHostKey: 'jump host key',
};

type Read<Host> = { readonly host: Host; readonly problems: readonly ListProblem[] };

/** Checks and converts the fields of a host, which needs an address. */
export function readHost(written: WrittenHost, line: number): Read<ListedHost> {
  const { host, problems } = readHostFields(written, line);
  const missing = { line, message: 'a host without an address', expected: 'say where SSH reaches it: an IP address or a DNS name' };
  return { host: { address: '', ...host }, problems: host.address === undefined && problems.length === 0 ? [missing] : problems };
}

/** Checks and converts those fields of a host that are written. Empty texts count as missing. */
export function readHostFields(written: WrittenHost, line: number): Read<Partial<ListedHost>> {
  const problems: ListProblem[] = [];
  const read = <T>(field: HostField, parse: (text: string) => T | { readonly wrong: Wrong }): T | undefined => {
    const { text, line: at }: Written = written[field] ?? { text: '', line };
    if (text.trim() === '') return undefined;
    const value = parse(text.trim());
    if (!isWrong(value)) return value;
    problems.push({ line: at, ...explain(field, text.trim(), value.wrong) });
    return undefined;
  };
  const address = read('address', (text) => checked(checkHostAddress)(text.toLowerCase().replace(/^\[(.*)\]$/, '$1')));
  const host = defined({
    address,
    nodeAddress: read('nodeAddress', readNodeAddress),
    port: read('port', readPort),
    user: read('user', checked(checkLogin)),
    name: read('name', (text) => checked(checkObjectName)(toObjectName(text))),
    pool: read('pool', (text) => checked(checkObjectName)(toObjectName(text))),
    failureDomain: read('failureDomain', checked(checkFailureDomain)),
    labels: read('labels', readLabels),
    keyFile: read('keyFile', checked(checkKeyFile)),
    hostKey: read('hostKey', readHostKeyText),
    jumpHost: read('jumpHost', readJumpHost),
    jumpKeyFile: read('jumpKeyFile', checked(checkKeyFile)),
    jumpHostKey: read('jumpHostKey', readHostKeyText),
  });
  return { host, problems };
}

function explain(field: HostField, text: string, { message, expected }: Wrong): Omit<ListProblem, 'line'> {
  const lookalike = findLookalike(text);
  return {
    message: `${fieldNames[field] ?? field} ${showValue([], text) ?? ''} ${message}${lookalike === undefined ? '' : `, and holds ${lookalike.name}`}`,
    expected: lookalike?.expected ?? expected,
  };
}

function isWrong(value: unknown): value is { readonly wrong: Wrong } {
  return typeof value === 'object' && value !== null && 'wrong' in value && typeof value.wrong === 'object';
}

function checked(check: Check<string>): (text: string) => string | { readonly wrong: Wrong } {
  return (text) => {
    const wrong = check(text);
    return wrong === undefined ? text : { wrong };
  };
}

/** Converts a name to a valid name of a Kubernetes object: "Web_01" becomes "web-01". */
function toObjectName(text: string): string {
  return text.toLowerCase().replaceAll(/[_ ]+/g, '-');
}

function readNodeAddress(text: string): string | { readonly wrong: Wrong } {
  return text.toLowerCase() === 'none' ? 'none' : checked(isNetwork(text) ? checkNodeNetwork : checkNodeAddress)(text);
}

function readPort(text: string): number | { readonly wrong: Wrong } {
  // Accepts a port such as "22.0" or "22,0", because spreadsheets export whole numbers that way.
  const port = /^\d{1,5}([.,]0+)?$/.test(text) ? Number.parseInt(text, 10) : 0;
  return port > 0 && port < 65_536
    ? port
    : { wrong: { message: 'is not a port', expected: 'use a number from 1 to 65535; the default for SSH is 22' } };
}

/** Reads a jump host as ssh's ProxyJump takes it: "[ssh://][user@]host[:port]", or "none". */
function readJumpHost(text: string): ListedJumpHost | 'none' | { readonly wrong: Wrong } {
  if (text.toLowerCase() === 'none') return 'none';
  if (text.includes(',')) {
    return {
      wrong: { message: 'is a chain, but Slipway goes through only one jump host', expected: 'run the worker where one is enough' },
    };
  }
  const [, user, bracketed, plain, written] = /^(?:ssh:\/\/)?(?:(.+)@)?(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? [];
  const address = (bracketed ?? plain ?? '').toLowerCase();
  const port = written === undefined ? DEFAULT_HOST.port : readPort(written);
  return isWrong(port) || checkHostAddress(address) !== undefined || (user !== undefined && checkLogin(user) !== undefined)
    ? { wrong: { message: 'is not [USER@]HOST[:PORT]', expected: 'write "ann@192.0.2.1", "gate.example.com:2222" or "none"' } }
    : { address, port, ...defined({ user }) };
}

const checkKeyFile: Check<string> = (text) =>
  looksSecret(text)
    ? { message: 'is a private key, not a path', expected: 'give the path of the key file: a host list must not contain secrets' }
    : undefined;

const hostKeyAdvice = 'run on the host: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub, and take what it prints';

/**
 * Reads a fingerprint or public host key from the texts that users copy: the output of `ssh-keygen -l`, a line of
 * known_hosts, or the key file.
 */
function readHostKeyText(text: string): string | { readonly wrong: Wrong } {
  const [, other] = /\((RSA|ECDSA|DSA)\)\s*$/.exec(text) ?? [];
  if (other !== undefined) {
    return { wrong: { message: `is of type ${other}: Slipway supports only Ed25519 host keys`, expected: hostKeyAdvice } };
  }
  if (/(^|\s)(ssh|ecdsa)-\S+\s+AAAA/.test(text)) {
    const wrong = checkHostKey(text);
    return wrong === undefined ? readHostKey(text) : { wrong };
  }
  const fingerprint = /(?<=^|\s)SHA256:\S+/.exec(text)?.[0] ?? text;
  return checkFingerprint(fingerprint) === undefined
    ? fingerprint.replace(/=$/, '')
    : { wrong: { message: 'is neither a fingerprint nor a public host key', expected: hostKeyAdvice } };
}

const labelsAdvice = "write them as rack=a;disk=ssd, by Kubernetes' rules for labels";

/**
 * Parses labels such as "rack=a;disk=ssd". Also accepts commas and spaces as separators, because labels cannot contain
 * them.
 */
function readLabels(text: string): Readonly<Record<string, string>> | { readonly wrong: Wrong } {
  const labels = new Map<string, string>();
  for (const part of text.split(/[;,\s]+/).filter((each) => each !== '')) {
    const at = part.indexOf('=');
    const [key, value] = [part.slice(0, at), part.slice(at + 1)];
    if (at < 1 || !isQualifiedName(key) || !isLabelValue(value)) {
      return { wrong: { message: `has ${showValue([], part)}, which is not a label`, expected: labelsAdvice } };
    }
    if (labels.has(key)) return { wrong: { message: `has ${key} twice`, expected: 'keep one of them' } };
    labels.set(key, value);
  }
  return Object.fromEntries(labels);
}
