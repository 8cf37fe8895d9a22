import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { createWebUiGate, LINK_MINUTES, linksPath } from '../../../cli/local/web-ui-gate.ts';
import { listen } from '../../listen.ts';

/** Starts a gate before a Web UI that accepts the token "valid". */
async function startGate() {
  const clock = { now: 0 };
  const webUi = createServer(({ headers }, answer) => answer.writeHead(headers.authorization === 'Bearer valid' ? 200 : 403).end());
  const gate = createWebUiGate({ hostname: '127.0.0.1', port: await listen(webUi) }, () => clock.now);
  onTestFinished(() => void [webUi, gate].map((server) => server.close()));
  const links = `http://127.0.0.1:${await listen(gate)}${linksPath}`;
  const ask = async (path: string, options: RequestInit) => {
    const answer = await fetch(`${links}${path}`, options);
    return { status: answer.status, text: await answer.text() };
  };
  return {
    clock,
    offer: (token: string) => ask('', { method: 'POST', headers: { authorization: `Bearer ${token}` } }),
    redeem: (code: string) => ask(`/${code}`, { method: 'DELETE' }),
  };
}

const refused = { status: 410, text: '' };

test('a code gives its token to only one of several browsers, and a later code does not end it', async () => {
  const { offer, redeem } = await startGate();
  const [first, second] = [await offer('valid'), await offer('valid')];
  const answers = await Promise.all([first, first, first].map(({ text }) => redeem(text)));
  expect(answers.toSorted((a, b) => a.status - b.status)).toEqual([{ status: 200, text: 'valid' }, refused, refused]);
  expect(await redeem(second.text)).toEqual({ status: 200, text: 'valid' });
});

test('a code expires', async () => {
  const { clock, offer, redeem } = await startGate();
  const { text } = await offer('valid');
  clock.now += LINK_MINUTES * 60_000;
  expect(await redeem(text)).toEqual(refused);
});

test('a token that Temporal refuses gets no code, and a token is no code', async () => {
  const { offer, redeem } = await startGate();
  expect(await offer('revoked')).toEqual({ status: 403, text: '' });
  await offer('valid');
  expect([await redeem('valid'), await redeem('')]).toEqual([refused, refused]);
});
