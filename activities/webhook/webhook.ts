import { readFirst } from '../../api/read/read-up-to.ts';
import { sendRequest, type Request } from '../../config/http.mjs';
import { scrub } from '../../domain/secrets/scrub.ts';
import { readToken } from '../runtime/read-token.ts';
import { FinalError } from '../runtime/final-error.ts';

/** The webhook did not accept the notice. A retry may succeed. */
class WebhookFailedError extends Error {
  override readonly name = 'WebhookFailedError';
}

/** The webhook rejected the notice for good, because of a wrong address or token. */
class WebhookRefusedError extends FinalError {
  override readonly name = 'WebhookRefusedError';
}

/** Address to which notices are sent. The URL may be secret, so error messages only contain its origin. */
export type Webhook = {
  readonly url: string;
  /** File with a bearer token. Read for each notice, so that users can replace the token. */
  readonly tokenFile?: string;
};

const timeoutMs = 10_000;

/** HTTP statuses after which a retry may succeed: 408, 425 and 429. */
const passing: readonly number[] = [408, 425, 429];

/** Maximum bytes read of a webhook's error answer. Chat services explain a refusal in one line. */
const longestAnswer = 16 * 1024;
const longestWords = 300;

/**
 * Posts `body` as JSON. If the answer is 400, sends only `text`, because some chat services reject unknown fields. Does
 * not follow redirects, because the token is only meant for this address.
 * @throws WebhookFailedError, or WebhookRefusedError if a retry would not help
 */
export async function postToWebhook(webhook: Webhook, body: { readonly text: string }, signal: AbortSignal): Promise<void> {
  const { url, tokenFile } = webhook;
  const where = `the webhook at ${new URL(url).origin}`;
  const token = tokenFile === undefined ? undefined : await tokenOf(tokenFile);
  const send = async (content: object): Promise<Answer> =>
    post(where, url, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token !== undefined && { authorization: `Bearer ${token}` }) },
      body: JSON.stringify(content),
      silenceMs: timeoutMs,
      signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
    });
  const first = await send(body);
  const { status, words } = first.status === 400 ? await send({ text: body.text }) : first;
  if (status >= 200 && status < 300) return;
  const answered = `${where} answered ${status}${words === '' ? '' : `: ${withoutSecrets(words, url, token).slice(0, longestWords)}`}.`;
  if (status >= 300 && status < 500 && !passing.includes(status)) {
    throw new WebhookRefusedError(`${answered} The notice was not delivered. Check SLIPWAY_WEBHOOK_URL and the token.`);
  }
  throw new WebhookFailedError(`${answered} The notice was not sent.`);
}

type Answer = { readonly status: number; readonly words: string };

async function post(where: string, url: string, request: Request): Promise<Answer> {
  try {
    const { statusCode: status, body } = await sendRequest(new URL(url), request);
    if (status >= 400) return { status, words: await readWords(body) };
    void body.dump().catch(() => undefined);
    return { status, words: '' };
  } catch (error) {
    throw new WebhookFailedError(`${where} did not answer: ${reasonOf(error)}. The notice was not sent.`);
  }
}

/** Returns the answer's text on one line, without secrets. Empty for HTML pages. */
async function readWords(body: AsyncIterable<Uint8Array>): Promise<string> {
  const bytes = await readFirst(body, longestAnswer).catch(() => undefined);
  const text = new TextDecoder().decode(bytes).replaceAll(/\s+/g, ' ').trim();
  return text.startsWith('<') ? '' : scrub(text);
}

/** Removes the token and parts of the URL from the text, because some servers repeat them. */
function withoutSecrets(words: string, url: string, token: string | undefined): string {
  const { pathname, search, searchParams } = new URL(url);
  const parts = [...pathname.split('/'), ...search.slice(1).split('&'), ...searchParams.values()].filter((part) => part.length >= 8);
  return [...(token ? [token] : []), ...parts].reduce((text, part) => text.replaceAll(part, '…'), words);
}

/** Returns why a request has failed. undici's codes say little, and its messages never have the URL's path. */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  if (error.name === 'TimeoutError') return `no answer in ${timeoutMs / 1000} s`;
  return 'code' in error && !String(error.code).startsWith('UND_') ? String(error.code) : error.message;
}

async function tokenOf(file: string): Promise<string> {
  return readToken(file, 'SLIPWAY_WEBHOOK_TOKEN_FILE').catch((error: Error) => {
    throw new WebhookFailedError(`${error.message}. The notice was not sent.`);
  });
}
