import type { Check, RunResult } from '../judge/run-result.js';
import { hasTag } from '../judge/checks/index.js';
import { quoteErrors } from '../judge/rejoin/quote-errors.js';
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
  const told = describeTest(result) === null ? result : { ...result, cause: null };
  return [{ limits: toRows(checks, told, shown) }, countOthers(result, checks)];
}

/**
 * As `limitsBlock`, for a failed run on a terminal: only the limits that were not met, and a count of the others.
 * Without reasons, a row still quotes the error of a node.
 */
export function missedLimitsBlock(result: RunResult, hasReasons: boolean): Block {
  const missed = listLimits(result).filter(({ name, verdict }) => name !== 'assertions' && verdict !== 'pass');
  const quotes = listNodeQuotes(result);
  const keepQuotes = ({ reason = '', ...row }: Limit): Limit => ({
    ...row,
    reason: quotes.filter((quote) => reason.includes(quote)).join(' ') || undefined,
  });
  const rows = toRows(missed, result, new Map()).map((row) => (hasReasons ? row : keepQuotes(row)));
  return [{ limits: rows }, countOthers(result, missed)];
}

function listNodeQuotes({ nodeErrors = [] }: RunResult): string[] {
  return nodeErrors.flatMap((error) => quoteErrors([error]));
}

function countOthers(result: RunResult, listed: readonly Check[]): Block {
  const others = result.checks.filter((check) => check.name !== 'assertions' && !listed.includes(check));
  const undecided = others.filter(isDoubt).length;
  const passed = others.filter(({ verdict }) => verdict === 'pass').length;
  const counts = `Other checks: ${passed} passed${undecided === 0 ? '' : `, ${undecided} undecided`}.`;
  return passed + undecided > 0 && { text: { text: counts, anchor: 'checks' }, style: 'small' };
}

export function checksSection(result: RunResult, shown: Shown): Section {
  const limits = listLimits(result);
  const others = result.checks.filter((check) => !limits.includes(check));
  const blocks = { limits: toRows(others, result, shown) };
  return { id: 'checks', title: 'Other checks', foldedIn: ['markdown'], blocks };
}

/** A reason is given once: not again after the cause or an earlier row has it. */
function toRows(checks: readonly Check[], result: RunResult, shown: Shown): Limit[] {
  const said = [result.cause ?? ''];
  const isSaid = (text: string): boolean => said.some((one) => one.toLowerCase().includes(text.toLowerCase()));
  const quotes = listNodeQuotes(result);
  const dropSaidQuotes = (text: string): string =>
    quotes
      .filter(isSaid)
      .reduce((rest, quote) => rest.replace(quote, ''), text)
      .trim();
  return checks.flatMap((check) => {
    const { name, verdict, expected, measured, evidence, found, doubts = [], limits = [] } = check;
    const isDoubtSaid = doubts.some((doubt) => isSaid(doubt.reason));
    const whole = found && isDoubtSaid ? found.reason : check.reason;
    const isNew = whole !== undefined && !isSaid(whole);
    const reason = isNew ? `${whole === check.reason ? '' : 'Undecided. Found: '}${dropSaidQuotes(whole)}` : undefined;
    said.push(reason ?? '');
    const hasTable = verdict !== 'pass' && evidence.some((id) => shown.has(id));
    const links = hasTable ? { text: 'evidence', anchor: formatCheckAnchor(check) } : linkEvents(evidence, shown);
    // A check of several limits shows those, and its own row only if none of them explains its verdict.
    const deciding = limits.find((limit) => limit.verdict === verdict);
    const row = { ...(deciding ?? { name, verdict, expected, measured }), reason, links };
    return [row, ...limits.filter((limit) => limit !== deciding)];
  });
}
