import { coded, plainText, strong, type Block } from '../../verdict/report/document/model.js';
import { toLines, type Screen } from '../../verdict/report/document/terminal.js';
import { plural } from '../../core/units.js';
import { colorsFor, columns, oneLine } from '../../verdict/report/terminal/text.js';
import { formatList, sentence } from '../../core/words.js';
import { SEVERITY_TITLES } from '../../rules/rule.js';
import type { AuditResult, Finding, FixStatus, ObjectiveOutcome, Remark } from '../result.js';
import { lacksSource } from '../findings/verdict.js';
import {
  describeFigure,
  describeState,
  isDecisive,
  listObjectives,
  objectiveCards,
  OBJECTIVE_STATES,
  qualify,
  quoteRun,
} from './words.js';

/** The terminal's short form. It names no change, since a change is never shown without its preconditions and cost. */

interface Item {
  group: string;
  title: string;
  /** What a drill has measured. */
  measured?: string;
  /** The whole sentence behind the title, shown if there is room. */
  detail?: string | undefined;
  /** Its place first. None of them is wrapped. */
  tags: string[];
}

const [INDENT, HANGING] = ['  ', '    '];
const BETWEEN = ' · ';

/** The rows that lines take on a screen, which wraps a long path by itself. */
export function heightOf(groups: readonly (readonly string[])[], width: number): number {
  const shown = groups.filter((lines) => lines.length > 0);
  return shown.flat().reduce((sum, line) => sum + Math.max(1, Math.ceil(columns(line) / width)), shown.length);
}

/**
 * Findings and warnings, the gravest first, in at most `room` rows. Nothing is cut: where room is short, the mildest
 * items keep only their titles, and then are only counted. Findings and deciding warnings are listed even beyond the room.
 */
export function compactLists(result: AuditResult, screen: Screen, room: number): string[][] {
  const items = itemsOf(result);
  const fits = (groups: string[][]): boolean => heightOf(groups, screen.width) <= room;
  const short = items.map((item): Item => ({ ...item, detail: undefined }));
  for (let whole = items.length; whole >= 0; whole -= 1) {
    const groups = groupsOf([...items.slice(0, whole), ...short.slice(whole)], screen);
    if (fits(groups)) return groups;
  }
  const decisive = result.warnings.filter((one) => isDecisive(one, result));
  const least = Math.max(1, result.findings.length + decisive.length);
  for (let count = Math.max(least, items.length - 1); ; count -= 1) {
    const groups = [...groupsOf(short.slice(0, count), screen), toLines(describeOmitted(items.slice(count)), screen)];
    if (count === least || fits(groups)) return groups;
  }
}

function describeOmitted(items: readonly Item[]): string {
  return items.length === 0 ? '' : `${items.length} more in the report, and with --verbose.`;
}

function groupsOf(items: readonly Item[], screen: Screen): string[][] {
  return [...Map.groupBy(items, ({ group }) => group)].map(([group, same]) => [
    ...toLines(strong(group), screen),
    ...same.flatMap((item) => linesOf(item, screen)),
  ]);
}

function linesOf({ title, measured, detail, tags }: Item, screen: Screen): string[] {
  const { dim } = colorsFor(screen.color);
  const width = screen.width - HANGING.length;
  const wrapped = (text: string | undefined): string[] => toLines(plainText(coded(text)), { ...screen, width });
  const inOne = oneLine([title, ...tags].join(BETWEEN));
  if (tags.length > 0 && !measured && !detail && columns(INDENT + inOne) <= screen.width) return [INDENT + inOne];
  const [first = '', ...rest] = wrapped(title);
  const tagLines = tags.map(oneLine).reduce<string[]>((lines, tag) => {
    const joined = [...lines.slice(-1), tag].join(BETWEEN);
    return columns(joined) <= width ? [...lines.slice(0, -1), joined] : [...lines, tag];
  }, []);
  const below = [...rest, ...wrapped(measured), ...wrapped(detail).map(dim), ...tagLines];
  return [INDENT + first, ...below.map((line) => HANGING + line)];
}

function itemsOf(result: AuditResult): Item[] {
  const { findings, warnings } = result;
  const accepted = warnings.filter((one) => one.accepted !== undefined).map(({ rule }) => rule);
  const ofWarning = (warning: Remark): Item => ({
    group: `In the ${lacksSource(result) ? 'defaults' : 'files'}: ${isDecisive(warning, result) ? 'misses an objective' : SEVERITY_TITLES[warning.severity]}`,
    title: warning.title,
    detail: sentence(warning.text),
    tags: [
      warning.at ?? [],
      warning.rule,
      warning.restsOn
        ? `not certain without ${warning.restsOn.command === undefined ? warning.restsOn.option : 'the running cluster'}`
        : [],
    ].flat(),
  });
  return [
    ...findings.map(ofFinding),
    ...warnings.filter((one) => one.accepted === undefined).map(ofWarning),
    ...(accepted.length > 0 ? [{ group: 'Accepted', title: accepted.join(', '), tags: [] }] : []),
  ];
}

function ofFinding(finding: Finding): Item {
  const { harm, cause, at, advice, hasRivals } = finding;
  const tags = [
    cause?.at ?? at,
    cause ? cause.rule : advice === undefined && 'no rule knows its cause',
    hasRivals === true && 'one possible cause',
    cause?.accepted !== undefined && 'accepted',
    cause && describeFix(finding),
  ];
  return {
    group: 'Shown by the runs',
    title: cause ? cause.title : harm.when,
    measured: qualify(`${harm.drill}: ${harm.text}`, harm),
    detail: cause ? undefined : (advice ?? (harm.unit === 'times' ? quoteRun(finding) : undefined)),
    tags: tags.filter((tag) => typeof tag === 'string'),
  };
}

const FIX: Readonly<Record<FixStatus, string>> = {
  proven: 'fix proven',
  helps: 'its fix helps, but is not enough',
  'within-spread': 'the gain of its fix could be chance',
  'no-help': 'its fix did not help',
  'not-tried': 'fix not tried',
};

/** What the drills say of the fix of a finding, in a few words. */
function describeFix({ cause, isUnreachable }: Finding): string {
  if (isUnreachable) return 'no setting meets the objective';
  return cause?.fix ? FIX[cause.fix.status] : 'no fix of its own';
}

/** Each objective in a few words. */
export function objectiveSummary(result: AuditResult): Block {
  const describe = (objective: ObjectiveOutcome): string =>
    [describeState(objective), result.record && describeSoFar(objective)].filter(Boolean).join(' ');
  return [{ cards: objectiveCards(result, describe) }, describeAfter(result.objectives)];
}

/** The reason why the RTO is undecided has no figure. */
function describeSoFar({ name, reason, worst }: ObjectiveOutcome): string | undefined {
  return name === 'rto' && reason !== undefined && worst ? `So far: ${describeFigure(worst)}.` : undefined;
}

function describeAfter(objectives: readonly ObjectiveOutcome[]): string {
  const later = objectives.flatMap(({ after, ...now }) => (after ? { ...now, state: after.state } : []));
  if (later.length === 0) return '';
  if (later.every(({ state }) => state === 'met')) return 'After the runbook, the twin met all objectives.';
  const parts = [...Map.groupBy(later, ({ state }) => OBJECTIVE_STATES[state].label)].map(
    ([label, same]) => `${listObjectives(same)} ${same.length > 1 ? 'are' : 'is'} ${label}`,
  );
  return `After the runbook, ${parts.join('; ')}.`;
}

/** Points to what the short form never has. */
export function describeRest({ cluster, limits, findings, warnings }: AuditResult): string {
  const assumed = cluster?.assumptions.length ?? 0;
  const parts = [
    ...([...findings.map(({ cause }) => cause), ...warnings].some((one) => one?.fix) ? ['each fix with its cost'] : []),
    ...(assumed > 0 ? [plural(assumed, 'assumption')] : []),
    ...(limits.length > 0 ? [plural(limits.length, 'limit')] : []),
  ];
  return parts.length === 0 ? '' : sentence(`the report and --verbose have ${formatList(parts)}`);
}
