import { modelOf } from '../../../cluster/components/router-models.js';
import { plural } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { ADDED_ROUTE, hasAddedProxy } from '../../../scenario/file/added-proxy.js';
import type { Acceptance } from '../../../scenario/file/files-say.js';
import type { NotTested } from '../../explain/not-tested.js';
import type { RunResult } from '../../explain/run-result.js';
import { describeDeadCommands } from '../dead-commands.js';
import type { Block, Row } from '../document/model.js';
import { describeDeadHosts } from '../hit-hosts.js';
import { tellingBugs } from '../known-bugs.js';
import { describeUntried } from '../placement.js';
import { columns, oneLine, wrap } from '../terminal/text.js';
import type { ResultContext } from './context.js';
import { listFixRows } from './fixes.js';
import { addLines, command, inReport, label, linkManual, onScreen, shorten } from './lines.js';
import { FULL_ROOM } from './room.js';

/** One thing that qualifies a verdict: where the load went, what was assumed, or what the run did not try. */
export interface Remark extends Omit<NotTested, 'text'> {
  name: string;
  text: string;
  /** A terminal leaves it to the report. */
  isMinor?: boolean;
}

type Scope = Pick<RunResult, 'accepted' | 'notTested'>;

const DIRECT = 'The load connected directly to the members.';

/** The remarks of a result, in the order in which it shows them. */
export function listRemarks(result: RunResult): Remark[] {
  const { notes = [], differences = [], seen = [], notTested = [], placement, hazard, restart, act } = result;
  const untried = placement ? describeUntried(placement) : [];
  const versions = [result.unsupportedVersions, result.untestedVersions];
  return [
    ...listDeadHosts(result),
    ...nameTexts('Changed', ...differences.map(({ text }) => text)),
    ...nameTexts('On call', result.verdict !== 'pass' && !result.isApplicationTest && act),
    ...nameTexts('Known bug', ...tellingBugs(result)),
    ...nameTexts('Hazard', hazard),
    // What a verdict assumes comes first, since a screen may have room for only one note.
    ...nameTexts('Note', ...describeDeadCommands(result), restart?.text, ...versions, ...notes),
    ...seen.map(({ text, detail, at }) => ({ name: 'Seen', text, detail, at })),
    ...nameTexts('Route', describeRoute(result)),
    ...listScope({ ...result, notTested: [...notTested, ...untried.map((text) => ({ text }))] }),
  ];
}

/** A pass has few lines. It needs none for a fault that killed only its target, or a site that a row names. */
function listDeadHosts({ hitHosts = [], verdict, sites }: RunResult): Remark[] {
  const isPlain = hitHosts.flatMap(({ nodes }) => nodes).length === 1 || Boolean(sites?.lost.length);
  return nameTexts('Died', describeDeadHosts(hitHosts)).map((one) => ({
    ...one,
    isMinor: isPlain && verdict === 'pass',
  }));
}

/** The rows of remarks. A terminal shows the first few notes, and the report has all. */
export function drawRemarks(remarks: readonly Remark[], context: ResultContext): Row[] {
  const { room = FULL_ROOM, isWhole } = context;
  const risks = remarks.filter(({ risk }) => risk);
  const plain = Map.groupBy(
    remarks.filter(({ risk }) => !risk),
    ({ name }) => name,
  );
  const rows = [...plain].map(([name, same]): Row => {
    const texts = same.map(({ text, at }) => addLines(text, at));
    const inFull = same.map(({ text, detail = text, at }) => addLines(detail, at));
    if (!isWhole && same.every(({ isMinor }) => isMinor)) return [name, inReport(label(name, ...inFull)[1])];
    if (name === 'Known bug' || name === 'Hazard') return [name, texts.map((text) => linkManual(text, context))];
    const isShort = name === 'Note' || name === 'Not tested' || (name === 'Seen' && !room.hasAllRows);
    if (isWhole || !isShort) return label(name, ...inFull);
    return shorten(name, texts, name === 'Note' ? room.notes : FULL_ROOM.notes, inFull);
  });
  const inFull = risks.flatMap(listRiskRows);
  if (isWhole || risks.length === 0) return [...rows, ...inFull];
  return [
    ...rows,
    ['Not tested', onScreen(summarizeRisks(risks))],
    ...inFull.map(([name, value]): Row => [name, inReport(value)]),
  ];
}

/** What a pass does not cover. */
export function listScopeRows(scope: Scope): Row[] {
  return drawRemarks(listScope(scope), {});
}

function listScope({ accepted = [], notTested = [] }: Scope): Remark[] {
  const describe = ({ name, reason, at = [] }: Acceptance): string => `${addLines(name, at.slice(0, 1))}: ${reason}`;
  return [
    ...nameTexts('Left out', ...accepted.filter(({ isLeftOut }) => isLeftOut).map(describe)),
    ...nameTexts('Accepted', ...accepted.filter(({ isLeftOut }) => !isLeftOut).map(describe)),
    ...notTested.map((one) => ({ ...one, name: 'Not tested' })),
  ];
}

function nameTexts(name: string, ...texts: (string | false | null | undefined)[]): Remark[] {
  return texts.flatMap((text) => (text ? { name, text } : []));
}

/** Two lines for all other failures that would miss a limit: as many of the user's lines as fit, and the audit. */
function summarizeRisks(risks: readonly Remark[]): Block {
  const lines = [...new Set(risks.flatMap(({ at = [] }) => at))];
  const audit = risks.find((one) => one.audit !== undefined)?.audit;
  const end = audit === undefined ? '.' : ':';
  const places = [formatList(lines), lines.length > 1 && `${lines[0]}, …`, plural(lines.length, 'line')];
  const start = 'Other failures would miss your limits';
  const texts =
    lines.length === 0 ? [] : places.flatMap((place) => (place ? oneLine(`${start} (${place})${end}`) : []));
  return [
    { draw: (width) => wrap(texts.find((text) => columns(text) <= width) ?? start + end, width) },
    audit !== undefined && command(audit),
  ];
}

function listRiskRows({ text, at, risk }: Remark): Row[] {
  if (!risk) return [];
  return [
    label('Not tested', `${addLines(text, at)} ${risk.text}`),
    ...listFixRows(risk.fix),
    ['To see it', risk.command !== undefined && command(risk.command)],
  ];
}

/** Only a route that the user has not chosen needs a word. */
function describeRoute(result: RunResult): string | false {
  const { route, projectOptions } = result;
  if (hasAddedProxy(result) && route?.name === ADDED_ROUTE)
    return 'Through an HAProxy of ours, since your files name no proxy.';
  const isDirect = route !== undefined && modelOf(route.router)?.isDirect === true;
  if (isDirect && result.accepted?.some(({ isLeftOut }) => isLeftOut)) return DIRECT;
  if (projectOptions === undefined || !route) return false;
  return route.write.includes(':') ? `Writes went to ${route.write}.` : DIRECT;
}
