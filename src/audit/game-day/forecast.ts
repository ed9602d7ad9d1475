import type { Scenario } from '../../scenario/file/schema.js';
import { isFault, singleSteps } from '../../scenario/file/steps.js';
import { stepTraits } from '../../scenario/steps/registry.js';
import { failureModeOf } from '../../verdict/model/predictions.js';
import { outageBoundMs } from '../../deployment/input/configuration.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { hitsEntrance } from './entrance.js';
import type { Stack } from '../../deployment/input/input.js';
import type { Drill, Plan } from '../plan/plan.js';
import type { Situation, Warning } from '../../rules/rule.js';
import { LONGEST_ARCHIVER_MS } from '../../cluster/state/await-archiver.js';
import { primaryOf, type Stake } from '../../cluster/state/kind.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { timeout } from '../../core/timeouts.js';
import { REINIT, STAYS_OUT } from '../../cluster/state/kinds/rebuild.js';
import { findLongestHoldMs } from '../../run/steps/longest-hold.js';
import { RECOVERED_MS } from '../../verdict/measure/outage/downtime.js';
import { noRewind } from '../../rules/kinds/no-rewind.js';

/** What the settings say of a drill, before it runs. */
export interface Forecast {
  /** The longest write outage; null where only the heal ends it. */
  outageMs: number | null;
  /** The longest write outage where `outageMs` is null: the fault, and then a failover. */
  untilHealMs?: number;
  /** The longest that its fault stays in force, which a higher RTO can lengthen. 0 if the fault ends by itself. */
  faultMs: number;
  canLoseWrites: boolean;
  /** How long the drill takes, roughly. */
  usualMs: number;
  /** How long clients are cut off if it promotes a member under which their route is dead. */
  cutOff?: { usualMs: number; mostMs: number } | 'until-you-switch';
}

/** Reading the cluster, a steady load, and the final read. */
const AROUND_MS = 12_000;
/** Beside a cycle of the HA loop: a start, or a rewind of little data. */
const REJOIN_MS = 5000;

export async function forecastOf(
  drill: Drill,
  scenario: Scenario,
  stack: Stack,
  standard: Standard,
): Promise<Forecast> {
  const { configuration, promises } = standard;
  const { patroni, failoverMs = Infinity, commitsWait = true } = configuration;
  const steps = singleSteps(scenario.steps);
  const ofLeader = steps.filter(isFault).findLast(({ step }) => step.target === 'leader');
  const turns = steps.filter(({ step }) => 'lead' in step).length;
  const mode =
    turns > 0
      ? 'switchover'
      : !drill.situations.includes('network-blip') && ofLeader
        ? failureModeOf(ofLeader.step, patroni)
        : null;
  const isAbrupt = mode !== null && !['graceful', 'switchover', 'crash-in-place'].includes(mode);
  const faultMs = findLongestHoldMs(scenario);
  const { outageMs, mayFailOver } = predictBySituations(drill, faultMs, standard);
  const predictedMs = mode === null ? 0 : await outageBoundMs({ stack }, mode);
  const boundMs = Math.max(outageMs, predictedMs, isAbrupt || mayFailOver ? failoverMs : 0);
  const heldMs = steps.reduce((sum, { step }) => {
    const until = 'whileDown' in step && drill.isSurvived ? undefined : stepTraits(step).hold?.until;
    return sum + (typeof until === 'object' ? until.ms : 0);
  }, 0);
  const movesMs = isAbrupt ? patroni.ttlMs + REJOIN_MS : Math.max(turns, Number(mode !== null)) * REJOIN_MS;
  const apartMs = Math.max(0, turns - 1) * (RECOVERED_MS + 2 * (configuration.proxy?.interMs ?? 0));
  const afterHealMs = configuration.failoverMs ?? patroni.ttlMs + patroni.loopWaitMs;
  return {
    ...(drill.isSurvived && Number.isFinite(boundMs)
      ? { outageMs: boundMs }
      : { outageMs: null, untilHealMs: faultMs + afterHealMs }),
    faultMs,
    canLoseWrites: ((isAbrupt || mayFailOver) && !promises.keepsWrites) || (mode === 'crash-in-place' && !commitsWait),
    usualMs: AROUND_MS + heldMs + movesMs + apartMs + patroni.loopWaitMs * Math.max(1, turns),
  };
}

/** What a failure can cost although no fault takes the leader away. */
function predictBySituations(
  drill: Drill,
  faultMs: number,
  { configuration, promises }: Standard,
): { outageMs: number; mayFailOver: boolean } {
  const { entrance, dcsInForce, standbyLostMs = Infinity } = configuration;
  const has = (situation: Situation): boolean => drill.situations.includes(situation);
  const hitsStandby =
    drill.needs.includes('replica') && (has('standby-gone') || has('replica-behind') || drill.situations.length === 0);
  const outageMs = Math.max(
    // Commits wait until Patroni has named another standby.
    hitsStandby && promises.keepsWrites ? standbyLostMs : 0,
    // TCP doubles its wait after each lost packet, so a client notices the end of a cut late.
    has('network-blip') ? 2 * faultMs + 2000 : 0,
    // Only the user's supervisor and scripts decide when writes return, so the heal is the only bound.
    hitsEntrance(drill) ? faultMs + REJOIN_MS : 0,
  );
  // A leader whose agent is the lost member demotes itself, and a unit may leave Patroni down until its key has expired.
  const losesAgent = has('dcs-member-gone') && dcsInForce?.agentIsServer === true && !promises.writesWithoutDcs;
  return {
    outageMs,
    mayFailOver: losesAgent || has('patroni-dies') || (has('holder-lost') && entrance?.isBesideNodes === true),
  };
}

/**
 * From a drill's first fault until the switchover back. If the load uses the dead route too, the drill's waits for its
 * writes last until their deadlines.
 */
export async function forecastCutOff(
  scenario: Scenario,
  { usualMs }: Forecast,
  { stack, state }: { stack: Stack; state: StateReading },
): Promise<NonNullable<Forecast['cutOff']>> {
  const recoveryMs = scenario.recoveryTimeout?.ms ?? timeout('recovered');
  const failoverMs = scenario.failoverTimeout?.ms ?? timeout('failover');
  let waitsMs = recoveryMs + timeout('stateSettled');
  for (const { step } of singleSteps(scenario.steps)) {
    const until = stepTraits(step).hold?.until;
    if ('lead' in step) waitsMs += step.timeout.ms;
    else if (until === 'until-failover') waitsMs += failoverMs;
    else if (until === 'until-recovered') waitsMs += recoveryMs;
  }
  if (primaryOf(state)?.archiver?.mode !== 'off') waitsMs += LONGEST_ARCHIVER_MS;
  const backMs = await outageBoundMs({ stack }, 'switchover');
  return { usualMs: usualMs + backMs, mostMs: usualMs + backMs + waitsMs };
}

/** Whether a rule expects this drill to leave a second primary that acknowledges writes. */
export function predictsSecondPrimary({ situations }: Drill, { warnings, standard }: Plan): boolean {
  const isIn = (situation: Situation): boolean => situations.includes(situation);
  return (
    !standard.promises.keepsWrites &&
    warnings
      .flatMap(({ symptoms = [] }) => symptoms)
      .some(({ harm, when }) => harm === 'split-brain' && when?.some(isIn))
  );
}

/** What the rules know to keep a diverged member out. Of pg_rewind's own settings, the cluster's state knows more. */
export function predictStuckMembers(warnings: readonly Warning[]): Stake[] {
  return warnings
    .filter(({ about, isGuess, restsOn }) => about !== noRewind.name && !isGuess && !restsOn)
    .filter(({ symptoms = [] }) => symptoms.some(({ harm }) => harm === 'stuck'))
    .map(({ about, title }) => ({ consent: REINIT, text: `${title} (rule ${about}). ${STAYS_OUT}` }));
}

/** Those that can lose writes come last, and before them those whose outage only the heal ends. */
export function mildestFirst(a: { drill: Drill; forecast: Forecast }, b: { drill: Drill; forecast: Forecast }): number {
  const rank = ({ forecast }: typeof a): number => (forecast.canLoseWrites ? 2 : Number(forecast.outageMs === null));
  return rank(a) - rank(b) || a.drill.order - b.drill.order;
}
