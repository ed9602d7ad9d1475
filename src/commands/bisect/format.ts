import type { Bisection, Tested } from './bisect.js';
import { formatTally } from './sequential.js';

/** The result of a bisection as text: the commit, the rate on both sides, and each tested commit in order. */
export function formatBisection({ found, isFix, tested, sides, log }: Bisection): string {
  const [only] = found;
  const did = isFix ? 'fixed it' : 'introduced it';
  const head =
    found.length === 1 && only
      ? [`This commit ${did}:`, `  ${only.subject}`, `  ${only.commit}`]
      : [`One of these ${found.length} commits ${did}:`, ...found.map(({ subject }) => `  ${subject}`)];
  return [
    ...head,
    '',
    `With the bug ${formatTally(sides.bad)}, without it ${formatTally(sides.good)}.`,
    '',
    'Tested, in this order:',
    ...tested.map(testedLine),
    '',
    'For `git bisect replay`:',
    log,
    '',
  ].join('\n');
}

function testedLine({ subject, tally, verdict }: Tested): string {
  return `  ${(verdict ?? 'skipped').padEnd(8)}${formatTally(tally).padEnd(22)}${subject}`;
}
