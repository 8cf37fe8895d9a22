// @ts-check
/** Preloaded into `slipway move`. Kills it once it has saved the phase, or printed the text, that KILL_AT names. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const moment = process.env['KILL_AT'] ?? '';
// The processes that it starts stay alive.
delete process.env['NODE_OPTIONS'];
const [rename, write] = [fs.renameSync, process.stderr.write.bind(process.stderr)];

fs.renameSync = (from, to) => {
  rename(from, to);
  if (String(to).endsWith('move.json') && fs.readFileSync(to, 'utf8').includes(`"phase": "${moment}"`)) {
    process.kill(process.pid, 'SIGKILL');
  }
};
syncBuiltinESMExports();
process.stderr.write = (/** @type {string} */ text) => {
  if (moment.includes(' ') && text.includes(moment)) setTimeout(() => process.kill(process.pid, 'SIGKILL'), 300);
  return write(text);
};
