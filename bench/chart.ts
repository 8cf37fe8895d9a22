import { readFile, writeFile } from 'node:fs/promises';
import { renderChart } from './render-chart.ts';
import { createResultsSchema } from './results.ts';

/** Draws the results of bench:create: `npm run bench:chart [-- RESULTS SVG]` */
const [from = 'bench/results/create.json', to = 'docs/speed.svg'] = process.argv.slice(2);

await writeFile(to, renderChart(createResultsSchema.parse(JSON.parse(await readFile(from, 'utf8')))));
process.stderr.write(`written: ${to}\n`);
