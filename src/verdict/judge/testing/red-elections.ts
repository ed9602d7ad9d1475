import { scenario, steady, type Spoil } from './cases.js';
import type { HistoryBuilder } from './history.js';
import type { RedCase } from './red-cases.js';

const LEADER_DIES = scenario(
  {
    name: 'dcs-leader',
    title: 'The DCS loses its leader',
    steps: [{ fault: 'kill', target: 'dcs-leader', hold: '9s' }],
  },
  { leader: 'stays', writeOutage: 'none', timeline: 'same' },
);

/** The leader of the DCS dies after 10 s; the watch is silent until `untilMs`. */
function elects(dcs: string, untilMs: number, change: Spoil): HistoryBuilder {
  return steady(change)
    .fault(
      { fault: 'kill', target: 'dcs-leader', node: `${dcs}1` },
      { injecting: 9_900, effective: 10_000, healing: 19_000, healed: 19_100 },
    )
    .gap(`${dcs}-watch`, 9_500, untilMs);
}

/** With an election time-out of 2 s. */
const etcdElects = (untilMs: number) =>
  elects('etcd', untilMs, (builder) =>
    builder.without(({ kind }) => kind === 'config').config({ dcs: { electionMs: 2000 } }),
  );
const consulElects = (untilMs: number) =>
  elects('consul', untilMs, (builder) => builder.without(({ kind }) => kind === 'run-start').start({ dcs: 'consul' }));

export const ELECTIONS: RedCase[] = [
  {
    what: 'a silent etcd watch while etcd elects a leader',
    scenario: LEADER_DIES,
    history: () => etcdElects(14_500),
    verdict: 'pass',
  },
  {
    what: 'a silent etcd watch for longer than an election takes',
    scenario: LEADER_DIES,
    history: () => etcdElects(15_500),
    verdict: 'inconclusive',
    reason: /blind for 5\.6 s/,
  },
  {
    what: "a silent watch while Consul's servers elect a leader",
    scenario: LEADER_DIES,
    history: () => consulElects(14_500),
    verdict: 'pass',
  },
  {
    what: "a silent watch for longer than Consul's servers take",
    scenario: LEADER_DIES,
    history: () => consulElects(15_500),
    verdict: 'inconclusive',
    reason: /blind for 5\.6 s/,
  },
];
