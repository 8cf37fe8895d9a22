import { quote } from '../kubeadm/quote.ts';
import { hostFolder } from './machine-scripts.ts';
import { useProxy } from './system/proxy.ts';

/** Scripts that bring files to a host, from upstream's sites, from another host or from the worker (ADR 58). A host keeps them by digest. */

/** `digest` is the file's SHA-256 in hexadecimal. `url` is missing if only the worker has the file. */
export type SharedFile = { readonly digest: string; readonly bytes?: number; readonly url?: string; readonly tokenUrl?: string };
export type Share = { readonly address: string; readonly port: number };

export const filesFolder = `${hostFolder}/files`;
export const keptPath = ({ digest }: SharedFile): string => `${filesFolder}/${digest}`;
/** File that says who has delivered a kept file. */
export const senderPath = (file: SharedFile): string => `${keptPath(file)}.from`;
const digestsOf = (files: readonly SharedFile[]): string => files.map(({ digest }) => digest).join(' ');

/** Limit for a file whose size upstream does not publish. */
const mostBytes = 1_000_000_000;
/** Downloads from one site or host at the same time. */
const lanes = 3;

/** OpenSSL uses the processor's instructions for SHA-256, which older coreutils do not. */
const begin = `install -d -m 0700 ${hostFolder} ${filesFolder}
has_digest() { [ "$(if command -v openssl >/dev/null; then openssl sha256 -r; else sha256sum; fi <"$1" | cut -c 1-64)" = "$2" ]; }`;

/** `keep DIGEST BYTES SENDER` stores its input. It trusts no sender: it reads no more than BYTES, and compares the digest of what is on the disk. */
const defineKeep = `keep() {
  part=${filesFolder}/part-$$-$1
  if head -c "$2" >"$part" && has_digest "$part" "$1" && echo "$3" >"${filesFolder}/$1.from"; then mv "$part" "${filesFolder}/$1"
  else [ ! -s "$part" ] || echo "$3 has sent other bytes than those of sha256:$1" >&2; rm -f "$part"; return 1; fi
}`;
const keep = ({ digest, bytes = mostBytes }: SharedFile, sender: string): string => `keep ${digest} ${bytes} ${quote(sender)}`;

/** Prints the digests of those files that the host has. */
export const listKeptScript = (files: readonly SharedFile[]): string =>
  `for digest in ${digestsOf(files)}; do [ ! -e "${filesFolder}/$digest" ] || echo "$digest"; done`;

/** Deletes those of `files` whose digest is wrong, as after a power cut, and prints the others' digests. `isAll` also deletes all unlisted files. */
export function checkKeptScript(files: readonly SharedFile[], isAll: boolean): string {
  return `${begin}
wanted=' ${digestsOf(files)} '
for file in ${filesFolder}/*; do
  name=\${file##*/}
  case $wanted in
    *" $name "*) has_digest "$file" "$name" || rm -f "$file" ;;
    *" \${name%.from} "*) ;;
    *) ${isAll ? 'rm -rf "$file"' : ''} ;;
  esac
done
${listKeptScript(files)}`;
}

export const receiveFileScript = (file: SharedFile): string => `${begin}\n${defineKeep}\n${keep(file, 'the worker')}`;

/** Runs the commands in lanes. A lane ends at its first failure, so that a sender who fails or is slow costs that time only once. */
function inLanes(commands: readonly string[]): readonly string[] {
  return [...Map.groupBy(commands, (_, index) => index % lanes).values()].map((lane) => `{ ${lane.join(' &&\n  ')}; } &`);
}

const curl = 'curl --silent --show-error --fail';

/** Downloads files from their sites, and prints the digests of those that the host has then. */
export function fetchFromSitesScript(files: readonly (SharedFile & { readonly url: string })[]): string {
  const fetch = (file: (typeof files)[number]): string =>
    `get ${quote(file.url)} ${quote(file.tokenUrl ?? '')} | ${keep(file, 'its site')}`;
  const bySite = Map.groupBy(files, ({ url }) => url.replace(/\/(v2|release|[^/]+\/[^/]+\/releases)\/.*/, ''));
  return `${begin}
${defineKeep}
${useProxy}
ask() { ${curl} --location --connect-timeout 5 --speed-limit 500000 --speed-time 5 "$@"; }
get() {
  token=$([ -z "$2" ] || ask "$2" | sed -nE 's,.*"token" *: *"([[:alnum:]._~+/=-]+)".*,\\1,p')
  ask --header "Authorization:\${token:+ Bearer $token}" "$1"
}
${[...bySite.values()].flatMap((ofSite) => inLanes(ofSite.map(fetch))).join('\n')}
wait
${listKeptScript(files)}`;
}

/** Downloads files from another host, and prints the digests of those that the host has then. */
export function fetchFromHostScript(files: readonly SharedFile[], { address, port }: Share, holder: string): string {
  const limits = '--connect-timeout 3 --speed-limit 1000000 --speed-time 15 --retry 2 --retry-delay 1 --retry-connrefused';
  return `${begin}
${defineKeep}
get() { ${curl} --noproxy '*' ${limits} "http://${address}:${port}/$1"; }
${inLanes(files.map((file) => `get ${file.digest} | ${keep(file, `host ${holder}`)}`)).join('\n')}
wait
${listKeptScript(files)}`;
}

export const shareSeconds = 900;
const unitOf = ({ port }: Share): string => `slipway-share-${port}`;

/** Lets one address read the kept files, which hold no secret. The server ends by itself if the worker is lost. */
export function shareFilesScript(share: Share, to: string): string {
  const answer = `digest=$(sed -nE 's,^GET /([0-9a-f]{64}) .*,\\1,p; /^.?$/q'); printf 'HTTP/1.0 200 OK\\r\\n\\r\\n'; exec cat "${filesFolder}/$digest"`;
  const limits = [`RuntimeMaxSec=${shareSeconds}`, 'IPAddressDeny=any', `IPAddressAllow=${to}`, 'TasksMax=32'].map(
    (each) => `--property=${each}`,
  );
  // The answer is a file, because systemd would expand its variables in a command line.
  const path = `/run/${unitOf(share)}`;
  return `(umask 077; printf '%s' ${quote(answer)} >${path}) &&
systemd-run --quiet --collect --unit=${unitOf(share)} ${limits.join(' ')} systemd-socket-activate --accept --inetd --listen=${share.address}:${share.port} sh ${path}`;
}

export const endShareScript = (share: Share): string => `systemctl stop ${unitOf(share)}; rm -f /run/${unitOf(share)}`;
