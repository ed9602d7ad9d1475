import type { EffectiveConfig, NewEvent, RunPhase, RunStart } from '../../history/events.js';
import type { Failure } from './failures.js';
import { withServiceEnds } from './served-until.js';
import { findMax, findMin } from '../../core/extremes.js';

/** What a report has to know besides the events. */
export interface Circumstances extends Pick<RunStart, 'versions' | 'nodes' | 'load'> {
  scenario: string;
  config: Omit<EffectiveConfig, 'kind' | 'id' | 't' | 'unc' | 'src'>;
  /** The wall-clock time of a time on the clock of the events, in ms. */
  toWall: (ms: number) => number;
  /** When the load of the report ends: the final read follows. */
  endMs: number;
}

/** Fields that are times on the clock of the session; all other lengths stay as they are. */
const TIMES = [
  't',
  'startMs',
  'servedUntilMs',
  'fromMs',
  'askedMs',
  'firstByteMs',
  'newestSentMs',
  'notBeforeMs',
] as const;

const now = (t: number, src = 'watch') => ({ t, unc: 0, src });

/**
 * The events of a failover as the history of a run, which the judge and the reports read. What happened to the leader
 * is recorded as a fault that was seen, not injected.
 */
export function failoverHistory(
  events: readonly NewEvent[],
  failures: readonly Failure[],
  { scenario, versions, nodes, load, config, toWall, endMs }: Circumstances,
): NewEvent[] {
  const fromMs = findMin(events.map(({ t }) => t));
  const start: NewEvent[] = [
    {
      kind: 'run-start',
      ...now(fromMs),
      scenario,
      seed: 0,
      profile: 'watch',
      startedAt: new Date(toWall(fromMs)).toISOString(),
      versions,
      nodes,
      load,
    },
    { kind: 'config', ...now(fromMs, 'patroni-rest'), ...config },
  ];
  const finalRead = events.find(({ kind }) => kind === 'final-read')?.t ?? endMs;
  const phases: [RunPhase, number][] = [
    ['steady', fromMs],
    ['faults', failures[0]?.t ?? endMs],
    ['drain', endMs],
    ['final-read', finalRead],
    ['tear-down', findMax([finalRead, ...events.map(({ t }) => t)]) + 1],
  ];
  const all: NewEvent[] = [
    ...start,
    ...phases.map(([phase, t]): NewEvent => ({ kind: 'phase', ...now(t), phase })),
    ...failures.flatMap(stagesOf),
    ...withServiceEnds(events, 1000 / load.writesPerSecond),
    // Nothing was injected, so nothing had to be removed.
    { kind: 'leftovers', ...now(finalRead), items: [] },
  ];
  return all.sort((a, b) => a.t - b.t).map((event) => rebased(event, fromMs));
}

function stagesOf({ node, t, unc, mode, proof, backMs }: Failure, index: number): NewEvent[] {
  const base = { kind: 'fault' as const, src: 'watch', injection: index + 1, fault: 'failure', target: 'leader', node };
  const seen: NewEvent = { ...base, t, unc, stage: 'effective', seenMode: mode, proof };
  if (backMs === null) return [seen];
  return [seen, { ...base, t: backMs, unc: 0, stage: 'healed', proof: 'its Patroni answers again' }];
}

function rebased(event: NewEvent, fromMs: number): NewEvent {
  const fields: Record<string, unknown> = { ...event };
  for (const name of TIMES) {
    const value = fields[name];
    if (typeof value === 'number') fields[name] = value - fromMs;
  }
  return fields as unknown as NewEvent;
}
