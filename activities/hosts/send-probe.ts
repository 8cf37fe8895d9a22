import { once } from 'node:events';
import { request } from 'node:http';
import { connect, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import type { HttpGet, Probe } from '../../api/probe.ts';
import { runProgram } from '../../config/run-program.mjs';
import type { ProbeResult } from '../../domain/health/judge-probes.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import type { Jump } from '../ssh/connection.ts';
import { JumpHostError } from '../ssh/errors.ts';
import { withinTime } from '../runtime/within-time.ts';

type Target = Pick<Host, 'address'> & { readonly jump?: Jump | undefined };

const passed: ProbeResult = { outcome: 'passed' };

/** Error codes that say nothing about the machine, because the worker lacks a name server, a route, a permission or resources. */
const ofWorker = new Set('ENOTFOUND EAI_AGAIN ENETUNREACH ENETDOWN EADDRNOTAVAIL EACCES EPERM EMFILE ENFILE ENOBUFS ENOMEM'.split(' '));

/**
 * Sends a probe once, to the host's own address. Never rejects. Reasons quote neither the request nor the answer, because a header may be
 * secret.
 */
export async function sendProbe(host: Target, probe: Probe, signal: AbortSignal): Promise<ProbeResult> {
  return withinTime(signal, probe.timeoutSeconds * 1000, async (limited): Promise<ProbeResult> => {
    let socket: Duplex | undefined;
    try {
      if (probe.type === 'ping') return await ping(host, limited);
      socket = await openTcp(host, probe, limited);
      // A reset after the result must not end the worker as an unhandled error.
      socket.on('error', () => undefined);
      return probe.type === 'httpGet' ? await get(socket, host, probe, limited) : passed;
    } catch (error) {
      if (error instanceof JumpHostError) return { outcome: 'unsent', reason: error.problem };
      if (limited.aborted) return { outcome: 'failed', reason: `no answer within ${probe.timeoutSeconds} s` };
      const code = String(codeOf(error) ?? (socket === undefined && error instanceof Error ? error.message : 'unknown error'));
      return { outcome: ofWorker.has(code) ? 'unsent' : 'failed', reason: code === 'ECONNREFUSED' ? 'connection refused' : code };
    } finally {
      socket?.destroy();
    }
  });
}

/** Opens the TCP connection of a probe. */
async function openTcp(
  { address, jump }: Target,
  { port, timeoutSeconds }: Probe & { port: number },
  signal: AbortSignal,
): Promise<Duplex> {
  if (jump !== undefined) return jump.forward({ host: address, port }, timeoutSeconds * 1000);
  const socket = connect({ host: address, port, signal });
  await once(socket, 'connect');
  return socket;
}

/** Reads only the status and the headers of the answer, which Node.js limits to 16 KiB. */
async function get(socket: Duplex, { address }: Target, { scheme, port, path, httpHeaders }: HttpGet, signal: AbortSignal) {
  // Accepts any certificate, as the kubelet does.
  const secure = () => connectTls({ socket, rejectUnauthorized: false, ...(isIP(address) === 0 && { servername: address }) });
  const defaults = [
    { name: 'Host', value: describeAddress({ host: address, port }) },
    { name: 'User-Agent', value: 'slipway-probe' },
    { name: 'Accept', value: '*/*' },
  ].filter(({ name }) => !httpHeaders.some((own) => own.name.toLowerCase() === name.toLowerCase()));
  const headers = [...defaults, ...httpHeaders].flatMap(({ name, value }) => [name, value]);
  const status = await new Promise<number>((resolve, reject) => {
    request({ path, headers, signal, createConnection: () => (scheme === 'HTTPS' ? secure() : socket) })
      .on('response', (response) => resolve(response.destroy().statusCode ?? 0))
      .on('upgrade', ({ statusCode = 0 }) => resolve(statusCode))
      .on('error', reject)
      .end();
  });
  return status >= 200 && status < 400 ? passed : ({ outcome: 'failed', reason: `status ${status}` } as const);
}

/** Runs the program ping, because Node.js has no ICMP sockets. */
async function ping({ address, jump }: Target, signal: AbortSignal): Promise<ProbeResult> {
  if (jump !== undefined) return { outcome: 'unsent', reason: 'a ping cannot pass a jump host' };
  const { status, problem, isMissing } = await runProgram('ping', ['-n', '-c', '1', '--', address], { signal });
  if (problem === undefined) return passed;
  if (status === 1) return { outcome: 'failed', reason: 'no reply' };
  return { outcome: 'unsent', reason: isMissing ? 'ping is not installed' : `ping ${problem}` };
}

function codeOf(error: unknown): string | number | undefined {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  return typeof code === 'string' || typeof code === 'number' ? code : undefined;
}
