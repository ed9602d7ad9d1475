import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { DCS_MODELS, DCS_NAMES } from '../../../cluster/components/dcs-models.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { roleOfPart, TLS_PARTS, type TlsPart } from '../../../cluster/components/tls.js';
import { retry } from '../../../core/wait.js';
import { findPatroniRelease } from '../../../infra/images/packages.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';
import type { FaultContext, Injection, Proof } from '../fault.js';
import { momentBetweenStamps } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';

const SERVE = '/opt/tls/serve';
/** The first Patroni that reloads the certificate of its REST API (docs/releases.rst). */
const RELOADS_SINCE = '2.1.0';

export const certificateExpiry = defineFault({
  name: 'certificate-expiry',
  description:
    "Makes the target's certificates expire, so that new connections fail. Open connections continue. When " +
    'the fault is healed, the certificates are renewed.',
  parameters: z.strictObject({
    certificate: z
      .enum(['all', ...TLS_PARTS])
      .default('all')
      .describe('Selects the certificates that expire.'),
  }),
  targets: ['patroni', ...DCS_NAMES.filter((name) => DCS_MODELS[name].tls)],
  peers: [],
  needs: [
    {
      name: 'certificate-expiry (setuid, file locks)',
      how: { script: 'setpriv --reuid 65534 flock /var/tmp/trial true' },
    },
  ],
  addOns: { tls: true },
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {} }],
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: true,
    stackable: true,
    exclusiveKey: 'certificates',
    answer: null,
    failureMode: notPredicted,
  }),
  problems: ({ certificate, target }, { role, topology, settings: { packages } }) => {
    if (role === undefined || !topology.tls) return [];
    const own = chosen('all', role, topology.tls);
    if (own.length === 0) return [{ key: 'target', message: `expected a node with TLS (stack.tls), got ${target}` }];
    const parts = chosen(certificate, role, own);
    if (parts.length === 0)
      return [
        { key: 'certificate', message: `expected ${own.join(' or ')} for ${target} on this stack, got ${certificate}` },
      ];
    const version = packages && !packages.patroniSource && findPatroniRelease(packages);
    if (!version || !parts.includes('rest') || isSince(version, RELOADS_SINCE)) return [];
    return [
      {
        key: 'fault',
        message: `expected Patroni ${RELOADS_SINCE} or newer, which reloads its certificate, got ${version}`,
      },
    ];
  },
  prepare: (nodes, { certificate }, context) =>
    nodes.map((node) => expire(node, chosen(certificate, node.role, context.cluster.topology.tls), context)),
});

function chosen(certificate: TlsPart | 'all', role: string, parts: readonly TlsPart[] = []): TlsPart[] {
  return parts.filter((part) => roleOfPart(part) === role && (certificate === 'all' || certificate === part));
}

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
