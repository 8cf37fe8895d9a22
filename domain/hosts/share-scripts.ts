import { hostFolder } from './machine-scripts.ts';
import { quote } from '../kubeadm/quote.ts';

/** Scripts that bring the software file to a host, from the worker or from another host (ADR 58). A host keeps its newest file. */

/** `digest` is the file's SHA-256 in hexadecimal. */
export type SharedFile = { readonly digest: string; readonly bytes: number };
export type Share = { readonly address: string; readonly port: number };

const folder = `${hostFolder}/files`;
const keptPath = ({ digest }: SharedFile): string => `${folder}/${digest}.tgz`;
export const hasFileScript = (file: SharedFile): string => `[ -e ${keptPath(file)} ]`;

/** Runs commands that write `$part`, and gives that its name once it is complete. */
function keep(file: SharedFile, commands: string): string {
  return `set -eu
install -d -m 0700 ${hostFolder} ${folder}
rm -f ${folder}/*
part=${folder}/part-$$
trap 'rm -f "$part"' EXIT
${commands}
sync "$part"
mv "$part" ${keptPath(file)}`;
}

export function receiveFileScript(file: SharedFile): string {
  return keep(file, `cat >"$part"\n[ "$(stat -c %s "$part")" = ${file.bytes} ]`);
}

/** Trusts neither the other host nor the network: it reads no more than the file's size, and compares the digest. */
export function fetchFileScript(file: SharedFile, { address, port }: Share): string {
  const limits = '--connect-timeout 3 --speed-limit 1000000 --speed-time 15 --retry 2 --retry-delay 1 --retry-connrefused';
  return keep(
    file,
    `digest=$(curl --silent --show-error --noproxy '*' ${limits} http://${address}:${port}/ | head -c ${file.bytes} | tee "$part" | ${sha256})
[ "\${digest%% *}" = ${file.digest} ]`,
  );
}

/** OpenSSL uses the processor's instructions for it, which older coreutils do not. */
const sha256 = 'if command -v openssl >/dev/null; then openssl sha256 -r; else sha256sum; fi';

export const shareSeconds = 900;
const unitOf = ({ port }: Share): string => `slipway-share-${port}`;

/** Answers every request of one address with the file, which holds no secret. The server ends by itself if the worker is lost. */
export function shareFileScript(file: SharedFile, share: Share, to: string): string {
  const answer = `sed -n '/^.\\?$/q'; printf 'HTTP/1.0 200 OK\\r\\n\\r\\n'; exec cat ${keptPath(file)}`;
  const limits = [`RuntimeMaxSec=${shareSeconds}`, 'IPAddressDeny=any', `IPAddressAllow=${to}`, 'TasksMax=16'].map(
    (each) => `--property=${each}`,
  );
  return `${hasFileScript(file)} && systemd-run --quiet --collect --unit=${unitOf(share)} ${limits.join(' ')} systemd-socket-activate --accept --inetd --listen=${share.address}:${share.port} sh -c ${quote(answer)}`;
}

export const endShareScript = (share: Share): string => `systemctl stop ${unitOf(share)}`;

/** Runs a script with the kept file as its input. Deletes the file if the script fails, because the disk may have damaged it. */
export const fromKeptFile = (file: SharedFile, script: string): string =>
  `(\n${script}\n) <${keptPath(file)}\nstatus=$?\n[ $status = 0 ] || rm -f ${keptPath(file)}\nexit $status`;
