import { grouped } from '../../../verdict/judge/events/grouped.js';
import { coded, plainText, strong, type Block, type Card } from '../../../verdict/report/document/model.js';
import { toLines, type Screen } from '../../../verdict/report/document/terminal.js';
import { formatCount } from '../../../verdict/report/format.js';
import { clip, colorsFor, wrap } from '../../../verdict/report/terminal/text.js';
import { formatList } from '../../../verdict/rules/describe.js';
import { SEVERITY_TITLES } from '../../../verdict/rules/rule.js';
import { NO_RULE } from '../findings.js';
import { CORRECT_LINE } from '../ignored-lines.js';
import type { AuditResult, Finding, FixStatus, ObjectiveOutcome, Remark } from '../result.js';
import { describeDrill, describeState, nameOfObjective, OBJECTIVE_STATES, openDrills, sentence } from './words.js';

/** The terminal's short form. It names no change, since a change is never shown without its preconditions and cost. */

interface Item {
  title: string;
  /** What a person looks it up by. */
  name: string;
  /** The first begins with the name. */
  paragraphs: string[];
}

const INDENT = 2;
const HANGING = 4;
/** The lists keep their whole sentences as long as they take no more lines than this. */
const FEW_LINES = 12;

const FIX: Readonly<Record<FixStatus, string>> = {
  proven: 'fix proven',
  helps: 'its fix helps, but is not enough',
  'within-spread': 'the gain of its fix could be chance',
  'no-help': 'its fix did not help',
  'not-tried': 'fix not tried',
};

/** Findings and warnings, the gravest first, as groups of at most `room` lines in all. What does not fit is counted. */
export function compactLists(result: AuditResult, screen: Screen, room: number): string[][] {
  const items = itemsOf(result);
  const fits = (groups: string[][], most: number): boolean => groups.flat().length + groups.length - 1 <= most;
  const whole = groupsOf(items, screen, Infinity);
  if (fits(whole, Math.min(FEW_LINES, room))) return whole;
  for (let count = items.length; ; count -= 1) {
    const rest = items.slice(count).map(({ name }) => name);
    const more = shortened(`${rest.length} more in the report: ${rest.join(', ')}`, screen.width, 2);
    const groups = [...groupsOf(items.slice(0, count), screen, 2), ...(rest.length > 0 ? [more] : [])];
    if (count <= 1 || fits(groups, room)) return groups;
  }
}

function groupsOf(items: readonly Item[], screen: Screen, mostLines: number): string[][] {
  const { bold } = colorsFor(screen.color);
  const linesOf = ({ name, paragraphs }: Item): string[] =>
    paragraphs
      .flatMap((text) => shortened(plainText(coded(text)), screen.width - HANGING, mostLines / paragraphs.length))
      .map((line, index) =>
        index === 0 ? ' '.repeat(INDENT) + line.replace(name, () => bold(name)) : ' '.repeat(HANGING) + line,
      );
  return [...grouped(items, ({ title }) => title)].map(([title, same]) => [
    ...toLines(strong(title), screen),
    ...same.flatMap(linesOf),
  ]);
}

function shortened(text: string, width: number, mostLines: number): string[] {
  const lines = wrap(text, width);
  if (lines.length <= mostLines) return lines;
  const [last = ''] = wrap(lines.slice(mostLines - 1).join(' '), width - 2);
  return [...lines.slice(0, mostLines - 1), `${last} …`];
}

function itemsOf(result: AuditResult): Item[] {
  const { findings, warnings } = result;
  const accepted = warnings.filter((one) => one.accepted !== undefined).map(({ rule }) => rule);
  const item = (title: string, name: string, text: string): Item => ({ title, name, paragraphs: [name + text] });
  const ofWarning = ({ rule, severity, at, text }: Remark): Item =>
    // The report has the place of each node.
    item(
      `In the files: ${SEVERITY_TITLES[severity]}`,
      rule,
      `${formatPlace(at)}: ${text.replaceAll(/ \([^\s()]+:\d+\)/g, '')}`,
    );
  return [
    ...findings.filter(({ standsApart }) => !standsApart).map(ofFinding),
    ...warnings.filter((one) => one.accepted === undefined).map(ofWarning),
    ...openDrills(result).map((one) => item('Without a result', one.name, `: ${describeDrill(one)}`)),
    ...findings
      .filter(({ standsApart }) => standsApart)
      .map(({ harm }) => item('No configuration survives (it decides nothing)', harm.drill, `: ${harm.text}`)),
    ...(accepted.length > 0 ? [item('Accepted', accepted.join(', '), '')] : []),
  ];
}

function ofFinding({ harm, cause, at, advice, hasRivals, isUnreachable }: Finding): Item {
  const name = cause?.rule ?? harm.drill;
  const fix = isUnreachable ? 'no setting reaches it' : cause?.fix ? FIX[cause.fix.status] : 'no fix of its own';
  const known = advice === CORRECT_LINE ? 'correct the line' : 'the clients need timeouts';
  const instead = advice === NO_RULE ? 'no rule knows its cause' : known;
  const notes = [
    cause ? `in ${harm.drill}${hasRivals ? ', as one possible cause' : ''}` : instead,
    harm.assumption !== undefined && 'rests on an assumption',
    cause?.accepted !== undefined && 'accepted',
    cause && fix,
    shortPlace(cause?.at ?? at ?? null),
  ];
  return {
    title: 'Shown by the drills',
    name,
    paragraphs: [`${name}: ${harm.text}`, notes.filter(Boolean).join(' · ')],
  };
}

/** A long path would leave no room for the sentence. */
function shortPlace(at: string | null): string {
  return at !== null && at.length > 30 ? at.replace(/\/.*\//, '/…/') : (at ?? '');
}

function formatPlace(at: string | null): string {
  return at === null ? '' : ` (${shortPlace(at)})`;
}

/** One line for each objective. Without drills, only for those that the files rule out. */
export function objectiveSummary({ objectives, state }: AuditResult, width: number): Block {
  const shown = objectives.filter((one) => state !== 'static' || one.state === 'missed');
  const cards = shown.map((objective): Card => {
    const { label: value, tone } = OBJECTIVE_STATES[objective.state];
    return { name: nameOfObjective(objective), value, tone, note: describeState(objective) };
  });
  const longest = (key: 'name' | 'value'): number => Math.max(...cards.map((card) => card[key].length));
  const room = width - longest('name') - longest('value') - 3 * INDENT;
  return [{ cards: cards.map((card) => ({ ...card, note: clip(card.note, room) })) }, describeAfter(objectives)];
}

function describeAfter(objectives: readonly ObjectiveOutcome[]): string {
  if (!objectives.some(({ after }) => after)) return '';
  const open = objectives.flatMap(({ after, ...now }) =>
    after && after.state !== 'met' ? `${nameOfObjective(now)} is ${OBJECTIVE_STATES[after.state].label}` : [],
  );
  return `After the runbook, ${open.length === 0 ? 'the twin met all objectives' : formatList(open)}.`;
}

/** Points to what the short form never has. */
export function describeRest({ cluster, limits, findings, warnings }: AuditResult): string {
  const assumed = cluster?.assumptions.length ?? 0;
  const parts = [
    ...([...findings.map(({ cause }) => cause), ...warnings].some((one) => one?.fix) ? ['each fix with its cost'] : []),
    ...(assumed > 0 ? [formatCount(assumed, 'assumption')] : []),
    ...(limits.length > 0 ? [formatCount(limits.length, 'limit')] : []),
  ];
  return parts.length === 0 ? '' : sentence(`the report and --verbose have ${formatList(parts)}`);
}
