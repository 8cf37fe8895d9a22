import { NodeHttpHandler } from '@smithy/node-http-handler';
import http from 'node:http';
import https from 'node:https';
import { proxyEnvFor } from '../../config/http.mjs';

type Settings = { readonly silenceMs: number; readonly ca: string[] | undefined };

/**
 * Returns what sends the AWS SDK's requests. The SDK ignores the proxy variables, and chooses its servers by itself, also those for
 * credentials. So each server gets its own agent, with or without a proxy.
 */
export function createRequestHandler({ silenceMs, ca }: Settings): Pick<NodeHttpHandler, 'handle'> {
  const handlers = new Map<string, NodeHttpHandler>();
  const create = (origin: string): NodeHttpHandler => {
    const agent = { keepAlive: true, maxSockets: 50, proxyEnv: proxyEnvFor(new URL(origin)) };
    return new NodeHttpHandler({
      connectionTimeout: 5_000,
      // The SDK's requestTimeout only logs a warning, or would end an upload that still makes progress.
      socketTimeout: silenceMs,
      httpAgent: new http.Agent(agent),
      httpsAgent: new https.Agent({ ...agent, ca }),
    });
  };
  return {
    async handle(request, options) {
      const { protocol, hostname, port } = request;
      const origin = `${protocol}//${hostname}${port === undefined ? '' : `:${port}`}`;
      return handlers.getOrInsertComputed(origin, create).handle(request, options);
    },
  };
}
