import type { ConnectionOptions } from 'node:tls';
import { NotPossibleError } from '../../core/errors.js';
import type { Cluster } from './cluster.js';
import { clientTlsOf, isChecked, type TlsNeed } from '../../core/libpq/tls-need.js';

/** The servers of a stack that can speak TLS. A DCS goes by the role of its nodes. */
export const TLS_PARTS = ['postgresql', 'rest', 'etcd'] as const;
export type TlsPart = (typeof TLS_PARTS)[number];

/** Where a node has its certificates (compose/images/tls/issue). Every user of every image can make this folder. */
export const TLS_DIRECTORY = '/var/tmp/tls';
export const AUTHORITY_FILE = `${TLS_DIRECTORY}/ca.crt`;

/** Patroni's account at its REST API and at the DCS. */
export const TLS_USER = 'patroni';

/** The variables of the compose file for what is made for each stack. */
export const TLS_VARIABLES = {
  key: 'PATRONI_CHAOS_TLS_KEY',
  hosts: 'PATRONI_CHAOS_TLS_HOSTS',
  restPassword: 'PATRONI_CHAOS_REST_PASSWORD',
  dcsPassword: 'PATRONI_CHAOS_DCS_PASSWORD',
} as const;

/** What a client of a stack with TLS needs. */
export interface StackTls {
  /** The certificate of its authority, in PEM. */
  authority: string;
  restPassword: string;
  dcsPassword: string;
}

/** The certificate and the key of a server, in its node. */
export function filesOf(server: string): { cert: string; key: string } {
  return { cert: `${TLS_DIRECTORY}/${server}.crt`, key: `${TLS_DIRECTORY}/${server}.key` };
}

/** The role of the nodes that run a part. */
export function roleOfPart(part: TlsPart): string {
  return part === 'postgresql' || part === 'rest' ? 'patroni' : part;
}

/**
 * For the servers of our own stacks, whose certificates have this curve too. PostgreSQL takes no other before version
 * 18, so a client that offers another first computes that key in vain, and shakes hands twice.
 */
export const OWN_CURVE = { ecdhCurve: 'prime256v1' } as const;

/** TLS of a session that observes PostgreSQL. Unless the user asks for a check, an expired certificate must not blind it. */
export function observerTls({ needsTls, tls }: Pick<Cluster, 'needsTls' | 'tls'>): ConnectionOptions | undefined {
  return needsTls ? { ...clientTlsOf(needsTls), ...(tls && OWN_CURVE) } : undefined;
}

/** The same at a port of a route, where a pooler may decide it. */
export function observerTlsAt(
  cluster: Pick<Cluster, 'needsTls' | 'topology'>,
  port: string,
): ConnectionOptions | undefined {
  const ends = Object.values(cluster.topology.routes).flatMap(({ write, read }) => [write, read]);
  return observerTls({ needsTls: ends.find((one) => one.port === port)?.needsTls ?? cluster.needsTls });
}

/** TLS of the load. On a stack of ours it verifies the server as an application does, by a name that all nodes have. */
export function loadTls(cluster: Pick<Cluster, 'needsTls' | 'tls' | 'loadCheck'>): ConnectionOptions | undefined {
  if (cluster.loadCheck) return clientTlsOf(cluster.loadCheck);
  return cluster.needsTls && cluster.tls
    ? { ca: cluster.tls.authority, servername: 'localhost', ...OWN_CURVE }
    : observerTls(cluster);
}

/**
 * Whether a driver or a service has to use TLS at a route's host.
 * @throws NotPossibleError `CLIENT_CANNOT_VERIFY` where the user has asked for a check of the server.
 */
export function needsClientTls(cluster: Pick<Cluster, 'needsTls' | 'loadCheck'>, atHost: TlsNeed | undefined): boolean {
  const need = atHost ?? cluster.loadCheck ?? cluster.needsTls ?? false;
  if (!isChecked(need)) return need;
  throw new NotPossibleError(
    "a driver or a service cannot verify the server's certificate at the address that it gets",
    {
      code: 'CLIENT_CANNOT_VERIFY',
      hint: 'Leave out --app and --clients, or give --via sslmode=require and no root certificate.',
    },
  );
}
