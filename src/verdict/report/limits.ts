import type { Check, RunResult } from '../judge/run-result.js';
import { hasTag } from '../judge/checks/index.js';
import { isDoubt, tellingCheck } from '../judge/verdict.js';
import { describeTest } from './test-errors.js';
import type { Block, Limit, Section } from './document/model.js';
import { formatCheckAnchor, linkEvents, type Shown } from './evidence.js';

function isLimit({ name, expected }: Check): boolean {
  return hasTag(name, 'limit') ? expected !== 'any' : hasTag(name, 'limit-unless-zero') && expected !== '0';
}

/** The checks of the first screen: the scenario's limits, every failure, and what has left the run undecided. */
export function listLimits({ checks, verdict }: RunResult): Check[] {
  const undecided = verdict === 'inconclusive' ? tellingCheck(verdict, checks) : undefined;
  return checks.filter((check) => {
    if (check.verdict === 'fail' || check.hazard !== undefined) return true;
    return isLimit(check) || check === undecided || (isDoubt(check) && check.found?.verdict === 'fail');
  });
}

/** Each limit beside its measurement. A test's failed assertion is the headline already. */
export function limitsBlock(result: RunResult, shown: Shown): Block {
  const checks = listLimits(result).filter(({ name }) => name !== 'assertions');
  const others = result.checks.filter((check) => check.name !== 'assertions' && !checks.includes(check));
  const undecided = others.filter(isDoubt).length;
  const passed = others.filter(({ verdict }) => verdict === 'pass').length;
  const counts = `Other checks: ${passed} passed${undecided === 0 ? '' : `, ${undecided} undecided`}.`;
  return [
    { limits: toRows(checks, describeTest(result) === null ? result.cause : null, shown) },
    passed + undecided > 0 && { text: { text: counts, anchor: 'checks' }, style: 'small' },
  ];
}

export function checksSection(result: RunResult, shown: Shown): Section {
  const limits = listLimits(result);
  const others = result.checks.filter((check) => !limits.includes(check));
  const blocks = { limits: toRows(others, result.cause, shown) };
  return { id: 'checks', title: 'Other checks', foldedIn: ['markdown'], blocks };
}

/** A reason is given once: not again after the cause or an earlier row has it. */
function toRows(checks: readonly Check[], cause: string | null, shown: Shown): Limit[] {
  const said = [cause ?? ''];
  const isSaid = (text: string): boolean => said.some((one) => one.toLowerCase().includes(text.toLowerCase()));
  return checks.flatMap((check) => {
    const { name, verdict, expected, measured, evidence, found, doubts = [], limits = [] } = check;
    const isDoubtSaid = doubts.some((doubt) => isSaid(doubt.reason));
    const whole = found && isDoubtSaid ? found.reason : check.reason;
    const isNew = whole !== undefined && !isSaid(whole);
    const reason = isNew ? `${whole === check.reason ? '' : 'Undecided. Found: '}${whole}` : undefined;
    said.push(reason ?? '');
    const hasTable = verdict !== 'pass' && evidence.some((id) => shown.has(id));
    const links = hasTable ? { text: 'evidence', anchor: formatCheckAnchor(check) } : linkEvents(evidence, shown);
    // A check of several limits shows those, and its own row only if none of them explains its verdict.
    const deciding = limits.find((limit) => limit.verdict === verdict);
    const row = { ...(deciding ?? { name, verdict, expected, measured }), reason, links };
    return [row, ...limits.filter((limit) => limit !== deciding)];
  });
}
