import { z } from 'zod';
import { DCS_MODELS, DCS_NAMES } from '../../../cluster/components/dcs-models.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { roleOfPart, TLS_PARTS, type TlsPart } from '../../../cluster/components/tls.js';
import { findPatroniRelease } from '../../../core/packages.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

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
});

export function chosen(certificate: TlsPart | 'all', role: string, parts: readonly TlsPart[] = []): TlsPart[] {
  return parts.filter((part) => roleOfPart(part) === role && (certificate === 'all' || certificate === part));
}
