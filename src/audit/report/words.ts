import { duration, formatVersions } from '../../report/format.js';
import type { Measure } from '../measures.js';
import {
  isRecommended,
  type AuditResult,
  type DrillOutcome,
  type Finding,
  type FixStatus,
  type ObjectiveOutcome,
  type Observation,
  type Remark,
  type TriedFix,
} from '../result.js';

/** The words that all forms of the page share. Backticks mark code. */

export const LIMITS_TITLE = 'What this audit cannot show';

export function warningsTitle({ state }: AuditResult): string {
  return state === 'static' ? 'What the files show' : 'In the files, and shown by no drill';
}

const STATUS: Readonly<Record<FixStatus, string>> = {
  proven: 'proven',
  helps: 'helps, but is not enough',
  'within-spread': 'not recommended: the gain could be chance',
  'no-help': 'not recommended: it did not help',
  'not-tried': 'not tried',
};

function sentence(text: string): string {
  const first = /^[a-z]+(?=[ ,:])/.test(text) ? text.charAt(0).toUpperCase() : text.charAt(0);
  return `${first}${text.slice(1)}${/[.?!]$/.test(text) ? '' : '.'}`;
}

export function describeObservation({ when, text }: Observation): string {
  return `${when}: ${text}`;
}

function describeStatus({ status, whyNotTried }: TriedFix): string {
  return whyNotTried === undefined ? STATUS[status] : `${STATUS[status]}: ${whyNotTried}`;
}

function describeCause({ at, text }: Remark): string {
  return at === null ? sentence(text) : `\`${at}\` ${sentence(text)}`;
}

/** The rows below the title of a finding. */
export function rowsOf({ cause, others, advice }: Finding): [label: string, text: string][] {
  const fix = cause?.fix;
  const isOffered = isRecommended(fix) || fix?.status === 'not-tried';
  const also = others.map(({ drill, kind, short }) => `${drill} (${KIND[kind]} ${short})`);
  const rows: [string, string | false | undefined][] = [
    ['Cause', cause && describeCause(cause)],
    [isOffered ? 'Fix' : 'Tried', fix && `${fix.changes.join(', ')} – ${describeStatus(fix)}`],
    ['Needs', fix?.preconditions?.join(' ')],
    ['Cost', fix?.cost],
    ['Advice', advice],
    ['Also in', also.length > 0 && also.join(', ')],
  ];
  return rows.flatMap(([label, text]) => (text ? [[label, text] as [string, string]] : []));
}

export function describeWarning(warning: Remark): string {
  const { fix } = warning;
  if (!fix) return describeCause(warning);
  const needs = fix.preconditions?.length ? ` Needs: ${fix.preconditions.join(' ')}` : '';
  return `${describeCause(warning)} Change: ${fix.changes.join(', ')} (${describeStatus(fix)}).${needs} Cost: ${fix.cost}`;
}

const KIND: Readonly<Record<Measure['kind'], string>> = {
  'split-brain': 'stale:',
  loss: 'lost:',
  misroutes: 'misrouted:',
  outage: 'down',
  hang: 'hung',
  'no-cluster': 'the twin',
  unanswered: 'never answered:',
  'no-route': 'route',
  'no-lead': 'lead',
  stuck: 'a node',
  'failed-check': 'a check',
  failover: 'leader',
  'stale-reads': 'stale reads',
};

export function nameOfObjective({ name, limit }: ObjectiveOutcome): string {
  if (name === 'one-primary') return 'One primary';
  return `${name.toUpperCase()} ${limit ?? 'as configured'}`;
}

export function describeWorst({ worst, state }: ObjectiveOutcome): string {
  if (state === 'missed' && !worst?.misses) return 'the settings rule it out';
  return worst ? describeObservation(worst) : '';
}

/** What a drill has measured: its harms, or else its outage. */
export function describeDrill({ state, reason, measures }: DrillOutcome): string {
  const harms = measures.filter(({ isHarm, doubt }) => isHarm && doubt === undefined);
  if (state === 'harm') return harms.map(({ text }) => text).join('; ');
  if (state === 'passed') return measures.find(({ kind }) => kind === 'outage')?.text ?? '';
  return reason ?? '';
}

export function remedySteps({ remedies }: AuditResult): { what: string; command?: string }[] {
  const { patchCommand, editConfig, byHand } = remedies;
  return [
    ...(patchCommand === null ? [] : [{ what: 'The files:', command: patchCommand }]),
    ...(editConfig === null
      ? []
      : [{ what: 'A running cluster, which ignores `bootstrap.dcs`:', command: editConfig }]),
    ...byHand.map((text) => ({ what: `By hand: ${text}` })),
  ];
}

export function describeAudit({ subject, versions, seed, state, durationMs }: AuditResult): string {
  const ofRuns = state === 'static' ? [] : [`seed ${seed}`, `took ${duration(durationMs)}`];
  return [subject, versions && formatVersions(versions), ...ofRuns].filter(Boolean).join(' · ');
}

/** The before-and-after picture of a finding. Shares are of the longest bar, or of the objective beyond it. */
export interface Picture {
  bars: { label: string; observation: Observation; share: number }[];
  rtoShare: number | null;
}

export function pictureOf({ harm, cause }: Finding, rtoMs: number | null): Picture {
  const after = cause?.fix?.after;
  // The length of what only the heal has ended is that of the drill.
  const limit = (harm.kind === 'outage' || harm.kind === 'hang') && !harm.lastsUntilHeal ? rtoMs : null;
  const whole = Math.max(harm.value, after?.value ?? 0, limit ?? 0) || 1;
  const bar = (label: string, observation: Observation): Picture['bars'][number] => {
    return { label, observation, share: observation.value / whole };
  };
  return { bars: [bar('Now', harm), ...(after ? [bar('With fix', after)] : [])], rtoShare: limit && limit / whole };
}
