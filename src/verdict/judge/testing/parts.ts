import type { FaultStep, ScenarioInput } from '../../../scenario/file/schema.js';
import type { Analysis } from '../../measure/analysis.js';
import { indexFacts, type Facts } from '../../measure/events/facts.js';
import { scenario } from './cases.js';
import { history, type HistoryBuilder } from './history.js';

/** Helpers for tests that call one part of the judge, with only the facts that this part reads. */

/** The start of a run with ten writes a second, in which patroni1 leads. */
export function beginRun(config: Parameters<HistoryBuilder['config']>[0] = {}): HistoryBuilder {
  const run = history().start({ writesPerSecond: 10 }).config(config).keyPut(500, 'patroni1');
  // A history without a tear-down counts as aborted.
  return run.phase('steady', 1000).phase('tear-down', 100_000);
}

export function listFacts(builder: HistoryBuilder): Facts {
  return indexFacts(builder.events(), scenario().load);
}

/** The history of a run that an error ended at `t`. */
export function abortAt(builder: HistoryBuilder, t: number, code = 'INTERNAL'): HistoryBuilder {
  return builder.add({ kind: 'aborted', t, unc: 0, src: 'runner', reason: 'error', code, message: 'it broke' });
}

/** A fault with its defaults. It hits the leader until the failover, unless `step` says otherwise. */
export function parseFault(step: object): FaultStep {
  const steps = [{ target: 'leader', hold: 'until-failover', ...step }] as ScenarioInput['steps'];
  return scenario({ steps }).steps[0] as FaultStep;
}

/** The analysis with some of its parts replaced. The other parts are still derived from the history. */
export function replaceParts(analysis: Analysis, parts: object): Analysis {
  return Object.create(analysis, Object.getOwnPropertyDescriptors(parts)) as Analysis;
}

export function span(fromMs: number, toMs: number): { fromMs: number; toMs: number } {
  return { fromMs, toMs };
}
