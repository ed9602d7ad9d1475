import { modelOf } from '../../../cluster/components/router-models.js';
import { ADDED_ROUTE, hasAddedProxy } from '../../../scenario/file/added-proxy.js';
import type { Acceptance } from '../../../scenario/file/files-say.js';
import type { NotTested } from '../../explain/not-tested.js';
import type { RunResult } from '../../explain/run-result.js';
import { describeDeadCommands } from '../dead-commands.js';
import type { Row } from '../document/model.js';
import { tellingBugs } from '../known-bugs.js';
import { describeUntried } from '../placement.js';
import { describeRetractedRun } from '../retracted.js';
import type { ResultContext } from './context.js';
import { listFixRows } from './fixes.js';
import { addLines, command, label, linkManual, shorten } from './lines.js';

const MOST_REMARKS = 3;
const DIRECT = 'The load connected directly to the members.';

/** What qualifies the verdict: where the load went, what was assumed, and what the run did not try. */
export function listRemarkRows(result: RunResult, context: ResultContext): Row[] {
  const { notes = [], differences = [], seen = [], placement, hazard, restart, act } = result;
  const untried = placement ? describeUntried(placement) : [];
  return [
    // Never shortened: the user has to act on each.
    label('Changed', ...differences.map(({ text }) => text)),
    label('Warning', result.harnessVersion !== undefined && describeRetractedRun(result)),
    label('On call', result.verdict !== 'pass' && !result.isApplicationTest && act),
    ['Known bug', tellingBugs(result).map((text) => linkManual(text, context))],
    ['Hazard', hazard ? linkManual(hazard, context) : false],
    shorten(
      'Note',
      [
        ...describeDeadCommands(result),
        ...notes,
        ...[restart?.text, result.unsupportedVersions, result.untestedVersions].flatMap((text) => text ?? []),
      ],
      MOST_REMARKS,
    ),
    label('Seen', ...seen.map(({ text, detail = text, at }) => addLines(detail, at))),
    label('Route', describeRoute(result)),
    ...listScopeRows({ ...result, notTested: [...(result.notTested ?? []), ...untried.map((text) => ({ text }))] }),
  ];
}

/** What a pass does not cover. */
export function listScopeRows({ accepted = [], notTested = [] }: Pick<RunResult, 'accepted' | 'notTested'>): Row[] {
  const describe = ({ name, reason, at = [] }: Acceptance): string => `${addLines(name, at.slice(0, 1))}: ${reason}`;
  const plain = notTested.filter(({ risk }) => !risk);
  return [
    label('Left out', ...accepted.filter(({ isLeftOut }) => isLeftOut).map(describe)),
    label('Accepted', ...accepted.filter(({ isLeftOut }) => !isLeftOut).map(describe)),
    shorten(
      'Not tested',
      plain.map(({ text, at }) => addLines(text, at)),
      MOST_REMARKS,
      plain.map(({ text, detail = text, at }) => addLines(detail, at)),
    ),
    ...notTested.flatMap(listRiskRows),
  ];
}

/** Never shortened: each misses a limit that this run has met. */
function listRiskRows({ text, at, risk }: NotTested): Row[] {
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
