import { findFault } from '../../scenario/faults/registry.js';
import { PART_OF_ROLE, targetsIn } from '../../scenario/faults/selectors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { actionSteps, isFault, singleSteps, withStepTargets } from '../../scenario/file/steps.js';

interface Aimed {
  fault: string;
  target: string;
}

const partOfRole = new Map<string, BrokenPart>(Object.entries(PART_OF_ROLE));

/** What a scenario breaks, from its steps. */
export function brokenPartOf(scenario: Scenario): BrokenPart {
  const part = findBrokenPart(
    singleSteps(withStepTargets(scenario).steps)
      .filter(isFault)
      .map(({ step }) => step),
  );
  const acts = actionSteps(scenario.steps).some(({ action }) => action.effect !== 'none');
  return part === 'nothing' && acts ? 'operation' : part;
}

/** If a scenario breaks several parts, these are dropped first, in this order, as long as another one remains. */
const DROPPED_FIRST: readonly BrokenPart[] = ['operation', 'node', 'network'];

export function findBrokenPart(faults: readonly Aimed[]): BrokenPart {
  const parts = new Set(
    faults.flatMap(({ fault, target }) => targetsIn(target).map((one) => partOf({ fault, target: one }))),
  );
  for (const part of DROPPED_FIRST) if (parts.size > 1) parts.delete(part);
  const [first = 'nothing'] = parts;
  return parts.size > 1 ? 'several' : first;
}

/** A fault that this version does not know is taken to break its target. A target that is no role is a node's name. */
function partOf({ fault, target }: Aimed): BrokenPart {
  const broken = findFault(fault)?.breaks ?? 'target';
  return broken === 'target' ? (partOfRole.get(target) ?? 'node') : broken;
}

/**
 * `operation`: an administrator's action on the cluster. `node`: a node that the scenario names, whatever its role.
 * `nothing`: no fault.
 */
export const BROKEN_PARTS = [
  'leader',
  'replica',
  'sync-standby',
  'dcs',
  'proxy',
  'network',
  'several',
  'operation',
  'node',
  'nothing',
] as const;

export type BrokenPart = (typeof BROKEN_PARTS)[number];
