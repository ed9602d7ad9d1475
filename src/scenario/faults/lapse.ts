import type { StackNode } from '../../cluster/components/cluster.js';
import { execute } from '../../infra/remote/remote.js';
import { runScript, type Remotes } from '../../infra/remote/remotes.js';

/** Says what has ended a fault before its heal; null: it is in force. Only reads. @throws when it cannot tell. */
export type Lapse = () => Promise<string | null>;

export const RULES_REMOVED = 'its packet rules were removed';

/** For a fault that has ended or frozen its node. */
export function whileNotUp(node: StackNode, { remoteOf }: Remotes, what: 'started' | 'thawed'): Lapse {
  return async () =>
    (await remoteOf(node.ref).state()).is === 'up' ? `something else had ${what} ${node.name}` : null;
}

/** For a fault inside a node. One that is down or frozen does nothing that the fault would have kept it from. */
export function insideNode(node: StackNode, { remoteOf }: Remotes, lapse: Lapse): Lapse {
  return async () => (['down', 'frozen'].includes((await remoteOf(node.ref).state()).is) ? null : lapse());
}

/** For a fault that is in force while a test of the shell succeeds in its node. */
export function whileTrue(node: StackNode, remotes: Remotes, test: string, otherwise: string): Lapse {
  return insideNode(node, remotes, async () => {
    const output = await execute(remotes.remoteOf(node.ref), ['sh', '-c', `{ ${test}; } || echo lapsed`]);
    return /^lapsed$/m.test(output) ? otherwise : null;
  });
}

/** For a fault that has `count` packet rules with that tag in its node. */
export function whileRulesStand(node: StackNode, remotes: Remotes, tag: string, count: () => number): Lapse {
  return insideNode(node, remotes, async () => {
    const script = `rules=$(iptables-save)\n[ "$(grep -c -- ${tag} <<< "$rules")" -ge ${count()} ] || echo lapsed`;
    return /^lapsed$/m.test(await runScript(remotes, node, 'network', script)) ? RULES_REMOVED : null;
  });
}
