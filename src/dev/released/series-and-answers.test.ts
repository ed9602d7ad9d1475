import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readAcceptances } from '../../rules/weigh/acceptances.js';
import { addAnswers } from '../../deployment/input/answers.js';
import { resumeSeries, writeSeries, type SeriesResult } from '../../commands/campaign/series.js';
import { parseRequest } from '../../commands/request/request.js';
import { readStoredCampaign, storedJson, storedPath } from './releases.js';

const RELEASE = '16183615';
const SERIES = 'campaigns/20270102T053411Z-1';

it('a series of 16183615 opens with all its rounds, and gives the same CSV with later columns at its end', async () => {
  const out = mkdtempSync(join(tmpdir(), 'released-'));
  cpSync(storedPath(RELEASE, 'series'), out, { recursive: true });
  const csv = join(out, SERIES, 'rounds.csv');
  const stored = readFileSync(csv, 'utf8');
  rmSync(csv);

  const now = await writeSeries(await resumeSeries(join(out, SERIES), { out, json: false }, await parseRequest({})));

  const { verdict, campaigns } = readStoredCampaign(RELEASE, `series/${SERIES}/campaigns.json`) as SeriesResult;
  const kept = campaigns.map(({ directory, counts, cells }) => ({
    directory,
    counts,
    cells: cells.map(({ rounds }) => ({ rounds })),
  }));
  expect(now).toMatchObject({ verdict, campaigns: kept });
  const [head, ...rows] = stored.trimEnd().split('\r\n');
  const lines = [`${head},outage_end,write_outage_at_least_ms,hit`, ...rows.map((row) => `${row},,,`), ''];
  expect(readFileSync(csv, 'utf8')).toBe(lines.join('\r\n'));
});

it('the answers of 16183615 give the same facts, and accept the same part', async () => {
  const options = await addAnswers({ paths: [storedPath(RELEASE, '')], accept: [] }, () => undefined);

  expect(options).toMatchObject(storedJson(RELEASE, 'audit-answers.read.json') as object);
  expect(await readAcceptances(options, ['pre_promote'])).toEqual({ pre_promote: 'It only posts to a chat.' });
});
