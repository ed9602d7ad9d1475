import type { PlannedCommands } from '../../scenario/faults/effect.js';
import type { DrillPods } from './pods.js';
import type { FoundTarget } from '../shared/target.js';
import { removalRequest, guardedIn, toolsContainer, toolsRequest, reachCommand } from './requests.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { PodAction, PodScene } from './action.js';
import { type ApiRequest, fullPath } from '../../infra/remote/kube/api.js';
import { LEASE_S, RENEW_EVERY_MS } from '../scripts/guard.js';
import { shellQuoted } from '../../core/shell.js';

/** The requests and scripts of a drill on pods, as a dry run prints them. */

const API = 'the API';
const CHECK = 'check that it is still in force';

/** What every run sends at its start and at its end. */
export function shownOnPods(pods: DrillPods): NonNullable<FoundTarget['shown']> {
  const { ref, manifest } = pods.client;
  const create = shown({ method: 'POST', path: 'pods', body: manifest }, pods);
  const remove = shown(removalRequest('deletion', ref.pod ?? '', 'UID'), pods);
  return {
    take: { hosts: [API], purpose: 'create the pod of the load, in which the same relay runs', commands: create },
    free: { hosts: [API], purpose: 'delete it at the end', commands: remove },
    user: "their container's user",
    placeOf: ({ name }) => name,
  };
}

export function describePodAction(node: StackNode, action: PodAction, { tag, pods }: PodScene): PlannedCommands[] {
  return commandsOf(node, action, tag, pods).map(([where, purpose, commands]) => ({
    hosts: [where],
    purpose,
    commands,
  }));
}

function shown({ method, path, body }: ApiRequest, { client }: DrillPods): string {
  return `${method} ${fullPath(client.ref.access, path)} ${JSON.stringify(body)}`;
}

function commandsOf(
  { name }: StackNode,
  action: PodAction,
  tag: string,
  pods: DrillPods,
): [where: string, purpose: string, commands: string][] {
  if (action.by === 'lab') return [['this machine', `inject on ${name}, and heal`, `${action.off}\n${action.on}`]];
  if (action.by === 'kill') return [[name, 'inject', action.script]];
  if (!('scripts' in action))
    return [[API, `${action.by} of ${name}`, shown(removalRequest(action.by, name, 'UID'), pods)]];
  const { inject, lapse = '', release } = guardedIn(action.scripts, tag);
  const arm = `take a lease of ${LEASE_S} s, which is renewed every ${RENEW_EVERY_MS / 1000} s; arm the undo; inject`;
  if (action.by !== 'rules')
    return [
      [name, arm, inject],
      [name, CHECK, lapse],
      [name, 'heal', release],
    ];
  const tools = `${toolsContainer(tag)} in ${name}`;
  return [
    [API, `add an ephemeral container to ${name}`, shown(toolsRequest(name, pods.toolsImage, tag), pods)],
    [tools, arm, inject],
    [name, 'prove the cut', reachCommand(action.cutFrom).map(shellQuoted).join(' ')],
    [tools, CHECK, lapse],
    [tools, 'heal', release],
  ];
}
