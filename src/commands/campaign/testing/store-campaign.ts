import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { analyse } from '../analyse.js';
import type { Campaign } from '../campaign.js';

/** Stores a campaign as the nightly job of that day in 2027 would, and returns its directory. */
export function storeNight(reports: string, day: number, campaign: Campaign): string {
  const startedAt = new Date(Date.UTC(2027, 0, day, 3)).toISOString();
  const name = `${startedAt.replace(/[-:]|\.\d+/g, '')}-${campaign.seed}`;
  const directory = join(reports, campaign.scenario, 'campaigns', name);
  const cells = campaign.cells.map((cell) => ({
    ...cell,
    rounds: cell.rounds.map((round) => ({ harnessVersion: '0.17.0', ...round })),
  }));
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'campaign.json'), JSON.stringify(analyse({ ...campaign, cells, startedAt })));
  writeFileSync(join(directory, 'report.html'), '');
  return directory;
}
