import { z } from 'zod';
import { findDcs } from '../../components/dcs-models.js';
import { UNVERIFIED, VERIFIED, withTlsChecks } from '../../components/haproxy/tls-checks.js';
import {
  AUTHORITY_FILE,
  filesOf,
  roleOfPart,
  TLS_DIRECTORY,
  TLS_PARTS,
  TLS_USER,
  TLS_VARIABLES,
  type TlsPart,
} from '../../components/tls.js';
import type { Topology } from '../../components/topology-schema.js';
import { isProxy } from '../custom-haproxy.js';
import { changeNodes, defineAddOn, type NodeChange, type StackPlan } from './add-on.js';

const EXPECTED = { error: `expected true, false or a list of some of [${TLS_PARTS.join(', ')}]` };

/** TLS and logins. The compose file has only variables for the secrets: stack/tls.ts makes them. */
export const tls = defineAddOn({
  schema: z
    .union([z.boolean(), z.array(z.enum(TLS_PARTS)).min(1, EXPECTED)], EXPECTED)
    .describe('TLS for these servers, with logins at REST and etcd. true: for all of them that the topology has.'),
  problem: (topology, value) => {
    const lacking = value === true ? undefined : value.find((part) => !partsOf(topology).includes(part));
    return lacking ? `expected ${partsOf(topology).join(' or ')} on topology ${topology.name}, got ${lacking}` : null;
  },
  apply: (before, value) => {
    const parts = partsOf(before.topology).filter((part) => value === true || value.includes(part));
    const own = parts.filter((part) => roleOfPart(part) === 'patroni');
    const plan = changeNodes({ ...before, topology: { ...before.topology, tls: parts } }, 'patroni', () => ({
      ...withCertificates(before, { CHAOS_TLS_CERTIFICATES: own.join(' ') }),
      script: 'tls',
    }));
    return parts.reduce((changed, part) => CHANGES[part](changed), plan);
  },
});

const CHANGES: Record<TlsPart, (plan: StackPlan) => StackPlan> = {
  postgresql: securePostgresql,
  rest: secureRest,
  etcd: secureDcs,
};

function partsOf({ services }: Topology): TlsPart[] {
  return TLS_PARTS.filter((part) => services.some(({ role }) => role === roleOfPart(part)));
}

function variable(name: keyof typeof TLS_VARIABLES): string {
  return `\${${TLS_VARIABLES[name]}}`;
}

function environmentOf({ compose }: StackPlan, node: string): Record<string, string> {
  return (compose[node]?.['environment'] ?? {}) as Record<string, string>;
}

/** What compose/images/tls/issue needs, and `more`. Clients reach a node under the name of a proxy too. */
function withCertificates(
  { topology: { services } }: StackPlan,
  more: Record<string, string>,
  packages: readonly string[] = [],
): NodeChange {
  const environment = {
    CHAOS_TLS_DIRECTORY: TLS_DIRECTORY,
    CHAOS_TLS_KEY: variable('key'),
    CHAOS_TLS_NAMES: [variable('hosts'), ...services.filter(isProxy).map(({ name }) => name)].join(' '),
    ...more,
  };
  return { packages: ['openssl', ...packages], service: { environment } };
}

function changeServices(
  plan: StackPlan,
  isChosen: (service: Topology['services'][number]) => boolean,
  change: (node: string) => NodeChange,
): StackPlan {
  const chosen = plan.topology.services.filter(isChosen);
  const own = (node: string): NodeChange => (chosen.some(({ name }) => name === node) ? change(node) : {});
  return [...new Set(chosen.map(({ role }) => role))].reduce((changed, role) => changeNodes(changed, role, own), plan);
}

/** Not verify-full: members connect to an address, which libpq finds in a certificate only since 15. */
const VERIFYING = { sslmode: 'verify-ca', sslrootcert: AUTHORITY_FILE };

function securePostgresql(plan: StackPlan): StackPlan {
  const { cert, key } = filesOf('postgresql');
  const patroni = {
    // Where `GET /config` shows it to `import`.
    bootstrap: { dcs: { postgresql: { parameters: { ssl: 'on' } } } },
    postgresql: {
      parameters: { ssl: 'on', ssl_cert_file: cert, ssl_key_file: key },
      authentication: { superuser: VERIFYING, replication: VERIFYING, rewind: VERIFYING },
      pg_hba: [
        'local all postgres peer',
        'local replication replicator scram-sha-256',
        'local all all scram-sha-256',
        'hostssl replication replicator all scram-sha-256',
        'hostssl all all all scram-sha-256',
      ],
    },
  };
  const pooler = {
    // The observer of its console comes without.
    CHAOS_PGBOUNCER_CLIENT_TLS_SSLMODE: 'prefer',
    CHAOS_PGBOUNCER_CLIENT_TLS_CERT_FILE: filesOf('pgbouncer').cert,
    CHAOS_PGBOUNCER_CLIENT_TLS_KEY_FILE: filesOf('pgbouncer').key,
    CHAOS_PGBOUNCER_CLIENT_TLS_CA_FILE: AUTHORITY_FILE,
    CHAOS_PGBOUNCER_SERVER_TLS_SSLMODE: VERIFYING.sslmode,
    CHAOS_PGBOUNCER_SERVER_TLS_CA_FILE: AUTHORITY_FILE,
  };
  const nodes = changeNodes(plan, 'patroni', () => ({ patroni }));
  return changeServices(
    nodes,
    ({ ports }) => 'pgbouncer' in ports,
    () => withCertificates(plan, pooler),
  );
}

function secureRest(plan: StackPlan): StackPlan {
  const { cert, key } = filesOf('rest');
  const authentication = { username: TLS_USER, password: variable('restPassword') };
  const patroni = { restapi: { certfile: cert, keyfile: key, cafile: AUTHORITY_FILE, authentication } };
  const nodes = changeNodes(plan, 'patroni', () => ({ patroni }));
  return changeServices(nodes, isProxy, (node) => {
    const own = environmentOf(plan, node)['CHAOS_OWN_HAPROXY_CFG'];
    return withCertificates(
      plan,
      own === undefined
        ? { CHAOS_TLS_CHECK: `check-ssl ${VERIFIED}` }
        : { CHAOS_OWN_HAPROXY_CFG: withTlsChecks(own, UNVERIFIED) },
    );
  });
}

function secureDcs(plan: StackPlan): StackPlan {
  const { name = '', tls: dcs } = findDcs(plan.topology.services)?.model ?? {};
  if (!dcs) throw new Error(`the DCS of ${plan.topology.name} has no TLS`);
  const password = variable('dcsPassword');
  const members = changeNodes(plan, name, (node) =>
    withCertificates(plan, dcs.member(environmentOf(plan, node), password), dcs.packages),
  );
  return changeNodes(members, 'patroni', () => ({ patroni: dcs.patroni(password) }));
}
