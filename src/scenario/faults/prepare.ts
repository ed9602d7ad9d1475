import type { StackNode } from '../../cluster/components/cluster.js';
import { EnvironmentError } from '../../core/errors.js';
import type { Action, EffectTarget, Scene } from './effect.js';
import type { FaultContext, Injection } from './fault.js';
import { faultOf, type FaultParameters } from './registry.js';
import { EVERYONE } from './target-schema.js';
import type { StoredUndo } from './undo/define-undo.js';
import { nodesHit } from './whole-host.js';

/**
 * What a step does to a node, for the plan and for the run. Null: the fault's own code in inject/ does it.
 * @throws NotPossibleError for a fault that cannot be done on this target.
 */
export function actionOf<Own extends Action>(
  node: StackNode,
  step: FaultParameters,
  scene: Scene,
  target: EffectTarget<Own>,
): Own | null {
  const fault = faultOf(step);
  if (fault.effect) return target.act(node, fault.effect(step), scene);
  const usual = fault.erasesData ? `${step.fault} deletes data` : `${step.fault} needs containers of the harness`;
  const obstacle = fault.withoutEngine ? fault.withoutEngine(step) : usual;
  if (target.refuse && obstacle !== null) throw target.refuse(obstacle);
  return null;
}

/** Loads the code of the faults without an effect ahead, since loading it at their step would delay them. */
export async function preloadFaults(steps: readonly FaultParameters[]): Promise<void> {
  if (steps.some((step) => !faultOf(step).effect)) await import('./inject/registry.js');
}

/** The injections of a step. A fault on a whole host is done once. */
export async function prepareFault(
  targets: readonly StackNode[],
  step: FaultParameters,
  context: FaultContext,
  newTag: () => string,
): Promise<Injection<StoredUndo>[]> {
  const { cluster, target } = context;
  const effect = faultOf(step).effect?.(step);
  const from = effect?.kind === 'cut' ? effect.from : EVERYONE;
  const peers = from === EVERYONE ? [] : await context.resolve(from);
  // Two roles may turn out to be one node.
  const nodes = targets.filter((node) => from === EVERYONE || peers.some((peer) => peer !== node));
  if (nodes.length === 0) {
    const message = `expected another node than ${targets[0]?.name ?? step.target} for \`from: ${from}\`, got only that one`;
    throw new EnvironmentError(message, { code: 'TARGET_NOT_FOUND' });
  }
  const injections: Injection<StoredUndo>[] = [];
  for (const node of nodesHit(nodes, step as object, cluster)) {
    if (injections.some(({ alsoHits }) => alsoHits?.includes(node))) continue;
    const action = actionOf(node, step, { nodes: cluster.nodes, runId: cluster.runId, tag: newTag(), peers }, target);
    if (!action) return (await import('./inject/registry.js')).findPrepare(step.fault)(targets, step, context);
    injections.push(await action.prepare(context));
  }
  return injections;
}
