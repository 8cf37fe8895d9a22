import { quote } from '../kubeadm/quote.ts';
import { tcp, udp, type ReachSite, type Way } from './reach-between.ts';

/** Timeout of each attempt in the connection test between hosts. It is needed because a firewall that drops packets never answers. */
const patienceSeconds = 5;
/** Number of connections that are tried at the same time. */
const atOnce = 100;
/** Seconds to wait until all ports of the test are open. */
const startSeconds = 15;

/** Returns the time limit in seconds for each step of the connection test between hosts. */
export function reachSeconds(sites: readonly ReachSite[]): number {
  return startSeconds + patienceSeconds * (1 + Math.ceil(waysTo(sites).length / atOnce));
}

/**
 * Opens ports on a host to test the connections between hosts, for at most `seconds` or until standard input ends, as it also does when
 * SSH disconnects. Uses systemd-socket-activate, because a minimal Debian has neither nc nor Python. Answers TCP connections with the
 * host's name, and prints which hosts sent UDP packets.
 */
export function listenScript({ host, address, opened }: ReachSite, seconds: number): string {
  const listeners = opened.map((name) => {
    const [protocol, port] = name.split(' ');
    const listen = `timeout ${seconds} systemd-socket-activate --inetd --listen=${address}:${port}`;
    return protocol === 'TCP'
      ? `${listen} --accept echo ${quote(host.name)} >/dev/null 2>&1 &`
      : `${listen} --datagram sh -c 'exec cat >&2' 2>&1 &`;
  });
  return `listeners=
# The timeout of the Rust coreutils does not pass the signal on to its child.
end_listeners() { for listener in $listeners; do pkill -P "$listener"; kill "$listener"; done 2>/dev/null; }
trap end_listeners EXIT
trap 'exit 1' HUP INT TERM
${listeners.map((listener) => `${listener}\nlisteners="$listeners $!"`).join('\n')}
cat >/dev/null
`;
}

/** Waits, up to a timeout, until a host listens on all ports of the connection test, and prints those that are open. */
export function awaitListenersScript({ address, opened }: ReachSite): string {
  const ports = opened.map((name) => name.split(' ')[1]);
  return `for _ in $(seq ${startSeconds * 4}); do
  served=$(ss -Hltun 'src ${address}')
  [ "$(echo "$served" | grep -cE ':(${ports.join('|')}) ')" -lt ${ports.length} ] || break
  sleep 0.25
done
echo "$served" | sed 's/^/served=/'
`;
}

/** Parses the output of awaitListenersScript. */
export function parseServed(stdout: string): readonly string[] {
  return [...stdout.matchAll(/^served=(tcp|udp) +\S+ +\d+ +\d+ +\S+:(\d+) /gm)].map(([, protocol, port = '']) =>
    (protocol === 'tcp' ? tcp : udp)(port),
  );
}

/**
 * Tries to reach all other hosts from one host. Uses bash for TCP, and sends each UDP packet three times, because
 * packets can be lost.
 */
export function connectScript(from: string, sites: readonly ReachSite[]): string {
  const ways = waysTo(sites.filter(({ host }) => host.name !== from));
  const choose = (protocol: string): readonly string[] =>
    ways.flatMap((way) => (way.protocol === protocol ? [`${way.address} ${way.port}`] : []));
  return `xargs -r -P ${atOnce} -L 1 timeout ${patienceSeconds} bash -c 'exec 3<>"/dev/tcp/$1/$2" && { read -r -t 2 -u 3 name; echo "open=$1 $2 $name"; }' connect 2>/dev/null <<'END'
${choose('TCP').join('\n')}
END
for _ in 1 2 3; do
  xargs -r -L 1 bash -c 'echo "$0" >"/dev/udp/$1/$2"' ${quote(`heard=${from}`)} 2>/dev/null <<'END'
${choose('UDP').join('\n')}
END
  sleep 0.3
done
`;
}

/**
 * Returns the TCP connections that reached the intended host, because behind NAT another host may answer. undefined if
 * there is no output.
 */
export function parseConnected(from: string, stdout: string | undefined, sites: readonly ReachSite[]): readonly Way[] | undefined {
  return stdout === undefined
    ? undefined
    : [...stdout.matchAll(/^open=(\S+) (\d+) (.*)$/gm)].flatMap(([, address, port = '', name]) => {
        const site = sites.find((one) => one.address === address);
        return site !== undefined && (site.used.includes(tcp(port)) || name === site.host.name)
          ? [{ from, to: site.host.name, port: tcp(port) }]
          : [];
      });
}

/** Returns the UDP packets that arrived, from the output of the listener. */
export function parseReceivedPackets({ host, opened }: ReachSite, stdout = ''): readonly Way[] {
  const names = new Set([...stdout.matchAll(/^heard=(\S+)$/gm)].flatMap(([, name]) => name ?? []));
  return opened.filter((port) => port.startsWith('UDP ')).flatMap((port) => [...names].map((from) => ({ from, to: host.name, port })));
}

function waysTo(sites: readonly ReachSite[]): readonly { readonly address: string; readonly protocol: string; readonly port: string }[] {
  return sites.flatMap(({ address, opened, used }) =>
    [...opened, ...used].map((name) => {
      const [protocol = '', port = ''] = name.split(' ');
      return { address, protocol, port };
    }),
  );
}
