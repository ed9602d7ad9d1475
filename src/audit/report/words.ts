import { formatDuration } from '../../core/units.js';
import { formatStamp } from '../../core/harness-version.js';
import { describeAssumption } from '../../rules/weigh/assumptions.js';
import { isOpenWithoutDrills } from '../../rules/weigh/untested.js';
import type { Verdict } from '../../verdict/checks/result.js';
import { coded, plainText, type Card, type Span } from '../../verdict/report/document/model.js';
import { count, duration, formatDate, formatVersions, VERDICT_LABELS } from '../../verdict/report/format.js';
import {
  allDrills,
  isRecommended,
  type AuditResult,
  type DrillOutcome,
  type Finding,
  type FixStatus,
  type Measure,
  type ObjectiveOutcome,
  type Observation,
  type Remark,
  type TriedFix,
} from '../result.js';
import { formatList, sentence } from '../../core/words.js';
import { SEVERITY_TITLES } from '../../rules/rule.js';
import { describeBreak } from '../runbook/regressions.js';
import type { AuditCommand } from '../input/request.js';
import { lacksSource } from '../findings/verdict.js';

/** The words that all forms of the page share. Backticks mark code. */

/** The files alone never make a PASS. `tone`: the verdict whose colour it has. */
export function verdictLabel(result: Pick<AuditResult, 'state' | 'verdict' | 'subject' | 'files'>): {
  label: string;
  tone: AuditResult['verdict'];
} {
  const { state, verdict } = result;
  if (state === 'static' && verdict === 'fail' && lacksSource(result)) return { label: 'NO FILES', tone: verdict };
  if (state !== 'static' || verdict !== 'pass') return { label: VERDICT_LABELS[verdict], tone: verdict };
  return { label: lacksSource(result) ? 'NO FILES' : 'FILES ONLY', tone: 'inconclusive' };
}

export const OBJECTIVE_STATES = {
  met: { label: 'met', tone: 'pass' },
  missed: { label: 'missed', tone: 'fail' },
  unknown: { label: 'undecided', tone: 'inconclusive' },
} as const;

export const DRILL_TONES: Partial<Record<DrillOutcome['state'], Verdict>> = {
  passed: 'pass',
  harm: 'fail',
  error: 'fail',
};

/** The state of a drill as the pages show it. JSON keeps the released value `harm`. */
export function formatDrillState(state: DrillOutcome['state']): string {
  return state === 'harm' ? 'failed' : state;
}

const STATUS: Readonly<Record<FixStatus, string>> = {
  proven: 'proven',
  helps: 'helps, but is not enough',
  'within-spread': 'not recommended: the gain could be chance',
  'no-help': 'not recommended: it did not help',
  'not-tried': 'not tried',
};

export function describeObservation({ kind, when, text }: Observation): string {
  return `${kind === 'no-cluster' ? 'Before any fault' : when}: ${text}`;
}

function describeStatus({ status, whyNotTried, breaks }: TriedFix): string {
  if (breaks) return `not recommended: ${describeBreak(breaks)}`;
  return whyNotTried === undefined ? STATUS[status] : `${STATUS[status]}: ${whyNotTried}`;
}

/** Whether applications would have reached a second primary; empty where that is not known. */
function describeRouted({ routed, value }: Measure): string {
  if (routed === undefined) return '';
  return `${routed === 0 ? 'none' : routed === value ? 'all' : count(routed)} through the applications' endpoint`;
}

/** Adds what qualifies a measure to a text with its figure. */
export function qualify(text: string, measure: Measure): string {
  const isInflated = measure.isMachineBusy && !measure.lastsUntilHeal;
  return [text, describeRouted(measure), isInflated && 'on a busy machine'].filter(Boolean).join(', ');
}

/** What a count is of, where its unit does not say. */
const COUNTED: Readonly<Partial<Record<Measure['kind'], string>>> = {
  loss: 'lost',
  'split-brain': 'on a second primary',
  misroutes: 'on a replica',
  unanswered: 'never answered',
};

/** "160 ms (at worst 20.6 s)". The worst case is what is compared with the RTO. */
function formatWithWorst({ short, worstMs, endlessWait }: Measure): string {
  if (endlessWait !== undefined) return `${short} (at worst without end)`;
  const worst = worstMs === undefined ? short : formatDuration(worstMs);
  return worst === short ? short : `${short} (at worst ${worst})`;
}

export function describeFigure(worst: Observation): string {
  const what = worst.unit !== 'times' && COUNTED[worst.kind];
  const length = `${worst.unit === 'times' ? worst.text : formatWithWorst(worst)}${worst.unit === 'ms' && (worst.lastsUntilHeal || worst.isHealed) ? ',' : ''}`;
  return qualify([length, what, `in ${worst.drill}`].filter(Boolean).join(' '), worst);
}

/** "79 writes lost" */
function describeBriefly({ kind, short, text, unit }: Measure): string {
  return unit === 'times' ? text : [short, COUNTED[kind]].filter(Boolean).join(' ');
}

export function describeCause({ at, text }: Remark): string {
  return at === null ? sentence(text) : `\`${at}\` ${sentence(text)}`;
}

type Row = [label: string, text: string];

const ACCEPTED = 'Accepted';

function present(rows: [string, string | false | undefined][]): Row[] {
  return rows.flatMap(([label, text]): Row[] => (text ? [[label, text]] : []));
}

/** A change is never shown without these. */
export function termsOf({ preconditions, cost }: Pick<TriedFix, 'preconditions' | 'cost'>): Row[] {
  return present([
    ['Needs', preconditions?.join(' ')],
    ['Cost', cost],
  ]);
}

/** What is done about a warning: its acceptance, and its fix or why it has none. */
export function remedyRows({ accepted, restsOn, severity, fix, whyNoFix }: Remark): Row[] {
  return present([
    [ACCEPTED, accepted && `${accepted} (severity: ${SEVERITY_TITLES[severity]})`],
    // A fix has the assumption among its preconditions.
    ['Assumed', !fix && restsOn && describeAssumption(restsOn)],
    ...(fix ? fixRows(fix) : []),
    ['No fix', !fix && whyNoFix],
  ]);
}

function fixRows(fix: TriedFix): Row[] {
  const isOffered = isRecommended(fix) || fix.status === 'not-tried';
  const text = `${fix.changes.join('; ')} – ${describeStatus(fix).replace(/\.$/, '')}. ${fix.how ?? ''}`;
  return [[isOffered ? 'Fix' : 'Tried', text.trimEnd()], ...termsOf(fix)];
}

/** What the run says beyond a finding's title. Where a rule explains a time or a count, the run adds nothing. */
export function quoteRun({ harm, others, cause }: Finding): string | undefined {
  return cause
    ? [harm, ...others].find(({ unit, unended }) => unit === 'times' || unended === 'for-good')?.reason
    : harm.reason;
}

/** The rows below the title of a finding. */
export function rowsOf(finding: Finding): Row[] {
  const { harm, cause, others, advice, at, hasRivals } = finding;
  const also = new Set(others.map((one) => `${one.drill} (${describeBriefly(one)})`));
  const logLine = [harm, ...others].find((one) => one.logLine !== undefined)?.logLine;
  return present([
    ['The run', quoteRun(finding)],
    ['Log', logLine && `\`${logLine.replaceAll('`', "'")}\``],
    ['See', at !== undefined && at !== cause?.at && `\`${at}\``],
    [
      'Cause',
      cause && `\`${cause.rule}\`: ${describeCause(cause)}${hasRivals ? ' It is one of several possible causes.' : ''}`,
    ],
    ['Cause', !cause && advice === undefined && 'No rule knows its cause: see the run.'],
    ...(cause ? remedyRows(cause) : []),
    ['Advice', advice],
    ['Also in', [...also].join(', ')],
  ]);
}

export function codedRows(rows: readonly Row[]): [string, Span][] {
  // The reason for an acceptance is the user's own text, in which a backtick marks nothing.
  return rows.map(([label, text]) => [label, label === ACCEPTED ? { text } : coded(text)]);
}

export function linkToRun(text: string, run: string | null): Span {
  return run === null ? { text } : { text, href: `${run}/report.html`, markdownHref: `${run}/report.md` };
}

export function nameOfObjective({ name, limit }: ObjectiveOutcome): string {
  if (name === 'integrity') return 'A healthy cluster';
  if (name === 'one-primary') return 'One primary';
  return `${name.toUpperCase()} ${limit ?? 'as configured'}`;
}

/** "RTO 45 s and one primary", within a sentence. */
export function listObjectives(objectives: readonly ObjectiveOutcome[]): string {
  const nameOf = (one: ObjectiveOutcome): string => {
    if (one.name !== 'rto' && one.name !== 'rpo') return nameOfObjective(one).toLowerCase();
    return one.limit === null ? `the ${one.name.toUpperCase()}` : nameOfObjective(one);
  };
  return formatList(objectives.map(nameOf));
}

/** Without drills, only those that the files rule out, or that the rules could not judge. */
export function shownObjectives({ objectives, state }: Pick<AuditResult, 'objectives' | 'state'>): ObjectiveOutcome[] {
  if (state !== 'static') return objectives;
  return objectives.filter((one) => one.state === 'missed' || isOpenWithoutDrills(one));
}

/** The objectives with their notes. A reason that several share stands only with the first. */
export function objectiveCards(result: AuditResult, describe: (objective: ObjectiveOutcome) => string): Card[] {
  const shown = shownObjectives(result);
  return result.objectives.flatMap((objective): Card | Card[] => {
    if (!shown.includes(objective)) return describeForecast(objective, result);
    const { label: value, tone } = OBJECTIVE_STATES[objective.state];
    const first = shown.find(({ reason }) => reason !== undefined && reason === objective.reason) ?? objective;
    const note = first === objective ? plainText(coded(describe(objective))) : `As for ${listObjectives([first])}.`;
    return { name: nameOfObjective(objective), value, tone, note };
  });
}

function describeForecast(objective: ObjectiveOutcome, { warnings }: AuditResult): Card[] {
  if (!objective.forecast) return [];
  const { state, rules, drills, reason = '' } = objective.forecast;
  const names = formatList(
    rules.map((name) => (warnings.find(({ rule }) => rule === name)?.accepted ? `${name} (accepted)` : name)),
  );
  const card = {
    met: { value: 'likely met', note: 'forecast from the files' },
    // A warning that is not accepted has decided the objective.
    missed: {
      value: 'accepted risk',
      note: `${formatList(rules)}, in ${formatList(drills)}`,
      tone: 'inconclusive' as const,
    },
    unknown: {
      value: 'at risk',
      note: rules.length > 0 ? `${names} may miss it` : reason,
      tone: 'inconclusive' as const,
    },
  }[state];
  return [{ name: nameOfObjective(objective), ...card }];
}

/** Whether a warning stands before all others. Once drills have run, their findings do. */
export function isDecisive({ misses = [], accepted, rule }: Remark, { state, objectives }: AuditResult): boolean {
  const counts = state === 'static' || objectives.some(({ ruledOutBy }) => ruledOutBy?.includes(rule));
  return counts && misses.length > 0 && accepted === undefined;
}

function describeRuledOut(names: readonly string[] = []): string {
  return `the settings rule it out (${[...new Set(names)].join(', ')})`;
}

export function describeWorst({ worst, state, reason, ruledOutBy, except }: ObjectiveOutcome): string {
  if (reason !== undefined) return reason;
  if (state === 'missed' && !worst?.misses) return describeRuledOut(ruledOutBy);
  const seen = worst ? qualify(describeObservation(worst), worst) : '';
  return except === undefined ? seen : `${seen && sentence(seen)} ${except}`.trim();
}

/** As `describeWorst`, in a few words. */
export function describeState(objective: NonNullable<ObjectiveOutcome['after']>): string {
  const { state, worst, reason, ruledOutBy, except, withoutStandby } = objective;
  const measured = worst && describeFigure(worst);
  const note = reason ?? (state === 'missed' && !worst?.misses ? describeRuledOut(ruledOutBy) : measured);
  const commits = withoutStandby
    ? `${withoutStandby} commits without a standby, and cancelled ones`
    : 'cancelled commits';
  return [except !== undefined && `but for ${commits}`, note].filter(Boolean).join(': ');
}

/** The failures without a run: those that were not planned, were refused, or are still to come. */
export function listUnrun(result: AuditResult): AuditResult['leftOut'] {
  if (result.state === 'static') return [];
  const unrun = allDrills(result).filter(({ run }) => run === null);
  return [...result.leftOut, ...unrun.map(({ name, reason = 'Not run yet.' }) => ({ name, reason }))];
}

/** One line for each reason, with the names that share it. */
export function byReason(all: AuditResult['leftOut']): Span[] {
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, same]) =>
    coded(`${same.map(({ name }) => name).join(', ')}: ${reason}`),
  );
}

/** The outage of a drill, and its other harms: "25.8 s; 3 writes lost". */
export function describeMeasures(measures: readonly Measure[]): string {
  const others = measures.filter(({ kind, isHarm, value }) => kind !== 'outage' && (isHarm || value > 0));
  const outage = measures.find(({ kind, doubt }) => kind === 'outage' && doubt === undefined);
  return [outage ? formatWithWorst(outage) : 'unknown', ...new Set(others.map(describeBriefly))].join('; ');
}

export function commandOf({ record }: AuditResult): AuditCommand {
  return record ? 'drill' : 'audit';
}

export function describeAudit(result: AuditResult): string {
  const { subject, clusterName, versions, seed, state, durationMs, record, startedAt } = result;
  const ofRuns = state === 'static' ? [] : [`seed ${seed}`, `took ${duration(durationMs)}`];
  const copy = state === 'static' ? subject : `a copy of ${clusterName ?? 'your cluster'} (${subject})`;
  const what = record ? [`the real cluster ${record.cluster} (${record.place})`, formatDate(startedAt)] : [copy];
  return [...what, versions && formatVersions(versions), ...ofRuns, ...formatStamp(result)].filter(Boolean).join(' · ');
}
