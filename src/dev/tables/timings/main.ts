import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { analyse } from '../../../commands/campaign/analyse.js';
import type { CampaignResult } from '../../../commands/campaign/campaign.js';
import { readCampaignDirectory } from '../../../commands/campaign/store.js';
import { ExitCode } from '../../../core/errors.js';
import { packageRoot } from '../../../core/paths.js';
import { derivedSections } from '../derived-sections.js';
import { writeSections } from '../write-page.js';
import { listMeasurements, type Measurement } from './measurements.js';
import { drawTimingsChart, tabulateTimings, TIMINGS_CHART, TIMINGS_PAGE } from './page.js';

/**
 * Runs the campaigns of docs/reference/timings.md, and writes that page. It goes on where it was stopped; remove reports/timings
 * to measure anew. Usage: `npm run tool -- timings`. Add `--jobs 2` for two stacks at a time.
 */
const { values, positionals: wanted } = parseArgs({
  allowPositionals: true,
  options: { jobs: { type: 'string', default: '1' }, out: { type: 'string', default: join('reports', 'timings') } },
});

const chosen = listMeasurements().filter(({ name }) => wanted.length === 0 || wanted.includes(name));
for (const measurement of chosen.filter(({ isHeavy }) => isHeavy)) await measure(measurement);
const waiting = chosen.filter(({ isHeavy }) => !isHeavy);
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (let next = waiting.shift(); next; next = waiting.shift()) await measure(next);
  }),
);

const results = new Map<string, CampaignResult>();
const missing: string[] = [];
for (const measurement of listMeasurements()) {
  const result = await readResult(measurement);
  if (result && result.counts.counted >= measurement.rounds) results.set(measurement.name, result);
  else missing.push(measurement.name);
}
if (missing.length > 0) {
  process.stderr.write(`error: the page is not written, since too few rounds count in ${missing.join(', ')}\n`);
  process.exitCode = ExitCode.inconclusive;
} else {
  await writeSections(TIMINGS_PAGE, tabulateTimings(results));
  writeFileSync(join(packageRoot(), TIMINGS_CHART), drawTimingsChart(results));
  for (const [page, sections] of Object.entries(derivedSections())) await writeSections(page, sections);
}

/** Adds rounds until enough of them count, but at most as many again: a busy machine stays busy. */
async function measure(measurement: Measurement): Promise<void> {
  const { name, args, rounds } = measurement;
  for (let attempt = 0; attempt < 3; attempt += 1) {
    const counts = (await readResult(measurement))?.counts;
    if (counts && counts.counted >= rounds) return;
    const runs = Math.min(2 * rounds, rounds + (counts ? counts.done - counts.counted : 0));
    const start = counts
      ? ['--resume', locate(measurement)]
      : [...args, '--seed', '1', '--out', join(values.out, name)];
    const cli = join(packageRoot(), 'dist', 'cli', 'main.js');
    const label = function* (line: unknown): Generator<string> {
      yield `${name}: ${String(line)}`;
    };
    const { exitCode } = await execa('node', [cli, 'campaign', ...start, '--runs', String(runs)], {
      stdout: [label, 'inherit'],
      stderr: [label, 'inherit'],
      reject: false,
    });
    if (exitCode === ExitCode.usage) return;
  }
}

function locate({ name, args: [scenario = ''] }: Measurement): string {
  return join(values.out, name, scenario, 'campaigns', 'latest');
}

async function readResult(measurement: Measurement): Promise<CampaignResult | null> {
  const directory = locate(measurement);
  return existsSync(join(directory, 'campaign.json')) ? analyse(await readCampaignDirectory(directory)) : null;
}
