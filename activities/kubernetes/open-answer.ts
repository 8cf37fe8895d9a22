import type { IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import type { KubeConfig } from '@kubernetes/client-node';

/** Sends a request for which the client library has no method. The caller reads the answer and limits its length. */
export async function openAnswer(config: KubeConfig, url: string, options: RequestOptions, body?: string): Promise<IncomingMessage> {
  const authorized = { ...options };
  await config.applyToHTTPSOptions(authorized);
  return new Promise((resolve, reject) => {
    const sent = request(url, authorized, resolve);
    sent.once('error', reject);
    // `timeout` counts from the last received byte, so it does not end a watch that still sends events.
    sent.once('timeout', () => sent.destroy(new Error(`${new URL(url).host} has been silent for ${(options.timeout ?? 0) / 1000} s`)));
    sent.end(body);
  });
}
