import { withHelper } from '../../../infra/docker/helper-container.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { killHost, volumesOf } from '../containers.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { containerOf, requireDocker } from '../../../infra/remote/docker.js';

export const prepareWipe: Prepare<'wipe'> = (nodes, { token }, context) => {
  // One token for all nodes: members with different tokens would not find each other.
  const newToken = token === 'new' ? context.newTag() : null;
  return nodes.map((node) => wipeNode(node, newToken, context));
};

/**
 * The death of the host and deletion of its volumes' contents: a replaced host. The heal starts it.
 * `token`: suffix of the new cluster's token; null keeps the old token. compose/images/etcd/start reads
 * it from the volume, since the environment of a container cannot be changed.
 */
function wipeNode(node: StackNode, token: string | null, context: FaultContext): Injection {
  const { cluster } = context;
  const kill = killHost(node, context);
  return {
    ...kill,
    inject: async () => {
      const directories = await volumesOf(node, context);
      const { docker, containerId } = containerOf(context, node);
      const helper = { image: requireDocker(cluster.toolsImage), runId: cluster.runId, containerId, volumes: true };
      // Started before the kill, after which there may be no core left to start another container.
      return withHelper(docker, helper, async (run) => {
        const proof = await kill.inject();
        await run(wipeScript(directories, token));
        const written = token === null ? '' : `, but for another cluster token (${token})`;
        return { ...proof, text: `${proof.text}, and ${directories.join(' and ')} is empty${written}` };
      });
    },
  };
}

/** Deletes everything in the directories, proves that they are empty, and then writes the token. */
export function wipeScript(directories: readonly string[], token: string | null): string {
  return [
    ...directories.map((directory) => `find ${directory} -mindepth 1 -delete`),
    `[ -z "$(find ${directories.join(' ')} -mindepth 1)" ]`,
    ...(token === null ? [] : directories.map((directory) => `echo ${token} > ${directory}/cluster-token`)),
  ].join('\n');
}
