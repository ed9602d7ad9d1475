import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { CampaignResult } from '../../campaign/campaign.js';
import { formatInterval, signed } from '../../campaign/format-measures.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { smallScenario, startCli, withTrialSwarm } from './queue-cli.js';
import { markdownTable } from '../tables/readme-sections.js';

/**
 * The same campaign without workers, and then on a trial Swarm with 1, 2 and 3 engines: how long each takes, and how
 * much longer writes are down. The load is so small that two cores carry several stacks. Usage:
 * `npm run queue-engines -- --runs 12 --engines 1,3`.
 */
const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '12' },
    engines: { type: 'string', default: '1,2,3' },
    out: { type: 'string', default: join('reports', 'queue-engines') },
  },
});
const HEAD = ['engines', 'minutes', 'rounds counted', 'write outage against the first row', '95 % interval'];

await withTemporaryFolder(async (folder) => {
  const scenario = await smallScenario('leader-kill', folder, { writers: 2, readers: 1 });
  const plain = join(values.out, 'plain');
  const baseline = join(plain, 'leader-kill', 'campaigns', 'latest', 'campaign.json');
  const rows = [await measure('1, without workers', ['--out', plain])];
  for (const count of values.engines.split(',')) {
    const options = ['--out', join(values.out, count), '--swarm', '--baseline', baseline];
    rows.push(await withTrialSwarm(Number(count), ([manager = '']) => measure(count, options, manager)));
  }
  process.stdout.write(`${markdownTable(HEAD, rows)}\n`);

  /** Runs a campaign. Returns its row. */
  async function measure(engines: string, options: readonly string[], manager?: string): Promise<string[]> {
    const startedAt = performance.now();
    const request = ['campaign', scenario, '--runs', values.runs, '--seed', '1', '--json', ...options];
    const campaign = startCli(request, manager === undefined ? {} : { DOCKER_HOST: manager });
    campaign.stderr.pipe(process.stderr);
    const { stdout } = await campaign;
    const minutes = (performance.now() - startedAt) / 60_000;
    const result = JSON.parse(stdout) as CampaignResult | { error: { message: string } };
    if ('error' in result) throw new Error(result.error.message);
    const shift = result.comparison?.cells[0]?.changes.writeOutage;
    const change = shift ? [signed(shift.estimate), formatInterval(shift.interval)] : ['–', '–'];
    const row = [engines, minutes.toFixed(1), String(result.counts.counted), ...change];
    process.stderr.write(`${row.join('  ')}\n`);
    return row;
  }
});
