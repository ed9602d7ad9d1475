import type { CampaignResult, Cell, CellComparison, Distribution } from '../campaign.js';
import { distributionOf } from '../analyse.js';
import { chooseMain } from '../measures.js';
import { nameCell } from '../names.js';
import { groupRounds } from '../groups.js';

/** A campaign whose rounds are marked as the statistics count them. In a series it has a directory of its own. */
export type Member = CampaignResult & { directory?: string };

/** One scenario on one configuration: a bar of the chart. */
export interface Entry {
  /** What tells it from the other entries; empty if it is the only one. */
  name: string;
  campaign: Member;
  cell: Cell;
  main: ReturnType<typeof chooseMain>;
  distribution: Distribution | undefined;
  comparison: CellComparison | undefined;
  /** Its cell is that of the campaign's baseline. */
  isBaseline?: true;
}

export function listEntries(campaigns: readonly Member[]): Entry[] {
  return campaigns.flatMap((campaign) => {
    const { scenario, cells, analysis, comparison } = campaign;
    const main = chooseMain(cells);
    return cells.map((cell, index) => ({
      name: [campaigns.length > 1 && scenario, cells.length > 1 && nameCell(cell)].filter(Boolean).join(', '),
      campaign,
      cell,
      main,
      distribution: analysis[index]?.distributions.find(({ measure }) => measure === main),
      comparison: comparison?.cells.find((one) => one.cell === cell.name),
    }));
  });
}

/** Whether the entries are compared with each other, or with a baseline. */
export function isComparison(entries: readonly Entry[]): boolean {
  return entries.some(({ campaign }) => campaign.effects.length > 0 || campaign.comparison !== null);
}

/** An entry as the chart shows it: below the bar of its baseline, if it has one. */
export function addBaseline(entry: Entry): Entry[] {
  const { name, main, comparison } = entry;
  const cell = comparison?.baselineCell;
  if (!cell) return [entry];
  const distribution = distributionOf(cell.rounds, main) ?? undefined;
  return [
    { ...entry, name: `${name && `${name}, `}baseline`, cell, distribution, isBaseline: true },
    { ...entry, name: name || 'now' },
  ];
}

/** An entry for each group of its rounds that lost other roles. Empty if they all lost the same. */
export function listGroups(entry: Entry): Entry[] {
  const { groups } = groupRounds(entry.cell.rounds);
  return (groups.length > 1 ? groups : []).map(({ name, rounds }) => ({
    ...entry,
    name,
    cell: { ...entry.cell, rounds },
    distribution: distributionOf(rounds, entry.main) ?? undefined,
  }));
}

/** One text if all entries have the same. Otherwise each text follows the configurations or scenarios that have it. */
export function listDistinct(entries: readonly Entry[], describe: (entry: Entry) => string): string[] {
  const labels: ((entry: Entry) => string)[] = [
    () => '',
    ({ cell }) => nameCell(cell),
    ({ campaign }) => campaign.scenario,
    ({ name }) => name,
  ];
  const decides = (label: (entry: Entry) => string): boolean =>
    entries.every((a) => entries.every((b) => label(a) !== label(b) || describe(a) === describe(b)));
  const label = labels.find(decides) ?? (({ name }: Entry) => name);
  return [...new Set(entries.map(describe))].filter(Boolean).map((text) => {
    const owners = [...new Set(entries.filter((entry) => describe(entry) === text).map(label))].join(', ');
    return owners === '' ? text : `${owners}: ${text}`;
  });
}
