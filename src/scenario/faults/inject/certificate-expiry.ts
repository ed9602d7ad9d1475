import type { StackNode } from '../../../cluster/components/cluster.js';
import type { TlsPart } from '../../../cluster/components/tls.js';
import { retry } from '../../../core/wait.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';
import { momentBetweenStamps } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';
import { chosen } from '../kinds/certificate-expiry.js';

const SERVE = '/opt/tls/serve';

export const prepareCertificateExpiry: Prepare<'certificate-expiry'> = (nodes, { certificate }, context) =>
  nodes.map((node) => expire(node, chosen(certificate, node.role, context.cluster.topology.tls), context));

/** Has the servers reload certificates that have just ended. The proof is a handshake that fails for this reason. */
function expire(node: StackNode, parts: readonly TlsPart[], context: FaultContext): Injection {
  const serve = async (): Promise<Proof> => {
    const output = await execute(context.remoteOf(node.ref), [SERVE, 'expired', ...parts]);
    const found = (part: TlsPart): string =>
      output.includes(`${part} expired`)
        ? `${part}: "certificate has expired"`
        : `${part} is down, and starts with the expired file`;
    return { ...(await momentBetweenStamps(output, node, context)), text: parts.map(found).join('; ') };
  };
  const command = [SERVE, 'valid', ...parts];
  return {
    node,
    undo: { undo: 'execute', ref: node.ref, node: node.name, command, proof: 'renewed and reloaded' },
    inject: serve,
    // A new container has no certificates yet.
    again: () => retry(`the certificates of ${node.name}`, serve),
  };
}
