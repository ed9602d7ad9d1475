import { existsSync } from 'node:fs';
import { EnvironmentError } from '../../../core/errors.js';
import { rewriteReports } from '../../../run/output/rejudge.js';
import { analyse } from '../analyse.js';
import { addRepeat, type Repeat } from '../repeats.js';
import { findSettledLoad } from '../settled-load.js';
import type { Spread } from './collect.js';
import { unpackRun } from './run-files.js';
import { recordCampaign, type CampaignOptions, type CampaignOutcome } from '../run-campaign.js';
import { recordResults } from './record-results.js';
import type { Collect } from './spread.js';
import { readOriginals } from '../originals.js';

/** Has the missing rounds of a campaign run by workers, and puts their results into its directory. */
export async function spreadCampaign(options: CampaignOptions, collect: Collect): Promise<CampaignOutcome> {
  const { campaign, store, argument, reporter } = options;
  const results = recordResults(campaign, store, reporter.roundEnds);
  const originals = await readOriginals(campaign, store.path);
  return recordCampaign(options, {
    runRounds: () => collect([{ campaign, ...originals, argument, isResumable: true, ...results }]),
    runRepeats: (repeats) => collect(repeats.map((repeat) => queueRepeat(repeat, originals, options))),
  });
}

/** The queue knows a round by its number, so a repeat goes there as a campaign of its own that lacks one round. */
function queueRepeat(
  repeat: Repeat,
  originals: Pick<Spread, 'scenario' | 'sources'>,
  options: CampaignOptions,
): Spread {
  const { campaign, store, argument, reporter } = options;
  const { round, seed } = repeat.round;
  const done = { ...repeat.round, round: 1 };
  const cells = campaign.cells.map((cell, index) => ({ ...cell, rounds: index === repeat.cell ? [] : [done] }));
  const single = { ...campaign, runs: 1, seed, cells, initialWritesPerSecond: findSettledLoad(campaign) };
  const take: Spread['take'] = async (delivery) => {
    const directory = store.repeatDirectory(repeat.round);
    await unpackRun(delivery.files, directory.path);
    const result = { ...delivery.round, round, directory: store.inside(directory.path), host: delivery.worker };
    if (result.verdict === 'error')
      throw new EnvironmentError(`the repeat of round ${round} ended with an error: ${result.cause}`, {
        code: 'GIVEN_UP',
      });
    // The worker did not know of which round this is a repeat.
    if (existsSync(directory.file('history.ndjson'))) await rewriteReports(directory.path);
    cells[repeat.cell]?.rounds.push(done);
    addRepeat(campaign, repeat, result);
    await store.write(analyse(campaign));
    reporter.repeatEnds(cells[repeat.cell]?.name ?? '', result);
  };
  return { campaign: single, ...originals, argument, take, isResumable: false };
}
