import { formatBound } from '../../core/units.js';
import { grouped } from '../../verdict/judge/events/grouped.js';
import { coded, strong, type Block } from '../../verdict/report/document/model.js';
import { formatCount, roughly } from '../../verdict/report/format.js';
import { objectivesOf, undecidedBy } from '../audit/objectives.js';
import { byReason } from '../audit/report/drill-table.js';
import { nameOfObjective, sentence } from '../audit/report/words.js';
import type { DrillRecord } from '../audit/result.js';
import type { Forecast } from './forecast.js';
import type { DrillPlan } from './plan.js';
import { isLacking } from '../../targets/shared/stakes.js';
import { stakeBlocks } from '../audit/report/record.js';

/** What `drill` prints without `--allow-faults`: the contract of its `--json` then. */
export interface ShownPlan extends Pick<DrillRecord, 'cluster' | 'way' | 'leftOut'> {
  leader: string;
  /** Why it cannot get the lead back, once a drill has moved that. */
  whyNoReturn?: string | undefined;
  /** The most switchovers that one handover takes, each with its outage. */
  mostSwitchovers: number;
  drills: (Forecast & { name: string; title: string; hits: string; notes: string[]; movesVirtualIp: boolean })[];
  /** `open`: the drills decide it. */
  objectives: { name: string; state: 'open' | 'undecided' | 'missed'; reason?: string | undefined }[];
  state: NonNullable<DrillRecord['state']>;
  usualMs: number;
}

export function shownPlanOf(plan: DrillPlan): ShownPlan {
  const { found, leader, planned, whyLeftOut, warnings } = plan;
  const undecided = undecidedBy(plan);
  const objectives = objectivesOf(plan, []).map((objective): ShownPlan['objectives'][number] => {
    const name = nameOfObjective(objective);
    const ruling = warnings.find(({ rulesOut }) => rulesOut === objective.name);
    if (ruling) return { name, state: 'missed', reason: sentence(ruling.text) };
    const reason = undecided.find((one) => one.name === objective.name)?.reason;
    return { name, state: reason === undefined ? 'open' : 'undecided', reason };
  });
  return {
    cluster: found.scope,
    leader,
    whyNoReturn: plan.round.whyNoReturn,
    mostSwitchovers: plan.round.mostSwitchovers,
    way: [...(found.routeNotes ?? []), ...(found.remarks ?? [])],
    drills: planned.map(({ drill: { name, title, hits }, forecast, notes, movesVirtualIp, stakes }) => ({
      name,
      title,
      hits,
      ...forecast,
      canLoseWrites: forecast.canLoseWrites || stakes.some(({ losesRows }) => losesRows),
      notes,
      movesVirtualIp,
    })),
    state: [...grouped(plan.stakes, ({ text }) => text)].map(([text, same]) => ({
      text,
      consent: same[0]?.consent,
      lacksConsent: same.some((stake) => isLacking(stake, found.target.consent)),
      drills: same.map(({ drill }) => drill),
    })),
    leftOut: whyLeftOut,
    objectives,
    usualMs: planned.reduce((sum, { forecast }) => sum + forecast.usualMs, 0),
  };
}

const STATES = { open: 'the drills decide it', undecided: 'will be undecided', missed: 'is missed already' } as const;

function describeOutage({ outageMs, movesVirtualIp }: ShownPlan['drills'][number]): string {
  if (outageMs === null) return 'until the heal';
  if (outageMs > 0) return `≤ ${formatBound(Math.ceil(outageMs / 1000) * 1000)}`;
  return movesVirtualIp ? 'if the IP moves' : 'none';
}

function describeHandovers({ leader, whyNoReturn, mostSwitchovers }: ShownPlan): string[] {
  const detours =
    `Giving the lead to one member can take up to ${mostSwitchovers} switchovers, each with its outage: ` +
    'the lead goes only to a synchronous standby, or in asynchronous mode to a replica that streams from the leader.';
  return [
    ...(whyNoReturn === undefined ? [] : [`${leader} cannot get the lead back without risk: ${whyNoReturn}.`]),
    ...(mostSwitchovers > 1 ? [detours] : []),
  ];
}

export function planBlocks(plan: ShownPlan): Block[] {
  const { cluster, leader, way, drills, state, leftOut, objectives, usualMs } = plan;
  const end =
    plan.whyNoReturn === undefined ? `${leader} leads again at the end.` : 'The lead stays where they leave it.';
  const cells = drills.map((drill) => [
    drill.name,
    drill.hits,
    describeOutage(drill),
    drill.canLoseWrites ? { text: 'can lose', tone: 'fail' as const } : 'kept',
  ]);
  const noted = drills.flatMap(({ name, notes }) => notes.map((note) => ({ name, note })));
  const notes = [...grouped(noted, ({ note }) => note)].map(([note, same]) => {
    const names = same.length > drills.length / 2 ? 'most drills' : same.map(({ name }) => name).join(', ');
    return sentence(`in ${names}, ${note}`);
  });
  return [
    strong(
      drills.length === 0
        ? `No drill can run on ${cluster} without more consent.`
        : `${formatCount(drills.length, 'drill')} on ${cluster}, about ${roughly(usualMs)} in all. ${end}`,
    ),
    drills.length > 0 && {
      columns: [{ title: 'drill', whole: true }, 'hits', 'outage', { title: 'writes', whole: true }],
      cells,
    },
    { list: [...way.map(sentence), ...describeHandovers(plan), ...notes] },
    { title: "The cluster's state", blocks: stakeBlocks(state) },
    { title: 'Left out', blocks: { list: byReason(leftOut) } },
    {
      title: 'Objectives',
      blocks: {
        list: objectives.map(({ name, state, reason = '' }) => coded(`${name}: ${STATES[state]}. ${reason}`.trim())),
      },
    },
  ];
}
