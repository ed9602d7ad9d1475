import type { HistoryEvent } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { indexFacts } from '../measure/events/facts.js';
import { findNodesWithoutRewind } from '../measure/cluster/configuration.js';
import { applyLimits, applyWithoutOptions } from './limits/apply-limits.js';
import { listLimits, type LimitList } from './limits/list-limits.js';
import { clientOutcomesOf } from './weigh-clients.js';
import { listMeasurements, type Analysis } from '../measure/analysis.js';
import type { LimitsInForce } from '../model/limit.js';
import { nameMembers } from '../../cluster/topology/member-names.js';

export function analyse(scenario: Scenario, events: readonly HistoryEvent[]): Analysis {
  const written = { ...scenario, stack: nameMembers(scenario.stack) };
  const facts = indexFacts(events, written.load);
  facts.nodesWithoutRewind = findNodesWithoutRewind(written.stack, facts.patroniNodes);
  const asked = lazily<{ list: LimitList; inForce: LimitsInForce }>({
    list: () => listLimits(written, facts),
    inForce: ({ list }) => applyLimits(written, list),
  });
  return lazily<Analysis>({
    ...listMeasurements(facts, written),
    scenario: () => asked.inForce.scenario,
    limits: () => asked.inForce.limits,
    withoutObjectives: (all) => {
      const own = applyWithoutOptions(written, asked.list);
      return own && (Object.create(all, Object.getOwnPropertyDescriptors(own)) as Analysis);
    },
    clients: clientOutcomesOf,
  });
}

/** An object whose parts are made once, when they are first asked for; each may ask for others. */
function lazily<T extends object>(parts: { [K in keyof T]: (all: T) => T[K] }): T {
  const all = {} as T;
  for (const name of Object.keys(parts) as (keyof T)[]) {
    let made: { value: T[typeof name] } | null = null;
    const get = () => (made ??= { value: parts[name](all) }).value;
    Object.defineProperty(all, name, { enumerable: true, get });
  }
  return all;
}
