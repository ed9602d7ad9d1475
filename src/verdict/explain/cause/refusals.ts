import type { Analysis } from '../../measure/analysis.js';
import { hasSteppedDown } from '../../measure/failover/begun-handover.js';
import { formatList } from '../../../core/words.js';
import { listNewLines, RARE } from '../../measure/logs/new-lines.js';
import type { Interval } from '../../../core/interval.js';

/** From the start of a step to its answer. */
interface RefusedStep extends Interval {
  node: string;
  /** Patroni's answer; absent for a step that went wrong in another way. */
  answer?: string | undefined;
  /** A check has quoted that answer. */
  isReported: boolean;
}

/** patronictl prints a refusal of the REST API, and still exits with 0 (ctl.py). */
const REFUSAL = /\b(?:\w+ failed, details|Failed): .*/;
/** Patroni's log is written by a thread of its own, and its clock is read with some error. */
const LOGGED_LATE_MS = 200;
const MOST_REASONS = 2;

/** The first operation or command that Patroni refused, or else the first step that did not end as expected. */
export function findRefusedStep({ injections, facts: { steps }, leadership }: Analysis): RefusedStep | undefined {
  const { beganMs = 0, node = '', effective } = injections.find((one) => one.effective?.outcome === 'refused') ?? {};
  if (effective) {
    const { t, refusedMs = t, proof } = effective;
    return { fromMs: beganMs, toMs: refusedMs, node, answer: proof, isReported: true };
  }
  const ends = steps.map((step) => ({
    step,
    answer: /\bpatronictl\b/.test(step.label) ? REFUSAL.exec(step.outcome ?? '')?.[0] : undefined,
  }));
  const { step, answer } = ends.find((one) => one.answer) ?? ends.find((one) => one.step.missed !== undefined) ?? {};
  if (!step) return undefined;
  const time = { fromMs: steps.find(({ action }) => action === step.action)?.t ?? step.t, toMs: step.t };
  return { ...time, node: step.node ?? leadership.before ?? '', answer, isReported: step.missed !== undefined };
}

/** Patroni's refusal, with what it logged between the request and the answer that a healthy switchover does not have. */
export function explainRefusal(analysis: Analysis): string[] {
  const refused = findRefusedStep(analysis);
  if (refused?.answer === undefined) return [];
  const lines = listNewLines(analysis.facts, { fromMs: refused.fromMs, toMs: refused.toMs + LOGGED_LATE_MS });
  const holder = analysis.facts.leaderKeys.findLast(({ t }) => t <= refused.fromMs)?.holder ?? refused.node;
  const answer = refused.isReported ? [] : [`patronictl answered “${refused.answer}”.`];
  const rare = lines.filter(({ rarity }) => rarity > RARE);
  if (hasSteppedDown(analysis.facts, refused)) {
    const error = rare.find(({ level, node }) => level === 'error' && analysis.facts.patroniNodes.includes(node));
    const logged = error ? ` Meanwhile ${error.node} logged “${error.message}”.` : '';
    return [...answer, `The switchover failed after Patroni had demoted ${holder}.${logged}`];
  }
  const reasons = rare.filter(({ node, program }) => node === holder && program === 'patroni');
  const quotes = reasons.slice(0, MOST_REASONS).map(({ message }) => `“${message}”`);
  if (quotes.length > 0)
    return [...answer, `Patroni refused the request, after it had logged ${formatList(quotes)} on ${holder}.`];
  return refused.isReported ? [`Patroni refused the request (${refused.answer}).`] : answer;
}
