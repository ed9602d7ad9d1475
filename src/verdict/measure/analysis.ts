import { consumersOf, type ConsumerFacts } from './writes/consumers.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { predictionInput, type PredictedFrom } from './failover/prediction-input.js';
import type { Facts } from './events/facts.js';
import { failoversOf, withRejoin, withRejoinPhase, type FailoverFacts } from './failover/failovers.js';
import { harnessHealthOf, type HarnessHealth } from './harness/harness.js';
import { hits, type Injection } from './events/injections.js';
import { causesOf } from './failover/command-causes.js';
import { leadershipOf, type Leadership } from './failover/leader.js';
import { ledgerOf, type Ledger } from './writes/ledger.js';
import { machineHealthOf, type MachineHealth } from './harness/machine.js';
import { milestonesOf, type Milestones } from './failover/milestones.js';
import { misroutesOf, type Misroutes } from './routes/misroutes.js';
import { blindnessOf, type Blindness } from './events/observation.js';
import { phasesOf, type Phases } from './failover/phases.js';
import { findModeOfKill } from './failover/killed-patroni.js';
import { failureModeOf, predict, type Predictions } from '../model/predictions.js';
import { readOutageOf, type ReadOutage } from './reads/read-outage.js';
import { rejoinOf, type RejoinFacts } from './rejoin/rejoin.js';
import { routesOf, type RouteFacts } from './routes/route-outcomes.js';
import { splitBrainOf, type SplitBrain } from './writes/split-brain.js';
import { staleReadsOf, type StaleReads } from './reads/stale-reads.js';
import { writeOutageOf, type WriteOutage } from './outage/write-outage.js';
import { crossesSites } from './failover/sites.js';
import type { ClientOutcome } from './routes/clients.js';
import { findHungPools, type HungPool } from './outage/hung-sessions.js';
import { unansweredOf, type Unanswered } from './outage/unanswered.js';
import { cancelledCommitsOf } from './writes/cancelled-commits.js';
import { heldShutdownsOf, type HeldShutdown } from './failover/held-shutdown.js';
import { measureHarmlessCut } from './failover/harmless-cut.js';
import type { CancelledCounts, HarmlessCut } from './results.js';
import { findNodeErrors, type NodeError } from './rejoin/node-errors.js';
import { listRouteOutages, type RouteOutages } from './outage/route-records.js';
import type { LimitsInForce } from '../model/limit.js';
import { listHeals, type Heal } from './events/heals.js';

/**
 * What the judge concludes from a history. Each part is computed once, when it is first asked for. A part that crashes
 * throws into the check that asked, so the other checks stand.
 */
export interface Analysis extends Readonly<LimitsInForce> {
  readonly facts: Facts;
  readonly injections: readonly Injection[];
  readonly heals: readonly Heal[];
  readonly leadership: Leadership;
  readonly outage: WriteOutage;
  readonly readOutage: ReadOutage;
  readonly staleReads: StaleReads;
  readonly milestones: Milestones;
  readonly predictions: Predictions | null;
  readonly phases: Phases;
  /** All failovers of the run. With several, `leadership` … `phases` are about the main one. */
  readonly failovers: readonly FailoverFacts[];
  readonly heldShutdowns: readonly HeldShutdown[];
  readonly harmlessCut: HarmlessCut | null;
  readonly nodeErrors: readonly NodeError[];
  readonly ledger: Ledger;
  readonly cancelled: CancelledCounts | undefined;
  /** The copies of the ledger outside the cluster; empty where the topology has none. */
  readonly consumers: readonly ConsumerFacts[];
  readonly clients: readonly ClientOutcome[];
  readonly hungPools: readonly HungPool[];
  readonly unanswered: Unanswered | null;
  readonly splitBrain: SplitBrain;
  readonly misroutes: Misroutes;
  /** With several routes: each of them. Empty otherwise. */
  readonly routes: readonly RouteFacts[];
  /** What each failure has cost the writes on each route. The load's route is the first. */
  readonly routeOutages: readonly [RouteOutages, ...RouteOutages[]];
  readonly rejoin: RejoinFacts;
  readonly blindness: readonly Blindness[];
  readonly harness: HarnessHealth;
  readonly machine: MachineHealth;
  /** The same run with the scenario's own expectations; null unless `--rto` or `--rpo` have replaced some. */
  readonly withoutObjectives: Analysis | null;
}

/** How each part of an analysis is made; each may ask for others. */
export type Parts<Name extends keyof Analysis> = { [Key in Name]: (all: Analysis) => Analysis[Key] };

/** The parts that depend on what the limits allow, which only the checks know. */
type Weighed = keyof LimitsInForce | 'withoutObjectives' | 'clients';

/** Returns how each measurement is taken from the facts of a run. */
export function listMeasurements(facts: Facts, scenario: Scenario): Parts<Exclude<keyof Analysis, Weighed>> {
  return {
    facts: () => facts,
    injections: () => causesOf(facts, scenario),
    heals: ({ injections }) => listHeals(facts, injections),
    leadership: ({ injections }) => leadershipOf(facts, injections),
    outage: ({ leadership }) => writeOutageOf(facts, leadership),
    readOutage: () => readOutageOf(facts),
    staleReads: ({ ledger }) => staleReadsOf(facts, ledger.lost),
    rejoin: ({ injections, leadership }) => rejoinOf(facts, injections, leadership, scenario.rounds),
    milestones: ({ leadership, outage, rejoin }) =>
      withRejoin(milestonesOf(facts, leadership, outage.ofFailover), rejoin),
    predictions: ({ injections, leadership, milestones }) =>
      predictionsOf({ facts, scenario, injections, milestones }, leadership),
    phases: ({ milestones, rejoin }) => withRejoinPhase(phasesOf(milestones), rejoin),
    failovers: ({ injections, leadership, outage, milestones, predictions, phases }) => {
      const main = { leadership, outage, milestones, predictions, phases };
      return failoversOf({
        facts,
        injections,
        main,
        predict: (of, seen) => predictionsOf({ facts, scenario, injections, milestones: seen }, of),
      });
    },
    ledger: ({ leadership }) => ledgerOf(facts, leadership.after),
    heldShutdowns: heldShutdownsOf,
    harmlessCut: ({ injections }) => measureHarmlessCut(facts, injections),
    nodeErrors: findNodeErrors,
    cancelled: cancelledCommitsOf,
    consumers: consumersOf,
    hungPools: findHungPools,
    unanswered: unansweredOf,
    splitBrain: () => splitBrainOf(facts),
    misroutes: () => misroutesOf(facts),
    routes: (all) => {
      const ofLoad = () => {
        const { outage, milestones, misroutes, phases } = all;
        return { outage, milestones, misroutes, routing: phases.routing };
      };
      return routesOf(facts, all.leadership, ofLoad);
    },
    routeOutages: listRouteOutages,
    blindness: ({ injections, rejoin }) => blindnessOf(facts, injections, rejoin, scenario.rounds),
    harness: ({ outage }) => harnessHealthOf(facts, outage),
    machine: () => machineHealthOf(facts, scenario.stack.background?.rate === 'max'),
  };
}

/** Null unless the leader was the target, a rule exists for the fault, and what the rule is about happened. */
function predictionsOf(seen: PredictedFrom, { causedBy, before, after, change, lost }: Leadership): Predictions | null {
  const { config } = seen.facts;
  if (!config || !causedBy || !hits(causedBy, before)) return null;
  // The leader changed, and its key was not seen.
  if (!change && after !== null && after !== before) return null;
  // People promote a standby cluster: no setting bounds that.
  if (crossesSites(seen.facts, before, change?.holder)) return null;
  if (seen.injections.some((one) => keepsFromFailover(one, lost?.t ?? causedBy.beganMs))) return null;
  const mode =
    causedBy.seenMode ??
    (causedBy.step && failureModeOf(causedBy.step, config.patroni)) ??
    findModeOfKill(causedBy, lost?.t, seen, config.patroni);
  // A PostgreSQL that is restarted in place keeps its leader; all other rules are about a failover.
  if (mode === null || (mode === 'crash-in-place') === (change !== null)) return null;
  return predict(predictionInput(seen, config, mode));
}

/** Whether Patroni was told, at that time, not to fail over. */
function keepsFromFailover({ step, beganMs, healed }: Injection, ms: number): boolean {
  return step !== null && traitsOf(step).stopsFailover === true && beganMs < ms && (healed?.t ?? Infinity) > ms;
}
