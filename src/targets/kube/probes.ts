import { isIP } from 'node:net';
import type { Probes } from './pods.js';
import { timeout } from '../../core/timeouts.js';
import type { Pod } from '../../infra/remote/kube/pod.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import { execute, type Remote } from '../../infra/remote/remote.js';

const GATEWAYS = `
import os, socket, struct
def rows(path): return [line.split() for line in open(path)] if os.path.exists(path) else []
for row in rows('/proc/net/route')[1:]:
    if int(row[2], 16): print(socket.inet_ntoa(struct.pack('=I', int(row[2], 16))))
for row in rows('/proc/net/ipv6_route'):
    if int(row[4], 16): print(socket.inet_ntop(socket.AF_INET6, bytes.fromhex(row[4])))`;

/** Istio's ambient mode gives probes such an address. No packet from another machine has one. */
const LINK_LOCAL = '169.254.0.0/16';

/** The kubelet connects from its node's address, or from the pod's gateway, depending on the network plugin. */
export async function probesOf({ spec, status }: Pod, remote: Remote): Promise<Probes> {
  const ports = [...spec.containers, ...(spec.initContainers ?? [])].flatMap((container) =>
    [container.livenessProbe, container.readinessProbe, container.startupProbe].flatMap((probe) => {
      const port = (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port;
      if (typeof port !== 'string') return port ?? [];
      return container.ports?.find(({ name }) => name === port)?.containerPort ?? [];
    }),
  );
  const gateways = await execute(remote, pythonCommand(GATEWAYS), {
    title: 'the reading of its routes',
    timeoutMs: timeout('answer'),
  });
  const node = [status.hostIP ?? '', ...(status.hostIPs ?? []).map(({ ip }) => ip)];
  const addresses = [...node, ...gateways.split('\n')].filter((address) => isIP(address) !== 0);
  return { addresses: [...new Set([...addresses, LINK_LOCAL])], ports: [...new Set(ports)] };
}
