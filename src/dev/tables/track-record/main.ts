import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import type { CampaignResult } from '../../../commands/campaign/campaign.js';
import { wallNow } from '../../../core/clock.js';
import { ExitCode, messageOf } from '../../../core/errors.js';
import { packageRoot, scenariosDirectory } from '../../../core/paths.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { loadScenarios } from '../../../scenario/file/find.js';
import { writeSections } from '../write-page.js';
import {
  addRuns,
  classifyRound,
  headline,
  recordTable,
  selectRelease,
  type Bug,
  type Measured,
  type Results,
} from './record.js';

const PAGE = 'scenarios/track-record/README.md';

/**
 * Runs the scenarios of scenarios/track-record on the release that has the bug and on one that has not, and
 * writes its README.md. Usage: `npm run tool -- track-record`, with `--anew` for the whole record,
 * `reinit-stopped --runs 3` for three more runs of one bug, or `--table` for only the table.
 */
const OUT = join('reports', 'track-record');
const RESULTS = join(scenariosDirectory(), 'track-record', 'results.json');

const { values, positionals: wanted } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: 'string', default: '5' },
    /** Stacks at the same time. */
    jobs: { type: 'string', default: '2' },
    suite: { type: 'string' },
    /** Replaces the runs in results.json. Without it, runs are added to them. */
    anew: { type: 'boolean', default: false },
    table: { type: 'boolean', default: false },
  },
});

const bugs = (await loadScenarios()).flatMap(({ scenario: { name, title, bug } }) =>
  bug ? [{ name, title, bug }] : [],
);
const { stdout: commit } = await execa('git', ['-C', packageRoot(), 'rev-parse', '--short', 'HEAD']);
const jobs = bugs
  .filter(({ name }) => !values.table && (wanted.length === 0 || wanted.includes(name)))
  .flatMap(({ name, bug }) => [bug.presentIn, bug.absentIn].map((suite) => ({ name, bug, suite })))
  .filter(({ suite }) => values.suite === undefined || values.suite === suite);
const failures: string[] = [];
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (let job = jobs.shift(); job; job = jobs.shift()) {
      const place = `${job.name} on ${job.suite}`;
      await measure(job).catch((error: unknown) => failures.push(`${place}: ${messageOf(error)}`));
    }
  }),
);
await writeRecord();
if (failures.length > 0) {
  process.stderr.write(`error: the record is incomplete, since campaigns failed:\n${failures.join('\n')}\n`);
  process.exitCode = ExitCode.environment;
}

/**
 * Runs one scenario on one release, several times, and stores what it showed.
 * @throws Error if the campaign failed. The runs that it had made are stored.
 */
async function measure({ name, bug, suite }: { name: string; bug: Bug; suite: string }): Promise<void> {
  const out = join(OUT, suite);
  const args = ['campaign', name, ...selectRelease(suite), '--runs', values.runs, '--out', out, '--json'];
  const cli = join(packageRoot(), 'dist', 'cli', 'main.js');
  const { stdout } = await execa('node', [cli, ...args], { stderr: 'inherit', reject: false });
  const campaign = JSON.parse(stdout) as CampaignResult | { error: { message: string } };
  if ('error' in campaign) throw new Error(campaign.error.message);
  const directory = join(out, name, 'campaigns', 'latest');
  const runs = campaign.cells
    .flatMap(({ rounds }) => rounds)
    .map((round) => ({
      round,
      result: JSON.parse(readFileSync(join(directory, round.directory, 'run.json'), 'utf8')) as RunResult,
    }));
  const outcomes = runs.map(({ round, result }) => classifyRound(round.verdict, result, bug));
  const many = (wanted: string) => outcomes.filter((outcome) => outcome === wanted).length;
  // A run whose stack did not come up has no versions. Stored without one, it would replace the runs of before.
  const patroni = runs.map(({ result }) => result.versions.patroni).find((version) => version !== '');
  if (patroni !== undefined) {
    store(name, suite, {
      reproduced: many('reproduced') + many('onBusyMachine'),
      onBusyMachine: many('onBusyMachine'),
      passed: many('passed'),
      unclear: many('unclear'),
      patroni,
      commit,
      date: new Date(wallNow()).toISOString().slice(0, 10),
    });
  }
  if (campaign.state !== 'complete' || patroni === undefined) {
    throw new Error(`it ended early, after ${runs.length} of ${values.runs} runs; the reason is above`);
  }
}

function store(name: string, suite: string, measured: Measured): void {
  const results = readResults();
  const runs = values.anew ? measured : addRuns(results[name]?.[suite], measured);
  const all = { ...results, [name]: { ...results[name], [suite]: runs } };
  writeFileSync(RESULTS, `${JSON.stringify(all, null, 2)}\n`);
  process.stderr.write(`${name} on ${suite}: ${JSON.stringify(measured)}\n`);
}

function readResults(): Results {
  return existsSync(RESULTS) ? (JSON.parse(readFileSync(RESULTS, 'utf8')) as Results) : {};
}

async function writeRecord(): Promise<void> {
  const results = readResults();
  const section = `${headline(bugs, results)}\n\n${recordTable(bugs, results)}`;
  await writeSections(PAGE, { record: section });
  process.stdout.write(`${PAGE}: ${headline(bugs, results)}\n`);
}
