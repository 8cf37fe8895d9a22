import {
  ApiException,
  IsomorphicFetchHttpLibrary,
  ResponseContext,
  wrapHttpLibrary,
  type HttpLibrary,
  type RequestContext,
} from '@kubernetes/client-node';
import { readUpTo } from '../../api/read/read-up-to.ts';
import { parseJson } from '../store/store-json.ts';
import { ApiBusyError, ApiUnreachableError } from './errors.ts';
import { FinalError } from '../runtime/final-error.ts';

const MEBIBYTE = 1024 * 1024;

/** Maximum bytes of an API server's response. About ten times the size of one page of Pods; longer lists are read in pages. */
export const ANSWER_BYTES = 32 * MEBIBYTE;

/** An API server's response exceeded the size limit and was not read to its end. A retry would not help. */
export class AnswerTooLargeError extends FinalError {
  override readonly name = 'AnswerTooLargeError';

  constructor(asked: string, limit: number) {
    const { origin, pathname } = new URL(asked);
    super(
      `the API server at ${origin} answered ${pathname} with more than ${limit / MEBIBYTE} MiB, and the rest was not read. ` +
        `To see the answer, run: kubectl get --raw ${pathname}. Delete the objects that make it so large, or stop the other program if that address is not the API server's; then retry.`,
    );
  }
}

/** Reads a body as text. @throws AnswerTooLargeError as soon as it exceeds `limit` bytes */
export async function readAnswer(asked: string, body: AsyncIterable<Uint8Array>, limit = ANSWER_BYTES): Promise<string> {
  const bytes = await readUpTo(body, limit);
  if (bytes === undefined) throw new AnswerTooLargeError(asked, limit);
  return new TextDecoder().decode(bytes);
}

/**
 * Turns a connection error into an ApiUnreachableError with its reason, because fetch only says "fetch failed" and
 * hides the code in `cause`. Returns other errors, such as an abort, unchanged.
 */
function explain(asked: string, error: unknown): unknown {
  const cause = error instanceof TypeError ? error.cause : undefined;
  return typeof cause === 'object' && cause !== null && 'code' in cause
    ? new ApiUnreachableError(asked, { reason: String(cause.code), cause: error })
    : error;
}

/**
 * Milliseconds without any received byte after which a request fails. There is no limit on the whole answer, which may
 * be long and slow.
 */
export const SILENCE_MS = 15_000;

/** Aborts the request after SILENCE_MS without received data. @returns a function to call whenever data arrives */
function endAfterSilence(request: RequestContext): () => void {
  const silence = new AbortController();
  const { host } = new URL(request.getUrl());
  const timer = setTimeout(
    () => silence.abort(new DOMException(`${host} has been silent for ${SILENCE_MS / 1000} s`, 'TimeoutError')),
    SILENCE_MS,
  );
  timer.unref();
  const signal = request.getSignal();
  request.setSignal(signal === undefined ? silence.signal : AbortSignal.any([signal, silence.signal]));
  return () => void timer.refresh();
}

async function* listen(body: AsyncIterable<Uint8Array>, heard: () => void): AsyncGenerator<Uint8Array> {
  for await (const piece of body) {
    heard();
    yield piece;
  }
}

/**
 * True if the API server is overloaded or failing. Evictions are an exception: there 429 and 500 report what a
 * PodDisruptionBudget allows.
 */
function isBusy(asked: string, status: number): boolean {
  return (status === 429 || status >= 500) && !new URL(asked).pathname.endsWith('/eviction');
}

/** Returns the message of a Status object, or '' for any other answer, such as a load balancer's error page. */
export function messageOf(answer: string): string {
  const status = parseJson(answer);
  return typeof status === 'object' && status !== null && 'message' in status ? String(status.message).slice(0, 300) : '';
}

/**
 * Returns a 2xx response unchanged. Otherwise throws an ApiException whose message has only the HTTP status and the API server's reason.
 * The Kubernetes client's own message would contain the whole JSON body and all headers.
 */
export async function unlessRefused(response: ResponseContext): Promise<ResponseContext> {
  const { httpStatusCode: code, headers } = response;
  if (code < 300) return response;
  const body = await response.body.text();
  const reason = messageOf(body);
  const message = `the API server answered ${code}${reason === '' ? '' : `: ${reason}`}`;
  throw Object.assign(new ApiException(code, '', body, headers), { message });
}

/** Wraps the Kubernetes client's HTTP library to add a response size limit and an idle timeout. */
export function boundAnswers(): HttpLibrary {
  const library = new IsomorphicFetchHttpLibrary();
  return wrapHttpLibrary({
    async send(request) {
      const heard = endAfterSilence(request);
      const { httpStatusCode, headers, body } = await library
        .send(request)
        .toPromise()
        .catch((error: unknown) => Promise.reject(explain(request.getUrl(), error)));
      // Closes the connection after the answer. The library never reuses it, and the load balancer would count it and send the next client
      // to another API server, which may not have seen this request's change.
      void request.getDispatcher()?.close();
      const text = async (): Promise<string> => readAnswer(request.getUrl(), listen(body.stream() ?? new ReadableStream(), heard));
      if (isBusy(request.getUrl(), httpStatusCode)) {
        throw new ApiBusyError(request.getUrl(), { code: httpStatusCode, answer: messageOf(await text()) });
      }
      return new ResponseContext(httpStatusCode, headers, {
        text,
        binary: async () => Buffer.from(await text()),
        stream: () => body.stream(),
      });
    },
  });
}
