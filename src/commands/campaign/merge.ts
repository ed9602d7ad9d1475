import { existsSync } from 'node:fs';
import { copyFile, cp } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { wallNow } from '../../core/clock.js';
import { UsageError } from '../../core/errors.js';
import { difference, differencesFrom } from './baseline-subject.js';
import { CampaignStore, readCampaignDirectory } from './store.js';
import type { Attempt, Campaign, Cell, Round } from './campaign.js';
import { listOtherAttempts } from './load-delay.js';

/** A campaign of one machine, as its directory has it. */
interface Part {
  directory: string;
  campaign: Campaign;
}

/** A round, and the directory of its campaign. */
interface Found {
  round: Round;
  from: string;
}

/**
 * Joins campaigns that ran apart into a new directory under `out`: the same scenario and settings, and other seeds. A
 * seed that several have counts once. The campaigns themselves stay as they are.
 * @throws UsageError `MERGE` for campaigns that measured something else, and as readCampaignDirectory.
 */
export async function mergeCampaigns(
  directories: readonly string[],
  out: string,
): Promise<{ campaign: Campaign; store: CampaignStore; doubled: number }> {
  const parts = await Promise.all(
    directories.map(async (directory) => ({
      directory,
      campaign: await readCampaignDirectory(directory),
    })),
  );
  const [first, ...others] = parts;
  if (!first || others.length === 0) {
    throw new UsageError('expected the directories of at least two campaigns', { code: 'MERGE' });
  }
  for (const other of others) requireSame(first, other);
  const startedAt = parts.map(({ campaign }) => campaign.startedAt).sort()[0] ?? first.campaign.startedAt;
  const cells = first.campaign.cells.map((cell) => ({ cell, found: roundsOf(cell, parts) }));
  const runs = Math.max(...cells.map(({ found }) => found.length));
  if (runs === 0) throw new UsageError('expected campaigns with rounds, got none of them', { code: 'MERGE' });
  requireFiles(
    first.directory,
    cells.flatMap(({ found }) => found),
  );
  const lastSeed = Math.max(...cells.flatMap(({ found }) => found.map(({ round }) => round.seed)));
  // So that further rounds, with --resume, have seeds of their own in each cell.
  const seed = lastSeed + 1 - Math.min(...cells.map(({ found }) => found.length));
  const store = CampaignStore.create(out, first.campaign.scenario, seed, wallNow());
  await copyFile(join(first.directory, 'scenario.yaml'), store.file('scenario.yaml'));
  const merged: Cell[] = [];
  for (const [index, { cell, found }] of cells.entries()) {
    const rounds: Round[] = [];
    for (const [position, { round, from }] of found.entries()) {
      const target = store.roundDirectory(index + 1, cell.name, position + 1);
      const copy = async (attempt: Attempt, to: string): Promise<Attempt> => {
        await cp(join(from, attempt.directory), to, { recursive: true, force: true });
        return { ...attempt, round: position + 1, directory: store.inside(to) };
      };
      const own: Round = await copy(round, target.path);
      let repeats = 0;
      for (const key of ['replaced', 'confirmations'] as const)
        if (round[key])
          own[key] = await Promise.all(round[key].map((one) => copy(one, `${target.path}-repeat-${++repeats}`)));
      rounds.push(own);
    }
    merged.push({ ...cell, rounds });
  }
  const all = parts.flatMap(({ campaign }) => campaign.cells.flatMap(({ rounds }) => rounds));
  const doubled = all.length - merged.flatMap(({ rounds }) => rounds).length;
  const schedule = parts.every(({ campaign }) => campaign.schedule === 'balanced') ? 'balanced' : undefined;
  return {
    campaign: { ...first.campaign, startedAt, seed, schedule, runs, state: 'complete', cells: merged },
    store,
    doubled,
  };
}

/** @throws UsageError `MERGE` for a campaign that was copied without the folders of its rounds. */
function requireFiles(first: string, found: readonly Found[]): void {
  const folders = found.flatMap(({ round, from }) =>
    [round, ...listOtherAttempts(round)].map(({ directory }) => join(from, directory)),
  );
  const missing = [join(first, 'scenario.yaml'), ...folders].find((path) => !existsSync(path));
  if (missing === undefined) return;
  throw new UsageError(`expected the whole directory of each campaign, but ${missing} is missing`, {
    code: 'MERGE',
    hint: 'Copy each campaign with its scenario.yaml and its folder rounds.',
  });
}

/** The rounds of a cell in all parts, in the order of their seeds. */
function roundsOf({ chosen }: Cell, parts: readonly Part[]): Found[] {
  const bySeed = new Map<number, Found>();
  for (const { campaign, directory } of parts) {
    for (const round of campaign.cells.find((cell) => isDeepStrictEqual(cell.chosen, chosen))?.rounds ?? []) {
      const host = round.host ?? campaign.host;
      const found = { round: { ...round, ...(host ? { host } : {}) }, from: directory };
      const known = bySeed.get(round.seed);
      if (!known || supersedes(round, known.round)) bySeed.set(round.seed, found);
    }
  }
  return [...bySeed.values()].sort((a, b) => a.round.seed - b.round.seed);
}

/** Whether a round takes the place of one with the same seed that measured nothing. A failure always stays. */
function supersedes(round: Round, known: Round): boolean {
  if (known.verdict === 'error') return true;
  return known.isMachineBusy === true && known.leftOut !== null && known.verdict !== 'fail' && round.leftOut === null;
}

function requireSame(first: Part, other: Part): void {
  const differs = differencesFrom(first.campaign, other.campaign);
  if (!isDeepStrictEqual(first.campaign.matrix, other.campaign.matrix)) differs.push('the settings of the matrix');
  const [here, there] = [first, other].map(({ campaign }) => campaign.versions);
  if (here && there) differs.push(...difference('versions', here, there));
  if (differs.length === 0) return;
  const lines = differs.map((line) => `  ${line}`).join('\n');
  throw new UsageError(`${other.directory} is another campaign than ${first.directory}:\n${lines}`, {
    code: 'MERGE',
    hint: 'Only campaigns of the same scenario with the same settings and versions can be merged.',
  });
}
