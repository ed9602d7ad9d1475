import { addressOn } from '../../../infra/docker/address.js';
import { NEWER_LABEL } from '../../../infra/docker/labels.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { wholeSeconds } from '../containers.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { execute } from '../../../infra/remote/remote.js';
import { containerOf } from '../../../infra/remote/docker.js';

export const prepareMinorUpgrade: Prepare<'minor-upgrade'> = (nodes, { grace }, context) =>
  oneAfterAnother(nodes.map((node) => replaceContainer(node, wholeSeconds(grace), context)));

/** Each new container then gets the address of its old one, the lowest that is free: hosts keep their addresses. */
function oneAfterAnother(injections: readonly Injection[]): Injection[] {
  let previous: Promise<unknown> = Promise.resolve();
  return injections.map((injection) => ({
    ...injection,
    inject: () => {
      const own = previous.then(() => injection.inject());
      previous = own.catch(() => undefined);
      return own;
    },
  }));
}

/** In force from the request to stop on. The node gets the id and the address of the new container. */
function replaceContainer(node: StackNode, stopGraceS: number, context: FaultContext): Injection {
  const { remoteOf, clock, cluster } = context;
  const version = async () => (await execute(remoteOf(node.ref), ['postgres', '--version'])).trim();
  return {
    node,
    undo: { undo: 'start-container', ref: node.ref, node: node.name, stopGraceS },
    inject: async () => {
      const { docker, container: old } = containerOf(context, node);
      const before = await version();
      const { Name, Config, HostConfig, NetworkSettings } = await old.inspect();
      const image = Config.Labels[NEWER_LABEL];
      if (image === undefined) throw new Error(`${Config.Image} names no newer image`);
      const atMs = clock.now();
      await old.stop({ t: stopGraceS });
      await old.remove();
      const networks = Object.entries(
        NetworkSettings.Networks as Record<string, { Aliases: string[]; IPAMConfig: object }>,
      );
      const created = await docker.createContainer({
        ...Config,
        name: Name.slice(1),
        Image: image,
        // The ports that the engine chose for the old one.
        HostConfig: { ...HostConfig, PortBindings: NetworkSettings.Ports as object },
        NetworkingConfig: {
          EndpointsConfig: Object.fromEntries(
            networks.map(([name, { Aliases, IPAMConfig }]) => [name, { Aliases, IPAMConfig }]),
          ),
        },
      });
      // Before the start, whose event has the new id.
      node.ref = { via: 'docker', id: created.id };
      await created.start();
      node.ip = await addressOn(docker, created.id, cluster.network.name);
      const seconds = ((clock.now() - atMs) / 1000).toFixed(1);
      return { atMs, uncertaintyMs: 20, text: `${before} → ${await version()}, replaced within ${seconds} s` };
    },
  };
}
