import { Comparison } from '../../../core/comparison.js';
import type { Analysis } from '../analysis.js';
import type { CheckDefinition, Finding } from '../checks/check.js';
import { readOutage } from '../checks/read-outage.js';
import { writeOutage } from '../checks/write-outage.js';
import { harnessHealthOf } from '../harness/harness.js';
import { readOutageOf } from '../reads/read-outage.js';
import type { RouteFacts } from './route-outcomes.js';

/** A user's limit on one route beside that of the load, judged by the check that judges the load's route. */
export interface RouteLimit {
  route: string;
  /** "libpq outage". */
  name: string;
  finding: Finding;
  definition: CheckDefinition;
  /** The run as if the load had taken this route. */
  view: Analysis;
}

const PORTS = [
  { subject: 'writeOutage', definition: writeOutage, label: 'outage' },
  { subject: 'readOutage', definition: readOutage, label: 'read outage' },
] as const;

/** The longest outage that the user allows; undefined if the user has set no such limit. */
export function findUserLimitMs({ limits }: Analysis, subject: 'writeOutage' | 'readOutage'): number | undefined {
  const { bound, origin } = limits[subject] ?? {};
  if (origin !== 'user') return undefined;
  if (bound === 'none') return 0;
  return bound instanceof Comparison && bound.operator.startsWith('<') ? bound.value : undefined;
}

const judged = new WeakMap<Analysis, RouteLimit[]>();

/** The figures of a built-in scenario are about its first route, so only the user's limits hold for the others. */
export function listRouteLimits(analysis: Analysis): RouteLimit[] {
  const limits = judged.get(analysis) ?? analysis.routes.flatMap((route) => judgeRoute(route, analysis));
  judged.set(analysis, limits);
  return limits;
}

function judgeRoute(route: RouteFacts, analysis: Analysis): RouteLimit[] {
  const ports = PORTS.filter(({ subject }) => findUserLimitMs(analysis, subject) !== undefined);
  if (route.isOfLoad || ports.length === 0) return [];
  const { facts, outage, milestones, record } = route;
  const own = { facts, outage, milestones, readOutage: readOutageOf(facts), harness: harnessHealthOf(facts, outage) };
  const view = Object.create(analysis, Object.getOwnPropertyDescriptors(own)) as Analysis;
  return ports.flatMap(({ subject, definition, label }): RouteLimit | [] => {
    const finding = subject === 'readOutage' && facts.reads.length === 0 ? null : definition.judge(view, []);
    return finding ? { route: record.name, name: `${record.name} ${label}`, finding, definition, view } : [];
  });
}
