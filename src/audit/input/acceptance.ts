import type { Severity } from '../../deployment/fix.js';
import { bySeverity } from '../../rules/rule.js';
import type { Plan } from '../plan/plan.js';
import type { AuditResult } from '../result.js';
import { markAccepted, type Acceptances } from '../../rules/weigh/acceptances.js';

/** Marks the warnings, and keeps all of them: what they rule out stays missed, but for a single proxy. */
export function withAcceptances(plan: Plan, accepted: Acceptances = {}): Plan {
  return { ...plan, warnings: markAccepted(plan.warnings, accepted) };
}

/** The names of the warnings of that severity or worse that are certain and not accepted, also the causes of findings. */
export function unacceptedIn(
  { warnings, findings }: Pick<AuditResult, 'warnings' | 'findings'>,
  severity: Severity,
): string[] {
  const remarks = [...findings.flatMap(({ cause }) => cause ?? []), ...warnings];
  const grave = remarks.filter(
    (one) => one.accepted === undefined && !one.restsOn && bySeverity(one, { severity }) <= 0,
  );
  return [...new Set(grave.map(({ rule }) => rule))];
}

/** The accepted names that no warning, cause of a finding or untested part has. */
export function unmatchedIn(
  { warnings, findings, untestedParts = [] }: Pick<AuditResult, 'warnings' | 'findings' | 'untestedParts'>,
  accepted: Acceptances = {},
): string[] {
  const remarks = [...warnings, ...findings.map(({ cause }) => cause)];
  return Object.keys(accepted).filter(
    (name) => !remarks.some((one) => one?.rule === name) && !untestedParts.some((one) => one.name === name),
  );
}
