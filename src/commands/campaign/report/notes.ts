import type { CampaignResult } from '../campaign.js';

/** Why a reader who subtracts two medians gets another figure. */
export const SHIFT_NOTE =
  'A difference is the median over all pairs of rounds, one from each side (Hodges–Lehmann), so it need not equal ' +
  'the difference of the two medians.';

/** What a reader has to know about the conditions of the experiment. */
export function listCaveats({ counts, schedule, effects }: CampaignResult): string[] {
  const busy = 'Rounds on a busy machine are in no median, comparison or baseline. Add more with --resume and --runs.';
  const unbalanced =
    'This campaign began with an earlier release, which may have run one setting after the other. A change in the ' +
    "machine's load can then look like the effect of a setting.";
  return [...(counts.busy > 0 ? [busy] : []), ...(schedule === undefined && effects.length > 0 ? [unbalanced] : [])];
}
