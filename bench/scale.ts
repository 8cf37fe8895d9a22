import { startInstallation } from './installation.ts';
import { measureGrowth } from './measure-growth.ts';
import { measureScale } from './measure-scale.ts';
import { describeRun, inRounds, printTable, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { compareWithAims } from './scale-results.ts';

/**
 * Measures how long scaling takes on this machine, and for how long writes fail meanwhile.
 *
 *   npm run bench:scale -- --rounds 3 --tries 5 --port 19340 --ui-port 19341
 */
const flags = readFlags({ rounds: 3, tries: 5, port: 19_340, 'ui-port': 19_341 });

removeOnSignals();
await using installation = await startInstallation(flags);
const rounds = await inRounds(flags.rounds, () => measureScale(installation));
const results = { ...(await describeRun()), rounds, growth: await measureGrowth(installation, flags.tries) };
const rows = compareWithAims(results).map(({ what, aim, value, met }) => [what, aim, value, met ? 'yes' : 'no']);
printTable(['MEDIANS', 'AIM', 'MEASURED', 'MET'], rows);
await writeResults(results, 'scale');
