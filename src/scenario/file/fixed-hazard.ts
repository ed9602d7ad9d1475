import { hasChange } from '../../cluster/components/known-bugs/bug.js';
import { patroniVersionOf } from '../../cluster/topology/packages.js';
import { NotPossibleError } from '../../core/errors.js';
import type { Packages } from '../../core/packages.js';
import type { Scenario } from './schema.js';

/**
 * A scenario that demonstrates a hazard would fail on a sound Patroni. The release of a checkout is not known before it
 * runs, so a checkout is tried.
 * @throws NotPossibleError if the stack's Patroni no longer has the hazard.
 */
export function requireHazard({ hazardFixedIn = [] }: Scenario, packages: Packages | undefined): void {
  if (packages?.patroniSource !== undefined) return;
  const release = patroniVersionOf(packages);
  if (!hasChange(release, hazardFixedIn)) return;
  throw new NotPossibleError(`the scenario shows a bug that Patroni ${release} no longer has`);
}
