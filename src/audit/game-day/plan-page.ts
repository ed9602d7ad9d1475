import { formatBound, plural } from '../../core/units.js';
import { coded, strong, type Block } from '../../verdict/report/document/model.js';
import { roughly } from '../../verdict/report/format.js';
import { listOpenDrills, objectivesOf, undecidedBy } from '../findings/objectives.js';
import { sentence } from '../../core/words.js';
import { byReason, describeState, nameOfObjective } from '../report/words.js';
import type { DrillRecord } from '../result.js';
import { predictsSecondPrimary, type Forecast } from './forecast.js';
import type { DrillPlan } from './plan.js';
import { isLacking } from '../../targets/shared/stakes.js';
import { stakeBlocks } from '../report/record.js';
import { REINIT } from '../../cluster/state/kinds/rebuild.js';
import { announceServices } from '../../targets/shared/services.js';

/** What `drill` prints without `--allow-faults`: the contract of its `--json` then. */
export interface ShownPlan extends Pick<DrillRecord, 'cluster' | 'way' | 'leftOut'> {
  leader: string;
  /** Why it cannot get the lead back, once a drill has moved that. */
  whyNoReturn?: string | undefined;
  /** The most switchovers that one handover takes, each with its outage. */
  mostSwitchovers: number;
  drills: (Forecast & {
    name: string;
    title: string;
    hits: string;
    notes: string[];
    movesVirtualIp: boolean;
    /** `canLoseWrites` holds only for what `state` names, such as an unlogged table. */
    losesOnlyState: boolean;
    canHaveSecondPrimary: boolean;
  })[];
  /** The drills that ran before `--resume`. */
  finished: readonly string[];
  /** `open`: the drills decide it. */
  objectives: { name: string; state: 'open' | 'undecided' | 'missed'; reason?: string | undefined }[];
  state: NonNullable<DrillRecord['state']>;
  usualMs: number;
}

/** `given`: the user's consent, where the plan assumes more. */
export function shownPlanOf(plan: DrillPlan, given = plan.found.target.consent): ShownPlan {
  const { found, leader, finished, whyLeftOut, warnings } = plan;
  const planned = plan.planned.filter(({ drill }) => !finished.includes(drill.name));
  const scenarios = plan.planned.map(({ scenario }) => scenario);
  const undecided = undecidedBy(plan);
  const sofar = plan.earlier.length > 0 ? objectivesOf(plan, plan.earlier) : [];
  const objectives = objectivesOf(plan, []).map((objective): ShownPlan['objectives'][number] => {
    const name = nameOfObjective(objective);
    const ruling = warnings.find(({ rulesOut, restsOn }) => rulesOut === objective.name && !restsOn);
    if (ruling) return { name, state: 'missed', reason: sentence(ruling.text) };
    const missed = sofar.find((one) => one.name === objective.name && one.state === 'missed');
    if (missed) return { name, state: 'missed', reason: sentence(describeState(missed)) };
    const open = listOpenDrills(objective.name, plan.earlier).map((drill) => drill.name);
    if (open.length > 0)
      return { name, state: 'undecided', reason: `It needs a result of ${open.join(', ')}, which will not run again.` };
    const reason = objective.doubtedBy
      ? objective.reason
      : undecided.find((one) => one.name === objective.name)?.reason;
    return { name, state: reason === undefined ? 'open' : 'undecided', reason };
  });
  return {
    cluster: found.scope,
    leader,
    whyNoReturn: plan.round.whyNoReturn,
    mostSwitchovers: plan.round.mostSwitchovers,
    way: [...(found.routeNotes ?? []), ...(found.remarks ?? []), ...announceServices(scenarios, found)],
    drills: planned.map(({ drill, forecast, notes, movesVirtualIp, stakes }) => ({
      ...{ name: drill.name, title: drill.title, hits: drill.hits },
      ...forecast,
      canLoseWrites: forecast.canLoseWrites || stakes.some(({ losesRows }) => losesRows),
      losesOnlyState: !forecast.canLoseWrites && stakes.some(({ losesRows }) => losesRows),
      canHaveSecondPrimary: predictsSecondPrimary(drill, plan),
      notes,
      movesVirtualIp,
    })),
    state: [...Map.groupBy(plan.stakes, ({ text }) => text)].map(([text, same]) => ({
      text,
      consent: same[0]?.consent,
      lacksConsent: same.some((stake) => isLacking(stake, given)),
      drills: same.map(({ drill }) => drill),
    })),
    finished,
    leftOut: whyLeftOut,
    objectives,
    usualMs: planned.reduce((sum, { forecast }) => sum + forecast.usualMs, 0),
  };
}

const STATES = { open: 'the drills decide it', undecided: 'will be undecided', missed: 'is missed already' } as const;

/** The table has to fit into 80 columns, so a route that the drill can cut off has a row of its own. */
function buildRows(drill: ShownPlan['drills'][number]): Block[][] {
  const { name, hits, faultMs, losesOnlyState, canLoseWrites, cutOff } = drill;
  const writes = losesOnlyState ? 'kept*' : canLoseWrites ? { text: 'can lose', tone: 'fail' as const } : 'kept';
  const row = [name, hits, faultMs > 0 ? formatMost(faultMs) : '', describeOutage(drill), writes];
  if (!cutOff) return [row];
  return [
    row,
    ['', 'dead route', '', cutOff === 'until-you-switch' ? 'no limit' : `≤ ${formatMinutes(cutOff.mostMs)}`, ''],
  ];
}

function formatMost(ms: number): string {
  return `≤ ${formatBound(Math.ceil(ms / 1000) * 1000)}`;
}

function formatMinutes(ms: number): string {
  return `${Math.ceil(ms / 60_000)} min`;
}

function describeHolds({ drills }: ShownPlan): string[] {
  if (drills.every(({ faultMs }) => faultMs === 0)) return [];
  const unsurvived = drills.flatMap(({ name, outageMs }) => (outageMs === null ? name : []));
  return [
    ...(unsurvived.length > 0 ? [`In ${unsurvived.join(', ')}, writes stay down until the heal.`] : []),
    'fault: the longest time until we heal it. Clients can be down that long if their sessions hang, if they use only ' +
      'the host that is hit, or if the cluster does worse than predicted. A higher --rto lengthens most faults.',
  ];
}

function describeCutOff({ drills }: ShownPlan): string[] {
  const usual = drills.flatMap(({ cutOff }) => (typeof cutOff === 'object' ? cutOff.usualMs : []));
  if (drills.some(({ cutOff }) => cutOff === 'until-you-switch'))
    return ["dead route: one that is named under the cluster's state. It stays cut off until you switch over."];
  if (usual.length === 0) return [];
  return [
    `dead route: one that is named under the cluster's state. A drill usually cuts it off for about ${roughly(Math.max(...usual))}, ` +
      'and for longer if the load uses it too. If switching back is not safe, the drills stop, and it stays down until you ' +
      'have taken the steps that the verdict gives.',
  ];
}

function describeOutage({ outageMs, untilHealMs = 0, movesVirtualIp }: ShownPlan['drills'][number]): string {
  if (outageMs === null) return formatMost(untilHealMs);
  if (outageMs > 0) return formatMost(outageMs);
  return movesVirtualIp ? 'if IP moves' : 'none';
}

function describeHandovers({ leader, whyNoReturn, mostSwitchovers }: ShownPlan): string[] {
  const detours =
    `Making one member the leader can take up to ${mostSwitchovers} switchovers, each with its outage: ` +
    'the primary role goes only to a synchronous standby, or in asynchronous mode to a replica that streams from the leader.';
  return [
    ...(whyNoReturn === undefined ? [] : [`${leader} cannot become the leader again without risk: ${whyNoReturn}.`]),
    ...(mostSwitchovers > 1 ? [detours] : []),
  ];
}

function describeRisks({ drills }: ShownPlan): string[] {
  const split = drills.flatMap(({ name, canHaveSecondPrimary }) => (canHaveSecondPrimary ? name : []));
  return [
    ...(drills.some(({ losesOnlyState }) => losesOnlyState)
      ? ["kept*: except for what is named under the cluster's state."]
      : []),
    ...(split.length > 0 ? [`In ${split.join(', ')}, a second primary can take writes.`] : []),
    ...(drills.length > 1
      ? ['The drills stop after lost writes or a second primary that this plan does not predict.']
      : []),
  ];
}

function describeExtent({ cluster, drills, finished, usualMs, leader, whyNoReturn, state }: ShownPlan): string {
  if (drills.length + finished.length === 0) return `No drill can run on ${cluster} without more consent.`;
  const mayStop = state.some(
    ({ consent, drills: names }) => consent === REINIT && drills.some(({ name }) => names.includes(name)),
  );
  return [
    ...(finished.length > 0 ? [`${plural(finished.length, 'drill')} ran earlier.`] : []),
    drills.length === 0
      ? `No further drill runs on ${cluster}.`
      : `${plural(drills.length, finished.length > 0 ? 'more drill' : 'drill')} on ${cluster}, about ${roughly(usualMs)} in all.`,
    whyNoReturn === undefined
      ? `${leader} is the leader again at the end${mayStop ? ', unless a member that needs a reinit stops the drills' : ''}.`
      : 'The primary role is not switched back at the end.',
  ].join(' ');
}

export function planBlocks(plan: ShownPlan): Block[] {
  const { way, drills, state, leftOut, objectives } = plan;
  const cells = drills.flatMap(buildRows);
  const noted = drills.flatMap(({ name, notes }) => notes.map((note) => ({ name, note })));
  const notes = [...Map.groupBy(noted, ({ note }) => note)].map(([note, same]) => {
    const names = same.length > drills.length / 2 ? 'most drills' : same.map(({ name }) => name).join(', ');
    return sentence(`in ${names}, ${note}`);
  });
  return [
    strong(describeExtent(plan)),
    drills.length > 0 && {
      columns: [
        { title: 'drill', whole: true },
        'hits',
        { title: 'fault', whole: true },
        'outage',
        { title: 'writes', whole: true },
      ],
      cells,
    },
    {
      list: [
        ...describeHolds(plan),
        ...describeCutOff(plan),
        ...describeRisks(plan),
        ...way.map((text) => sentence(text)),
        ...describeHandovers(plan),
        ...notes,
      ],
    },
    { title: "The cluster's state", blocks: stakeBlocks(state, drills, leftOut) },
    { title: 'Left out', blocks: { list: byReason(leftOut) } },
    {
      title: 'Objectives',
      blocks: {
        list: objectives.map(({ name, state, reason = '' }) => coded(`${name}: ${STATES[state]}. ${reason}`.trim())),
      },
    },
  ];
}
