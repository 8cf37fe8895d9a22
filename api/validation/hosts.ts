import ipaddr from 'ipaddr.js';
import { isDnsSubdomain } from './names.ts';
import { checkCidr } from './networks.ts';
import { checkPublicKey } from './ssh-keys.ts';
import { checkThat, type Check, type Wrong } from './wrong.ts';

/** Validation of host addresses, SSH users, SSH host keys and API endpoints. */

/** Checks the address of a host: IPv4, IPv6 or a DNS name in any letter case. */
export const checkHostAddress: Check<string> = (address) => {
  if (ipaddr.IPv4.isValidFourPartDecimal(address) || (ipaddr.IPv6.isValid(address) && !address.includes('%'))) return undefined;
  // A text of digits and dots, such as 10.0.0.256, is refused although it is a valid DNS name, because it is a mistyped IP address.
  if (isDnsSubdomain(address.toLowerCase()) && !/^[\d.]+$/.test(address)) return undefined;
  const part = address.includes('@') ? 'user' : /^[^:]+:\d+$|\]:\d+$/.test(address) ? 'port' : undefined;
  if (part !== undefined) return { message: `must not have the ${part} in it`, expected: `write it into ${part}` };
  return { message: 'is neither an IP address nor a host name', expected: 'write "192.0.2.11" or "node-1.example.com"' };
};

export const checkNodeAddress = checkThat((address) => ipaddr.IPv4.isValidFourPartDecimal(address), {
  message: 'is not an IPv4 address',
  expected: 'write an address that the host has, such as "10.0.0.11"',
});

export const checkNodeNetwork = checkCidr('10.0.0.0/24');

/** IP address ranges that are refused as an API endpoint, because they do not lead to a single remote machine. */
const OWN_RANGES = new Set(['unspecified', 'loopback', 'broadcast', 'multicast']);

/** Checks the host of an endpoint by kubeadm's rules, in any letter case. */
export const checkEndpointHost: Check<string> = (host) => {
  const isAddress = ipaddr.IPv4.isValidFourPartDecimal(host);
  if (isAddress ? OWN_RANGES.has(ipaddr.IPv4.parse(host).range()) : host.toLowerCase() === 'localhost') {
    return {
      message: 'is a local address, at which each machine would reach only itself',
      expected: 'write an address by which all machines reach the API servers',
    };
  }
  if (isAddress || (isDnsSubdomain(host.toLowerCase()) && !/^[\d.]+$/.test(host))) return undefined;
  return {
    message: 'is neither an IPv4 address nor a DNS name',
    expected: 'write "192.0.2.10" or "api.example.com", and put the port into the field port',
  };
};

/** Checks the virtual IP address that VRRP moves between the hosts of a load balancer. "" means that the manifest sets none. */
export const checkSharedAddress: Check<string> = (host) => {
  if (ipaddr.IPv4.isValidFourPartDecimal(host)) return undefined;
  const expected = "write an unused IPv4 address of the hosts' network";
  return host === ''
    ? { reason: 'Required value', message: 'is missing: the hosts of a loadBalancer share an address', expected }
    : { message: 'must be an IPv4 address: it moves between the hosts of the loadBalancer', expected };
};

/** Checks the name of a login user. Names from a company directory can contain capitals and dots. */
export const checkLogin = checkThat(/^[A-Za-z_][\w.@-]{0,63}$/, {
  message: 'is not the name of a user',
  expected: 'write a name such as "root" or "ubuntu"',
});

const KEY_EXPECTED = 'write the line of its /etc/ssh/ssh_host_ed25519_key.pub: "ssh-ed25519 AAAA…"';

/**
 * Returns the key type and key ("ssh-ed25519 AAAA…") from a line with a host key. Drops the comment, and the address that known_hosts and
 * ssh-keyscan put first.
 */
export const readHostKey = (line: string): string => /ssh-ed25519\s+\S+/.exec(line)?.[0].replace(/\s+/, ' ') ?? line;

export const checkHostKey: Check<string> = (line) => {
  const wrong: Wrong | undefined = checkPublicKey(readHostKey(line));
  if (wrong !== undefined) return { ...wrong, expected: KEY_EXPECTED };
  return readHostKey(line).startsWith('ssh-ed25519 ')
    ? undefined
    : {
        reason: 'Unsupported value',
        message: 'is not an Ed25519 key, the only type of host key that Slipway uses',
        expected: KEY_EXPECTED,
      };
};

/** Matches an SSH key's SHA256 fingerprint: 32 bytes in base64, whose last character encodes only four bits. */
const FINGERPRINT = /^SHA256:[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=?$/;

export const checkFingerprint = checkThat(FINGERPRINT, {
  message: 'is not a SHA-256 fingerprint',
  expected: 'write "SHA256:…", as "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub" prints it on the host',
});
