import type { RunResult } from '../explain/run-result.js';
import { hasTag } from '../checks/index.js';
import { quoteErrors } from '../measure/rejoin/quote-errors.js';
import { isDoubt, tellingCheck } from '../checks/verdict.js';
import type { Limit, Section } from './document/model.js';
import { formatCheckAnchor, linkEvents, type Shown } from './evidence.js';
import type { Check } from '../checks/result.js';

export function isLimit({ name, expected }: Check): boolean {
  return hasTag(name, 'limit') ? expected !== 'any' : hasTag(name, 'limit-unless-zero') && expected !== '0';
}

/** The checks that a campaign keeps of a round: the scenario's limits, every failure, and what has left the run undecided. */
export function listLimits({ checks, verdict }: RunResult): Check[] {
  const undecided = verdict === 'inconclusive' ? tellingCheck(verdict, checks) : undefined;
  return checks.filter((check) => {
    if (check.verdict === 'fail' || check.hazard !== undefined) return true;
    return isLimit(check) || check === undecided || (isDoubt(check) && check.found?.verdict === 'fail');
  });
}

export function checksSection(result: RunResult, shown: Shown): Section {
  const blocks = {
    limits: toRows(
      // A user's test counts its own assertions only if one of them fails.
      result.checks.filter(({ name, verdict }) => name !== 'assertions' || verdict === 'fail'),
      result,
      shown,
    ),
  };
  return { id: 'checks', title: 'All checks', foldedIn: ['markdown'], blocks };
}

export function listNodeQuotes({ nodeErrors = [] }: RunResult): string[] {
  return nodeErrors.flatMap((error) => quoteErrors([error]));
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
