import { FROZEN_CONNECTIONS } from '../../cluster/components/known-bugs/table.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { formatObjective } from '../../scenario/file/user-options.js';
import type { Demand, Drill } from '../drills/define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import type { Stack } from '../../deployment/input/input.js';
import { isBugOfTwin } from '../plan/known-bugs.js';
import { limitOutage } from '../../verdict/checks/limits/objectives.js';

type Expectations = ScenarioInput['expect'];

const atMost = (ms: number): string => `<= ${limitOutage(ms).value}ms`;

/** Whether a drill's run is held to this. */
export function demands(drill: Drill, demand: Demand): boolean {
  return drill.demands.includes(demand) && (demand !== 'leader-stays' || drill.isSurvived);
}

/** The user's objectives, and else what the configuration promises, as the expectations of a drill's run. */
export function expectationsOf(drill: Drill, standard: Standard, { project }: Stack, withData: boolean): Expectations {
  const { configuration, promises, objectives } = standard;
  const { forces = [], isSurvived } = drill;
  const { rtoMs } = objectives;
  const foretoldMs = Math.max(configuration.failoverMs ?? Infinity, drill.forecast?.outageMs ?? 0);
  const limitMs = rtoMs ?? foretoldMs + promises.spreadMs;
  const [stays, returns] = [demands(drill, 'leader-stays'), demands(drill, 'old-leader-returns')];
  const isBugExcused = isBugOfTwin(
    FROZEN_CONNECTIONS.id,
    { knownBugs: [], ...(project && { projectOptions: '' }) },
    configuration,
  );
  return {
    leader: stays ? 'stays' : demands(drill, 'takeover') ? 'fails-over' : 'any',
    timeline: stays ? 'same' : 'any',
    writeOutage: forces.includes('outage') || !Number.isFinite(limitMs) ? 'any' : atMost(limitMs),
    lostWrites: lossOf(drill, standard),
    readsOnPrimary: '>= 0',
    ...(forces.includes('misroutes') && { misroutes: '>= 0' }),
    // A consumer can get a row that the cluster then loses, whatever keeps its slot.
    ...(drill.consumer && { subscriber: { ahead: '>= 0' } }),
    // `eventually` gives a node up after a minute, and a recovery with data can take longer.
    ...(returns && {
      rejoin: withData && promises.rejoins !== false && isSurvived ? { within: '10min' } : 'eventually',
    }),
    ...(rtoMs !== undefined && !forces.includes('outage') && { worstCase: true }),
    ...(demands(drill, 'writes-return') && {
      beforeHeal: forces.includes('outage') ? 'any' : isSurvived ? 'recovered' : 'up',
    }),
    ...(demands(drill, 'readers-leave') && { readersLeave: lagLimitOf(standard) }),
    hungSessions: forces.includes('hang') ? 'any' : rtoMs === undefined ? 'with-outage' : atMost(rtoMs),
    excusedBugs: isBugExcused ? [FROZEN_CONNECTIONS.id] : [],
  };
}

function lossOf(drill: Drill, { promises, objectives: { rpoMs } }: Standard): Expectations['lostWrites'] & {} {
  if (drill.forces?.includes('loss')) return '>= 0';
  if (rpoMs === 0 || promises.keepsWrites) return 0;
  if (rpoMs !== undefined) return `<= ${formatObjective(rpoMs)}`;
  return demands(drill, 'loses-nothing') ? 0 : { sync: '>= 0', async: 'bounded' };
}

function lagLimitOf({ promises: { readLagBytes = Infinity } }: Standard): { lagLimitBytes?: number } {
  return Number.isFinite(readLagBytes) ? { lagLimitBytes: Math.round(readLagBytes) } : {};
}
