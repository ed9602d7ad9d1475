import type { HttpEndpoint } from '../../../core/http.js';
import type { Findings, Section } from '../../../cluster/source/section.js';
import { flagOf, isWhole } from '../../../cluster/topology/programs/etcd/file.js';
import { DCS_MODELS } from '../../../cluster/components/dcs-models.js';
import type { TwinDcs } from './dcs.js';
import type { HaproxySource } from '../haproxy/source.js';
import { checkedBy } from '../../../cluster/components/haproxy/servers.js';
import { checkTlsOf } from '../../../cluster/components/haproxy/tls-checks.js';
import type { PgbouncerConfig } from '../../../cluster/components/pgbouncer/config-file.js';
import { demandsServerTls } from '../../../cluster/components/pgbouncer/file-settings.js';
import { TLS_PARTS, type TlsPart } from '../../../cluster/components/tls.js';
import { usedDcsSection, valueAt } from '../../../cluster/components/patroni/node-config.js';
import {
  isTruthy,
  parseBoolean,
  scalarText,
  sectionOf,
  type Mapping,
} from '../../../cluster/components/patroni/values.js';
import { dcsSchemeOf } from './layout/dcs-client.js';
import { OWN_CREDENTIALS } from '../../../cluster/components/patroni/source/reasons.js';

interface TlsSources {
  nodes: readonly Section[];
  /** The dynamic configuration as it is now. */
  current: Mapping | undefined;
  rest: HttpEndpoint | undefined;
  haproxy: HaproxySource | undefined;
  poolers: readonly PgbouncerConfig[];
  etcd?: TwinDcs['etcd'];
}

const NO_CLIENT_CERTIFICATES = {
  why: 'changed: clients of the twin log in with a password',
  kind: 'stand-in',
  routine: false,
} as const;

/** The twin's `tls`. */
export function takeTls(
  { nodes, current, rest, haproxy, poolers, etcd = [] }: TlsSources,
  findings: Findings,
): { tls?: TlsPart[] } {
  const check = haproxy && checkTlsOf(checkedBy(haproxy.write.back, haproxy.sections), haproxy.sections);
  const has: Record<TlsPart, boolean> = {
    postgresql: hasSsl(nodes, current) || (nodes.length === 0 && poolers.some(demandsServerTls)),
    rest: nodes.map(hasRestTls).includes(true) || rest?.tls !== undefined || check !== undefined,
    etcd:
      nodes.map((node) => hasDcsTls(node, etcd.some(isWhole))).includes(true) ||
      etcd
        .filter(isWhole)
        .flat()
        .some((one) => flagOf(one)?.endsWith('-file') && one.value),
  };
  const tls = TLS_PARTS.filter((part) => has[part]);
  if (tls.length === 0) return {};
  findings.assume(
    'certificates',
    'they are valid, and accepted wherever they are checked; the twin has its own',
    OWN_CREDENTIALS,
  );
  if (nodes.length === 0)
    findings.assume('TLS of other servers', 'none', { kind: 'default', option: '--patroni FILE' });
  // Where a file has the rest of the section, a rule warns of it.
  const listens = nodes.some(({ values }) => valueAt(values, ['restapi', 'listen']) !== undefined);
  if (check && nodes.length > 0 && !listens && !nodes.some(hasRestTls) && rest?.tls === undefined)
    findings.assume('restapi.certfile', "the environment sets it, since HAProxy's checks use TLS", {
      kind: 'assumed',
      affects: 'way',
      option: '--env-file FILE',
    });
  return { tls };
}

/** A node's own parameter wins over the dynamic one. */
function hasSsl(nodes: readonly Section[], current: Mapping | undefined): boolean {
  const sslIn = (config: unknown): unknown =>
    Object.entries(sectionOf(valueAt(sectionOf(config), ['postgresql', 'parameters']))).find(
      ([name]) => name.toLowerCase() === 'ssl',
    )?.[1];
  const dynamic = sslIn(current ?? nodes.map(({ values }) => valueAt(values, ['bootstrap', 'dcs'])).find(isTruthy));
  const own = nodes.length === 0 ? [undefined] : nodes.map(({ values }) => sslIn(values));
  return own.some((value) => parseBoolean(value ?? dynamic) === true);
}

function hasRestTls(node: Section): boolean {
  if (!isTruthy(valueAt(node.values, ['restapi', 'certfile']))) return false;
  const restapi = node.section('restapi');
  if (/^(optional|required)$/i.test(scalarText(restapi.values['verify_client'])))
    restapi.note('verify_client', {
      ...NO_CLIENT_CERTIFICATES,
      ...(!valueAt(node.values, ['ctl', 'certfile']) && { kind: 'changed', affects: 'promotion' }),
    });
  return true;
}

function hasDcsTls(node: Section, hasOwnEtcd: boolean): boolean {
  const name = usedDcsSection(node.values);
  if (name === undefined) return false;
  const section = node.section(name);
  const { use_ssl: usesSsl, cert } = section.values;
  if (dcsSchemeOf(section.values) !== 'https' && parseBoolean(usesSsl) !== true) return false;
  if (!Object.values(DCS_MODELS).some(({ sections, tls }) => tls && name in sections)) {
    node.note(name, { why: 'left out: the twin has it only for etcd', ...OWN_CREDENTIALS }, `TLS of ${name}`);
    return false;
  }
  if (isTruthy(cert) && !hasOwnEtcd) section.note('cert', NO_CLIENT_CERTIFICATES);
  return true;
}
