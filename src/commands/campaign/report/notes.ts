import { plural } from '../../../core/units.js';
import type { CampaignResult, Counts } from '../campaign.js';
import { formatCounts } from '../format-measures.js';

const NOT_OF_MEDIANS =
  'A difference is the typical one between two rounds, so it need not equal the difference of the two medians.';

/** How the differences were found, and why a reader who subtracts two medians gets another figure. */
export function describeMethod(campaigns: readonly CampaignResult[]): string {
  const compared = campaigns.flatMap(({ effects, comparison }) => [...effects, ...(comparison?.cells ?? [])]);
  const shifts = compared.flatMap(({ changes, measure }) => changes[measure] ?? []);
  const sentences = [
    shifts.some(({ pairs }) => pairs !== undefined) &&
      'Rounds whose faults came at the same point of the HA loop are compared in pairs.',
    NOT_OF_MEDIANS,
    shifts.length > 1 && 'The risk that any of these claims a false difference is at most 5 %.',
  ];
  return sentences.filter(Boolean).join(' ');
}

/** How the rounds of all campaigns ended, unless each passed and counts, on an idle machine. */
export function describeTally(campaigns: readonly CampaignResult[]): string | false {
  const sum = (name: keyof Counts): number => campaigns.reduce((total, { counts }) => total + (counts[name] ?? 0), 0);
  const [first] = campaigns;
  if (!first || (sum('pass') === sum('asked') && sum('busy') === 0 && sum('counted') === sum('done'))) return false;
  const sums = Object.keys(first.counts).map((name) => [name, sum(name as keyof Counts)]);
  return `${formatCounts(Object.fromEntries(sums) as Counts)}.`;
}

/** What a reader has to know about the conditions of the experiment. */
export function listCaveats({ counts: { confirmations }, cells, schedule, effects }: CampaignResult): string[] {
  const replaced = cells.flatMap(({ rounds }) => rounds).filter((round) => round.replaced?.length).length;
  const repeats = [
    replaced > 0 &&
      `Load on the machine disturbed ${plural(replaced, 'round')}, so ${replaced === 1 ? 'it was' : 'they were'} run again.`,
    confirmations > 0 &&
      `${plural(confirmations, 'further round')} checked whether the busy machine had caused a bad result.`,
  ].filter((text) => text !== false);
  const unbalanced =
    'This campaign began with an earlier release, which may have run one setting after the other. A change in the ' +
    "machine's load can then look like the effect of a setting.";
  return [...repeats, ...(schedule === undefined && effects.length > 0 ? [unbalanced] : [])];
}
