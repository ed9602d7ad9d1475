import type { Stake } from '../../cluster/state/kind.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { HostAction } from '../scripts/action.js';
import { lackingConsent, planOf } from './plan.js';
import type { FoundProject } from './target.js';

/** The other clusters and services that a scenario can interrupt. @throws NotPossibleError as `planOf` */
export function findNeighbours(scenario: Scenario, found: FoundProject): Stake[] {
  const plan = planOf(scenario, found);
  const dependants = plan.flatMap(({ action }) => (action as Partial<HostAction> | null)?.alsoStops ?? []);
  return lackingConsent(plan, []).map((name) => {
    const why = dependants.includes(name)
      ? `The unit ${name} depends on a service that a fault stops, so it can be down until the heal`
      : `The cluster shares its DCS or hosts with ${name}, which a fault on them can interrupt`;
    return { consent: name, text: `${found.target.whyAsked?.get(name) ?? why}.` };
  });
}

/** The cluster as if `--allow-faults` also had its scope and these names. Only for planning. */
export function assumeConsent(found: FoundProject, names: readonly string[]): FoundProject {
  const consent = [...new Set([found.scope, ...(found.target.consent ?? []), ...names])];
  return { ...found, target: { ...found.target, consent } };
}
