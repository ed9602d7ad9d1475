import { requireVersions } from '../../cluster/topology/versions.js';
import { requireCapabilities } from '../../scenario/faults/capabilities.js';
import { preloadFaults } from '../../scenario/faults/prepare.js';
import { requireCommandsAllowed, requireServicesAllowed } from '../../scenario/file/commands.js';
import { requireHazard } from '../../scenario/file/fixed-hazard.js';
import { requirePremise } from '../../scenario/file/premise.js';
import { isFault, singleSteps } from '../../scenario/file/steps.js';
import type { PartHooks } from '../parts/part.js';
import { loadParts } from '../parts/registry.js';
import type { RunState } from '../run-state.js';
import { takeTarget, type RunTarget } from '../target/target.js';

/** A run that may begin. */
export interface Admitted {
  target: RunTarget;
  parts: readonly PartHooks[];
}

/** Refuses or skips the run while nothing has been started or changed. */
export async function admit(run: RunState): Promise<Admitted> {
  const { options } = run;
  const { scenario, settings, engine, images } = options;
  requirePremise(scenario);
  requireVersions(options);
  requireHazard(scenario, settings.packages);
  requireServicesAllowed(scenario, options);
  const target = await takeTarget(run);
  requireCommandsAllowed(scenario, options.allowCommands);
  target.requireRoutes?.();
  const faults = singleSteps(scenario.steps).filter(isFault);
  if (engine && images) await requireCapabilities({ engine, images }, faults);
  await preloadFaults(faults.map(({ step }) => step));
  const parts = await loadParts(run);
  for (const part of parts) await part.beforeStack?.();
  return { target, parts };
}
