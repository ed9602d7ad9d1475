import type { Check, FailedPart } from './result.js';

/** Returns what has failed within a failed check, so that two runs can be compared. */
export function listFailedParts(check: Check): FailedPart[] {
  if (check.failures) return check.failures;
  const { name, expected, measured, reason = `${name}: expected ${expected}, measured ${measured}` } = check;
  const missed = check.limits?.filter(({ verdict }) => verdict === 'fail') ?? [];
  if (missed.length > 0)
    return missed.map((one) => ({ key: `${name} ${one.name}`, reason: `${one.name}: ${one.measured}` }));
  // Equal runs differ in their figures, and in the numbers of their nodes.
  const found = check.excessMs === undefined ? measured.replaceAll(/\d[\d.,]*(?: (?:ms|s|min)\b)?/g, '#') : 'too long';
  return [{ key: [name, found, ...(check.harms ?? [])].join(' '), reason }];
}
