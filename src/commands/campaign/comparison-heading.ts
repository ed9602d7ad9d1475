import { capitalize, formatList } from '../../core/words.js';
import { plural } from '../../core/units.js';
import type { CampaignResult, Effect } from './campaign.js';
import { formatStatistic } from './format-measures.js';
import { quoteValue } from './names.js';

/** "Writes were down for 24.4 s with new.yml, instead of 31.2 s with now.yml." The effects share their reference. */
export function describeMedians(effects: readonly Effect[]): string {
  const [first] = effects;
  if (!first) return '';
  const { setting, from, medians, isDifferent } = first;
  const what = medians.measure === 'harmlessCut' ? 'the longest harmless cut was' : 'writes were down for';
  const inAll = medians.measure === 'downtime' ? ' in all' : '';
  const before = `${formatStatistic(medians.before, 'p50Ms')} with ${quoteValue(setting, from)}`;
  const others = effects.map(
    (one) => `${formatStatistic(one.medians.after, 'p50Ms')}${inAll} with ${quoteValue(setting, one.to)}`,
  );
  if (!isDifferent) return `No difference was found: ${what} ${formatList([...others, before])}.`;
  return `${capitalize(what)} ${formatList(others)}, instead of ${before}.`;
}

/** A heading is quoted alone, so it has the price beside the gain. */
export function describeNewRisks(campaigns: readonly Pick<CampaignResult, 'effects' | 'comparison'>[]): string {
  const compared = campaigns.flatMap(({ effects, comparison }) => [...effects, ...(comparison?.cells ?? [])]);
  const risks = compared.flatMap(({ delta }) => delta?.newRisks ?? []).filter(({ isAccepted }) => !isAccepted);
  const { size } = new Set(risks.map(({ rule, of }) => `${rule} ${of}`));
  return size === 0 ? '' : `There ${size === 1 ? 'is' : 'are'} ${plural(size, 'new risk')}.`;
}
