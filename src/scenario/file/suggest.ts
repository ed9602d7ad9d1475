import { didYouMean } from '../../core/nearest.js';
import { FORMER_NAMES } from './former-names.js';
import { UsageError } from '../../core/errors.js';

/** The end of a message about an unknown scenario, as `didYouMean` gives it. It also knows the former names. */
export function suggestScenarios(name: string, scenarios: readonly string[]): string {
  return FORMER_NAMES.has(name) ? `: did you mean ${FORMER_NAMES.get(name)}?` : didYouMean(name, scenarios);
}

/** @throws UsageError `TAG_UNKNOWN` if none of the scenarios has the tag. */
export function requireTag(tag: string, scenarios: readonly { tags: readonly string[] }[]): void {
  const known = [...new Set(scenarios.flatMap(({ tags }) => tags))].sort();
  if (known.includes(tag)) return;
  throw new UsageError(`expected a tag (${known.join(', ')}), got ${tag}${didYouMean(tag, known)}`, {
    code: 'TAG_UNKNOWN',
  });
}
