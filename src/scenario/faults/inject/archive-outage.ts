import type { StackNode } from '../../../cluster/components/cluster.js';
import { ARCHIVE_SCRIPTS } from '../../../cluster/topology/add-ons/archive.js';
import { whileTrue } from '../lapse.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { onceThere } from '../signal-process.js';
import { timed } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';

const REPOSITORY = `${ARCHIVE_SCRIPTS}/repository`;

export const prepareArchiveOutage: Prepare<'archive-outage'> = (nodes, { action }, context) =>
  nodes.map((node) => breakRepository(node, action, context));

function breakRepository(node: StackNode, action: string, context: FaultContext): Injection {
  const inject = async (): Promise<Proof> => {
    const change = (): Promise<string> => execute(context.remoteOf(node.ref), [REPOSITORY, action]);
    const { value, ...moment } = await timed(context.clock, change);
    return { ...moment, text: value.trim() };
  };
  const proof = 'pgBackRest reads the repository again';
  return {
    node,
    undo: { undo: 'execute', ref: node.ref, node: node.name, command: [REPOSITORY, 'heal'], proof },
    inject,
    lapse: whileTrue(
      node,
      context,
      `[ "$(readlink /var/lib/archive/mount)" != /srv/archive ]`,
      'the repository was back',
    ),
    again: onceThere(`the repository on ${node.name}`, inject, context),
  };
}
