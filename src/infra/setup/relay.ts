import { ensureImages } from '../images/images.js';
import type { Engine } from '../docker/engine.js';
import { forceRemove } from '../docker/force-remove.js';
import { PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from '../docker/labels.js';

const START = 'printf %s "$RELAY_CONFIG" > /tmp/relay.cfg && exec haproxy -f /tmp/relay.cfg';

/**
 * Lets a job in a container reach ports that the engine has published on the loopback of its machine. An HAProxy in that
 * machine's network passes them on. Publishing on the gateway instead would fail with `userland-proxy=false`, where
 * Docker drops all traffic between bridges, and could not turn other containers away.
 *
 * Returns what removes the relay, which also goes with the other resources of `runId`. Any other process needs none.
 */
export async function relayPorts(
  engine: Engine,
  ports: readonly number[],
  runId: string,
): Promise<() => Promise<void>> {
  const { docker, host, jobAddress } = engine;
  if (jobAddress === undefined) return () => Promise.resolve();
  const { names } = await ensureImages(engine, { targets: ['haproxy'] });
  const container = await docker.createContainer({
    Image: names.haproxy,
    Entrypoint: ['sh', '-c', START],
    Env: [`RELAY_CONFIG=${formatConfig(host, ports, jobAddress)}`],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId, [ROLE_LABEL]: 'relay' },
    HostConfig: { NetworkMode: 'host' },
  });
  await container.start();
  return () => forceRemove(container);
}

/** The relay neither retries nor gives up, so that clients see what the cluster does. */
function formatConfig(gateway: string, ports: readonly number[], jobAddress: string): string {
  // A server without a port gets the one that the client has connected to.
  return `global
  nbthread 1
  maxconn 4000
listen relay
  mode tcp
  bind ${ports.map((port) => `${gateway}:${port}`).join(',')}
  tcp-request connection reject unless { src ${jobAddress} }
  retries 0
  timeout connect 24d
  timeout client 24d
  timeout server 24d
  timeout client-fin 1m
  server published 127.0.0.1
`;
}
