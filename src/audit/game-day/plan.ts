import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { patroniNodes } from '../../cluster/components/cluster.js';
import { LEADER_ROLES, patroniMembers, type PatroniMember } from '../../cluster/components/patroni/client.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { EnvironmentError, NotPossibleError, UsageError } from '../../core/errors.js';
import type { Scenario, Step } from '../../scenario/file/schema.js';
import { planOf } from '../../targets/shared/plan.js';
import { stackOfProject, type FoundProject } from '../../targets/shared/target.js';
import { requireFit } from '../../targets/shared/use-project.js';
import { promisesOf, type Configuration } from '../../verdict/hazards/promises.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../../rules/weigh/configuration.js';
import { prepareDrill } from '../twin/drill-job.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { entranceOf } from '../../deployment/input/entrance.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { chooseDrills, defineRun, type Drill, type Plan } from '../plan/plan.js';
import type { AuditRequest } from '../input/request.js';
import type { DrillOutcome } from '../result.js';
import { assumeConsent, findNeighbours } from '../../targets/shared/consent.js';
import { entranceOn, findSharedProxy, obstacleAtEntrance } from './entrance.js';
import { foretellHang } from './foretell-hang.js';
import { forecastCutOff, forecastOf, mildestFirst, predictStuckMembers, type Forecast } from './forecast.js';
import { planRound, type Round } from './round.js';
import { sentence } from '../../core/words.js';
import type { Stake } from '../../cluster/state/kind.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { refuseState } from '../../cluster/state/registry.js';
import { isLacking, predictImpact, stakesOf } from '../../targets/shared/stakes.js';
import { Duration } from '../../core/duration.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { listFailures } from '../../scenario/file/failures.js';
import { stepSchema } from '../../scenario/steps/registry.js';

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
  /** What each chosen drill can touch of the cluster's state, also one that is left out for it. */
  stakes: (Stake & { drill: string })[];
  state?: StateReading | undefined;
  /** The drills that have their result from before `--resume`. They need no consent. */
  finished: readonly string[];
  /** Their results. */
  earlier: readonly DrillOutcome[];
}

const ONLY_ON_COPY = 'Only `audit` does this, on a copy.';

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
  const { synchronousMode = false, synchronousNodeCount = 1 } = found.settings;
  const delayed = state?.members.flatMap(({ name, server }) => (server?.applyDelayMs ? name : [])) ?? [];
  const { version } = configuration;
  const round = planRound(leader, { members, synchronousMode, synchronousNodeCount, delayed, version });
  const input = { ...(read ?? { stack: usersStack }), accepted: request.accepted };
  const chosen = chooseDrills({ ...input, stack: usersStack }, standard, request.drills);
  const isReal = ({ onlyOnCopy, situations }: Drill): boolean =>
    onlyOnCopy === undefined && (round.turns.length > 0 || !situations.includes('each-node-leads'));
  const { whyNoDcs } = found;
  const ofDcs = listFailures().filter(({ acceptance }) => acceptance.needs.some((need) => need.startsWith('dcs')));
  const whyLeftOut = [
    ...chosen.whyLeftOut.map(({ name, reason }) => ({
      name,
      reason: whyNoDcs !== undefined && ofDcs.some((one) => one.name === name) ? sentence(whyNoDcs) : reason,
    })),
    ...chosen.drills.flatMap(({ name, onlyOnCopy }) =>
      onlyOnCopy ? { name, reason: `${onlyOnCopy} ${ONLY_ON_COPY}` } : [],
    ),
  ];
  if (!chosen.leftOut.some(({ situations }) => situations.includes('each-node-leads')))
    whyLeftOut.push(
      ...round.leftOut.map(({ member, reason }) => ({ name: `the switchover to ${member}`, reason: sentence(reason) })),
    );
  const possible: PlannedDrill[] = [];
  const stakes: DrillPlan['stakes'] = [];
  const warnings = await warningsOf(input, objectives);
  const situation = { found, usersStack, standard, request, state, finished, warnings, round };
  for (const drill of chosen.drills.filter(isReal)) {
    let tried = await tryDrill(withRound(drill, round, standard), situation);
    if ('reason' in tried && drill.situations.includes('divergence')) {
      const other = await tryDrill(withoutKill(drill), situation);
      if (!('reason' in other) || tried.stakes.length === 0) tried = other;
    }
    stakes.push(...tried.stakes.map((stake) => ({ ...stake, drill: drill.name })));
    if ('reason' in tried) whyLeftOut.push({ name: drill.name, reason: tried.reason });
    else possible.push(tried);
  }
  // A plan without drills is still worth showing where it says which consent they need.
  if (possible.length === 0 && !stakes.some((stake) => isLacking(stake, found.target.consent))) {
    const reasons = whyLeftOut.filter(({ name }) => chosen.drills.some((one) => one.name === name));
    const lines = reasons.map(({ name, reason }) => `\n  ${name}: ${reason}`);
    throw new NotPossibleError(`none of these drills is possible on ${found.scope}:${lines.join('')}`);
  }
  const closing = defineClosing(leader, standard);
  // After `--resume`, the return of the primary role may be the only run that moves it.
  if (now !== leader && round.whyNoReturn === undefined)
    stakes.push(...(await tryDrill(closing, situation)).stakes.map((stake) => ({ ...stake, drill: closing.name })));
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
    leftOut: [...chosen.drills, ...chosen.leftOut].filter(
      (drill) => isReal(drill) && !inOrder.some(({ name }) => name === drill.name),
    ),
  };
}

/** Hands the primary role to a member, and waits for a healthy cluster. */
function leadTo(member: string, { configuration: { patroni } }: Standard): { lead: string; timeout: string } {
  return { lead: member, timeout: `${40_000 + 5 * patroni.loopWaitMs}ms` };
}

/** Only the members that switchovers reach without risk get their turn. The round ends where the day began. */
function withRound(drill: Drill, { turns }: Round, standard: Standard): Drill {
  if (!drill.situations.includes('each-node-leads')) return drill;
  const isPartial = turns.length < standard.configuration.nodes.length;
  const title = isPartial ? `The primary role goes to ${turns.join(', then to ')}` : drill.title;
  const steps = turns.map((member) => stepSchema.parse(leadTo(member, standard)));
  return { ...drill, title, adjust: (scenario) => Object.assign(scenario, { title, steps }) };
}

/** A leader that cannot be killed, such as a pod, is cut off instead. */
function withoutKill(drill: Drill): Drill {
  const title = 'The leader is cut off ahead of its replicas, and returns';
  const cut = stepSchema.parse({ fault: 'partition', target: 'leader', hold: 'until-failover' });
  const replace = (step: Step): Step => ('fault' in step && traitsOf(step).killsOnce === 'container' ? cut : step);
  return {
    ...drill,
    title,
    adjust: (scenario) => Object.assign(scenario, { title, steps: scenario.steps.map(replace) }),
  };
}

/** Ends a game day that has left the primary role elsewhere. As a run, it has the lease and the checks of any other. */
function defineClosing(leader: string, standard: Standard): Drill {
  const run = { name: 'lead-returns', title: `${leader} is the leader again`, steps: [leadTo(leader, standard)] };
  const expect = { leader: 'any', writeOutage: 'any', readsOnPrimary: '>= 0' } as const;
  return defineRun({ ...run, recoveryTimeout: '15s', expect }, ['handover']);
}

/** After failsafe mode the replicas take part in no election for ttl, which the next drill would count as an outage. */
function withFailsafeOver(drills: readonly Drill[], { configuration: { patroni } }: Standard): Drill[] {
  const hitsDcs = (drill: Drill | undefined): boolean =>
    drill?.situations.some((one) => one === 'dcs-gone' || one === 'dcs-member-gone' || one === 'dcs-stalls') === true;
  return drills.map((drill, index) => {
    const next = drills[index + 1];
    if (!patroni.failsafeMode || !hitsDcs(drill) || hitsDcs(next) || next?.situations.includes('standby-gone'))
      return drill;
    const after = new Duration(patroni.ttlMs, `${patroni.ttlMs}ms`);
    return { ...drill, adjust: (scenario) => Object.assign(scenario, { after }) };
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
  };
}

interface Situation extends Pick<DrillPlan, 'found' | 'usersStack' | 'state' | 'finished' | 'warnings' | 'round'> {
  standard: Standard;
  request: AuditRequest;
}

/** Plans a drill that passes the checks of a run, or else says why it does not, with the remedy. */
async function tryDrill(
  drill: Drill,
  { found, usersStack, standard, request, state, finished, warnings, round }: Situation,
): Promise<PlannedDrill | { reason: string; stakes: Stake[] }> {
  const { entrance } = standard.configuration;
  const reason = obstacleAtEntrance(drill, found, entrance);
  if (reason !== undefined) return { reason, stakes: [] };
  try {
    const { scenario } = await prepareDrill(
      { drill, standard, input: { stack: usersStack, accepted: request.accepted ?? {} } },
      request,
    );
    await requireFit(scenario);
    const own = state ? stakesOf(scenario, found, state) : [];
    const others = findNeighbours(scenario, found).filter(({ consent }) => !own.some((one) => one.consent === consent));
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
    if (stakes.some((stake) => isLacking(stake, found.target.consent)))
      return { reason: 'More consent is needed.', stakes };
    const actions = planOf(scenario, found).flatMap(({ action }) => action ?? []);
    const hang = foretellHang(scenario, found, standard);
    const forecast = await forecastOf(drill, scenario, usersStack, standard);
    if (state && stakes.some(({ cutsOff }) => cutsOff))
      forecast.cutOff =
        round.whyNoReturn === undefined
          ? await forecastCutOff(scenario, forecast, { stack: usersStack, state })
          : 'until-you-switch';
    return {
      ...{ drill, scenario, stakes, forecast },
      notes: [...new Set(actions.flatMap(({ notes = [] }) => notes)), ...(hang === undefined ? [] : [hang])],
      movesVirtualIp: actions.some((action) => 'withdraws' in action),
    };
  } catch (error) {
    if (!(error instanceof NotPossibleError || error instanceof UsageError)) throw error;
    return { reason: [sentence(error.message), error.hint].filter(Boolean).join(' '), stakes: [] };
  }
}
