import { analyse } from '../analyse.js';
import type { Campaign, Round } from '../campaign.js';
import type { CampaignStore } from '../store.js';
import type { Spread } from './collect.js';
import { unpackRun } from './run-files.js';

/** Between two versions of the reports, ms. Each takes longer the more rounds there are. */
const SAVE_MS = 3000;

/** Puts the results of workers into a campaign and its directory. `onRound` is called with each one. */
export function recordResults(
  campaign: Campaign,
  store: CampaignStore,
  onRound: (cell: string, round: Round) => void,
  saveMs = SAVE_MS,
): Required<Pick<Spread, 'take' | 'save'>> {
  let [isSaved, savedAt] = [true, -Infinity];
  return {
    take: async ({ cell: index, round, worker, files }) => {
      const cell = campaign.cells[index];
      if (!cell) return;
      const directory = store.roundDirectory(index + 1, cell.name, round.round);
      await unpackRun(files, directory.path);
      const own = { ...round, directory: store.inside(directory.path), host: worker };
      cell.rounds.push(own);
      cell.rounds.sort((a, b) => a.round - b.round);
      isSaved = false;
      onRound(cell.name, own);
    },
    save: async (isLast) => {
      if (isSaved || (!isLast && performance.now() - savedAt < saveMs)) return;
      await store.write(analyse(campaign));
      [isSaved, savedAt] = [true, performance.now()];
    },
  };
}
