import { clientsOf } from '../../scenario/clients/schema.js';
import { hasData } from '../../scenario/file/data.js';
import type { RunState } from '../run-state.js';
import { SET_UP_TAG, type PartHooks } from './part.js';
import { nameNode } from '../../core/node-names.js';

/** Loads the parts that this run needs, and no others. At each hook, they are awaited in this order. */
export async function loadParts(run: RunState): Promise<PartHooks[]> {
  const { scenario, topology, project, stacks, liveSteps } = run.options;
  const { stack } = scenario;
  const parts: PartHooks[] = [];
  if (liveSteps && stacks && !scenario.tags.includes(SET_UP_TAG))
    parts.push((await import('./shared-settings.js')).sharedSettings(run, stacks));
  if (stack.firstLeader !== undefined)
    parts.push((await import('./first-leader.js')).firstLeader(run, nameNode(stack.firstLeader, stack.nodeNames)));
  if (scenario.placement) parts.push((await import('./placement.js')).placement(run, scenario.placement));
  if (hasData(stack) || stack.project) parts.push((await import('./data.js')).data(run));
  if (stack.archive) parts.push((await import('./archive.js')).archive(run));
  if (stack.data && !stack.project && !project) parts.push((await import('./amcheck.js')).amcheck(run));
  if (clientsOf(scenario.clients).length > 0) parts.push((await import('./clients.js')).clients(run));
  if (topology.disks) parts.push((await import('./disks.js')).flushDisks(run));
  return parts;
}
