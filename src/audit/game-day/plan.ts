import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { patroniNodes, portOf } from '../../cluster/components/cluster.js';
import { LEADER_ROLES, patroniMembers, type PatroniMember } from '../../cluster/components/patroni/client.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { ChaosError, EnvironmentError, NotPossibleError, UsageError } from '../../core/errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { planOf } from '../../targets/shared/plan.js';
import { stackOfProject, type FoundProject } from '../../targets/shared/target.js';
import { requireFit } from '../../targets/shared/use-project.js';
import { promisesOf, type Configuration } from '../../verdict/hazards/promises.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../../rules/weigh/configuration.js';
import { prepareDrill } from '../twin/drill-job.js';
import { absentDrills, closingDrill, DRILLS, waysOn } from '../drills/registry.js';
import type { Drill, RealCluster } from '../drills/define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { entranceOf } from '../../deployment/input/entrance.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { chooseDrills, type Plan } from '../plan/plan.js';
import type { AuditRequest } from '../input/request.js';
import type { DrillOutcome, DrillRecord } from '../result.js';
import { assumeConsent, findNeighbours } from '../../targets/shared/consent.js';
import { seconds } from '../drills/parts.js';
import { entranceOn, findSharedProxy, obstacleAtEntrance } from './entrance.js';
import { forecastCutOff, forecastOf, mildestFirst, predictStuckMembers, type Forecast } from './forecast.js';
import { planRound, type Round } from './round.js';
import { sentence } from '../report/words.js';
import type { Stake } from '../../cluster/state/kind.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { refuseState } from '../../cluster/state/registry.js';
import { isLacking, predictImpact, stakesOf } from '../../targets/shared/stakes.js';

interface PlannedDrill {
  drill: Drill;
  scenario: Scenario;
  forecast: Forecast;
  /** What it can set off beyond what it hits. */
  notes: string[];
  /** It hits a host that may have a virtual IP. */
  movesVirtualIp: boolean;
  stakes: Stake[];
}

/** All that is known of the user's cluster before the first fault. */
export interface DrillPlan extends Plan {
  usersStack: Stack;
  found: FoundProject;
  /** The member that is to lead at the end. */
  leader: string;
  round: Round;
  /** Hands the lead back to that member, unless `round` says why no switchover can. */
  closing: Drill;
  /** In the order of `drills`. */
  planned: PlannedDrill[];
  /** Also those that only a twin can take, which no objective needs here. */
  whyLeftOut: DrillRecord['leftOut'];
  /** What each chosen drill can touch of the cluster's state, also one that is left out for it. */
  stakes: (Stake & { drill: string })[];
  state?: StateReading | undefined;
  /** The drills that have their result from before `--resume`. They need no consent. */
  finished: readonly string[];
  /** Their results. */
  earlier: readonly DrillOutcome[];
}

const ONLY_ON_TWIN = 'Only `audit` does this, on a twin.';

/** The members as the DCS lists them. @throws EnvironmentError if none leads. */
export async function membersOf(found: FoundProject): Promise<{ members: PatroniMember[]; leader: string }> {
  const members = await Promise.any(patroniNodes(found).map((node) => patroniMembers(node)));
  const leader = members.find(({ role }) => LEADER_ROLES.includes(role))?.name;
  if (leader === undefined)
    throw new EnvironmentError(`no member of ${found.scope} is the leader`, { code: 'STACK_UNFIT' });
  return { members, leader };
}

/**
 * Plans the drills that a cluster allows, the mildest first. Asks nothing of it.
 * @param read Its files and units, where its target can read them. They give the rules their say.
 * @throws UsageError for bad `--drills`; NotPossibleError if it allows none; and as `refuseState`.
 */
export async function planDrills(
  found: FoundProject,
  {
    members,
    leader: now,
    state,
    earlier = [],
  }: Awaited<ReturnType<typeof membersOf>> & Partial<Pick<DrillPlan, 'state' | 'earlier'>>,
  read: Input | undefined,
  request: AuditRequest,
): Promise<DrillPlan> {
  if (state) refuseState(state, found.scope);
  const finished = earlier.map(({ name }) => name);
  const usersStack = stackOfProject({ ...found, settings: { ...pickDcsSettings(read), ...found.settings } }, state);
  const objectives = { rtoMs: request.rtoMs, rpoMs: request.rpoMs };
  const ofCluster = await configurationOfCluster(usersStack, members, read);
  const configuration = { ...ofCluster, entrance: entranceOn(found, read && entranceOf(read)) };
  const standard = { configuration, promises: promisesOf(configuration), objectives };
  const leader = request.leader ?? now;
  const ports = [...new Set(patroniNodes(found).map((node) => portOf(node, 'postgres').container))];
  const { synchronousMode = false, synchronousNodeCount = 1 } = found.settings;
  const delayed = state?.members.flatMap(({ name, server }) => (server?.applyDelayMs ? name : [])) ?? [];
  const { version } = configuration;
  const round = planRound(leader, { members, synchronousMode, synchronousNodeCount, delayed, version });
  const cluster = { ...standard, leader, turns: round.turns, ports, isLocal: !found.target.refuse };
  const { ways, twinOnly } = realDrills(cluster);
  const firstWays = ways.map(([first]) => first);
  const chosen = chooseDrills(firstWays, request.drills);
  const whyLeftOut = [
    ...chosen.leftOut.map(({ name }) => ({ name, reason: 'Not among --drills.' })),
    ...twinOnly.map((name) => ({ name, reason: ONLY_ON_TWIN })),
    ...absentDrills(standard),
  ];
  const { whyNoDcs } = found;
  if (whyNoDcs !== undefined)
    whyLeftOut.push(...drillsOfDcs(cluster).map((name) => ({ name, reason: sentence(whyNoDcs) })));
  if (!chosen.leftOut.some(({ situations }) => situations.includes('each-node-leads')))
    whyLeftOut.push(
      ...round.leftOut.map(({ member, reason }) => ({ name: `the switchover to ${member}`, reason: sentence(reason) })),
    );
  const possible: PlannedDrill[] = [];
  const stakes: DrillPlan['stakes'] = [];
  const input = read ?? { stack: usersStack };
  const warnings = await warningsOf(input, objectives);
  const situation = { found, usersStack, standard, request, state, finished, warnings, round };
  for (const each of ways.filter(([first]) => chosen.drills.includes(first))) {
    const tried = await firstPossible(each, situation);
    stakes.push(...tried.stakes.map((stake) => ({ ...stake, drill: each[0].name })));
    if ('reason' in tried) whyLeftOut.push({ name: each[0].name, reason: tried.reason });
    else possible.push(tried);
  }
  // A plan without drills is still worth showing where it says which consent they need.
  if (possible.length === 0 && !stakes.some((stake) => isLacking(stake, found.target.consent))) {
    const reasons = whyLeftOut.filter(({ name }) => chosen.drills.some((one) => one.name === name));
    const lines = reasons.map(({ name, reason }) => `\n  ${name}: ${reason}`);
    throw new NotPossibleError(`none of these drills is possible on ${found.scope}:${lines.join('')}`);
  }
  const closing = closingDrill(cluster);
  // After `--resume`, the return of the primary role may be the only run that moves it.
  if (now !== leader && round.whyNoReturn === undefined)
    stakes.push(
      ...(await firstPossible([closing], situation)).stakes.map((stake) => ({ ...stake, drill: closing.name })),
    );
  const planned = possible.toSorted(mildestFirst);
  const inOrder = planned.map(({ drill }) => drill);
  return {
    ...{ input, standard, usersStack, found, leader, round, planned, whyLeftOut, stakes, state, finished, closing },
    earlier,
    unmeasured: found.unmeasured,
    pollers: found.pollers,
    dnsName: found.dnsName,
    warnings,
    drills: withFailsafeOver(inOrder, standard),
    leftOut: firstWays.filter(({ name }) => !inOrder.some((one) => one.name === name)),
  };
}

/** The drills that apply to a user's cluster, each with the ways to do it, and the names of those that need a twin. */
export function realDrills(cluster: RealCluster): { ways: [Drill, ...Drill[]][]; twinOnly: string[] } {
  const all = DRILLS.map((kind) => ({ name: kind.name, ways: waysOn(kind, cluster) }));
  return {
    ways: all.flatMap(({ ways }): [Drill, ...Drill[]][] => {
      const [first, ...others] = ways === 'twin-only' ? [] : ways;
      return first ? [[first, ...others]] : [];
    }),
    twinOnly: all.flatMap(({ name, ways }) => (ways === 'twin-only' ? name : [])),
  };
}

/** The names of the drills that would also apply if the members of the DCS were within reach. */
function drillsOfDcs(cluster: RealCluster): string[] {
  const namesOn = (one: RealCluster): string[] => realDrills(one).ways.map(([{ name }]) => name);
  const without = namesOn(cluster);
  const all = namesOn({ ...cluster, configuration: { ...cluster.configuration, dcsMembers: 3 } });
  return all.filter((name) => !without.includes(name));
}

/** After failsafe mode the replicas take part in no election for ttl, which the next drill would count as an outage. */
function withFailsafeOver(drills: readonly Drill[], { configuration: { patroni } }: Standard): Drill[] {
  const hitsDcs = (drill: Drill | undefined): boolean =>
    drill?.situations.some((one) => one === 'dcs-gone' || one === 'dcs-member-gone' || one === 'dcs-stalls') === true;
  return drills.map((drill, index) => {
    const next = drills[index + 1];
    if (!patroni.failsafeMode || !hitsDcs(drill) || hitsDcs(next) || next?.situations.includes('standby-gone'))
      return drill;
    return { ...drill, steps: [...drill.steps, { wait: seconds(patroni.ttlMs) }] };
  });
}

/** The settings of the DCS, which only its files tell. etcd's defaults are what the import assumes without them. */
function pickDcsSettings(read: Input | undefined): Stack['settings'] {
  const settings = read?.stack.settings ?? {};
  const { etcdElectionMs = 0, etcdHeartbeatMs } = settings;
  const ofConsul = Object.entries(settings).filter(([name]) => name.startsWith('consul'));
  const { timing } = recordedDcs().model;
  const isSlower = (timing.election?.({ electionMs: etcdElectionMs }) ?? 0) > (timing.election?.(undefined) ?? 0);
  return isSlower ? { etcdElectionMs, etcdHeartbeatMs } : Object.fromEntries(ofConsul);
}

/** The running cluster tells its settings, members and route. Only its files tell the rest. */
async function configurationOfCluster(
  stack: Stack,
  members: readonly PatroniMember[],
  read: Input | undefined,
): Promise<Configuration> {
  const inForce = await configurationOf({ stack, running: read?.running });
  const {
    rewind,
    commitsWait,
    hasWatchdog,
    watchdogMarginMs,
    consumerSlot,
    failoverMs = 0,
    standbyLostMs = 0,
  } = read ? await configurationOf(read) : inForce;
  return {
    ...{ ...inForce, rewind, commitsWait, hasWatchdog, watchdogMarginMs, consumerSlot },
    nodes: members.map(({ name, tags }) => ({ name, label: name, tags: readTags(tags, inForce.version) })),
    failoverMs: Math.max(inForce.failoverMs ?? 0, failoverMs),
    standbyLostMs: Math.max(inForce.standbyLostMs ?? 0, standbyLostMs),
    // The real supervisor is there, whether it was read or not.
    knowsUnits: true,
  };
}

interface Situation extends Pick<DrillPlan, 'found' | 'usersStack' | 'state' | 'finished' | 'warnings' | 'round'> {
  standard: Standard;
  request: AuditRequest;
}

/** The first way to do a drill that passes the checks of a run, or else why the last does not, with the remedy. */
async function firstPossible(
  ways: readonly Drill[],
  { found, usersStack, standard, request, state, finished, warnings, round }: Situation,
): Promise<PlannedDrill | { reason: string; stakes: Stake[] }> {
  const { entrance } = standard.configuration;
  let unconsented: Stake[] | undefined;
  const refusals: ChaosError[] = [];
  for (const drill of ways) {
    const reason = obstacleAtEntrance(drill, found, entrance);
    if (reason !== undefined) return { reason, stakes: [] };
    try {
      const { scenario } = await prepareDrill(drill, usersStack, standard, request);
      await requireFit(scenario);
      const own = state ? stakesOf(scenario, found, state) : [];
      const others = findNeighbours(scenario, found).filter(
        ({ consent }) => !own.some((one) => one.consent === consent),
      );
      const ofRules = state && predictImpact(scenario, found, state).rewinds ? predictStuckMembers(warnings) : [];
      const all = [...own, ...ofRules, ...others, ...findSharedProxy(drill, found, entrance)];
      // No consent is asked for a drill that could not run with it.
      await requireFit(
        scenario,
        assumeConsent(
          found,
          all.flatMap(({ consent }) => consent ?? []),
        ),
      );
      const stakes = finished.includes(drill.name) ? [] : all;
      if (stakes.some((stake) => isLacking(stake, found.target.consent))) {
        unconsented ??= stakes;
        continue;
      }
      const actions = planOf(scenario, found).flatMap(({ action }) => action ?? []);
      const forecast = await forecastOf(drill, scenario, usersStack, standard);
      if (state && stakes.some(({ cutsOff }) => cutsOff))
        forecast.cutOff =
          round.whyNoReturn === undefined
            ? await forecastCutOff(scenario, forecast, { stack: usersStack, state })
            : 'until-you-switch';
      return {
        ...{ drill, scenario, stakes, forecast },
        notes: [...new Set(actions.flatMap(({ notes = [] }) => notes))],
        movesVirtualIp: actions.some((action) => 'withdraws' in action),
      };
    } catch (error) {
      if (!(error instanceof NotPossibleError || error instanceof UsageError)) throw error;
      refusals.push(error);
    }
  }
  if (unconsented) return { reason: 'More consent is needed.', stakes: unconsented };
  const { message = '', hint } = refusals.at(-1) ?? {};
  return { reason: [sentence(message), hint].filter(Boolean).join(' '), stakes: [] };
}
