import type { DcsModel } from '../../../cluster/components/dcs.js';
import { DCS_MODELS } from '../../../cluster/components/dcs-models.js';
import { findDnsName } from '../../../cluster/components/patroni/source/dns-name.js';
import { DCS_SECTIONS, listOf } from '../../../cluster/components/patroni/node-config.js';
import type { SettingOverrides } from '../../../cluster/components/settings.js';
import type { ParsedFiles } from '../../load.js';
import type { Findings, Section } from '../../../cluster/source/section.js';
import { decidedText } from '../../../cluster/source/addresses.js';
import {
  omit,
  leaveUntested,
  BY_DEFAULT,
  OWN,
  IGNORED,
  NO_SETTING,
} from '../../../cluster/components/patroni/source/reasons.js';

/** The twin's DCS. */
export interface TwinDcs {
  topology: string;
  settings: SettingOverrides;
  /** The given files of etcd, if that is Patroni's DCS. */
  etcd: ParsedFiles['etcd'];
  /** The section that Patroni uses. */
  name: string | undefined;
  /** The twin runs etcd, also in the place of Kubernetes or Raft. */
  runsEtcd: boolean;
}

const WITH_ETCD = 'haproxy';
/** The topology that is nearest to a DCS, by the name of its section; `why`: the difference. */
const TOPOLOGY_FOR: DcsModel['sections'] = {
  ...Object.fromEntries(Object.values(DCS_MODELS).flatMap(({ sections }) => Object.entries(sections))),
  kubernetes: { topology: WITH_ETCD, why: 'changed: etcd in the place of Kubernetes, which keeps its keys in etcd' },
  raft: { topology: WITH_ETCD, why: "changed: etcd in the place of Patroni's own Raft" },
};

const ADDRESS = /^(hosts?|url|port|protocol|scheme|srv|srv_suffix|proxy|use_proxies|dc)$/;
const ACCOUNT = /^(token|username|password|auth_data|set_acls|use_ssl|verify|cacert|cert|key|key_password)$/;
/** The health check of Consul that the stack has a setting for. */
const AGENT_CHECK = 'serfHealth';

/** The DCS that the files of the nodes name, or etcd. */
export function takeDcs(
  nodes: readonly Section[],
  { etcd: given, consul }: ParsedFiles,
  findings: Findings,
  refusesBroken: boolean,
): TwinDcs {
  const found = nodes.flatMap((node) => dcsOf(node) ?? []);
  const topology = found[0]?.topology ?? WITH_ETCD;
  for (const { node, name } of found.filter((one) => refusesBroken && one.topology !== topology))
    node.refuse(name, `expected the same DCS on all nodes, got ${found[0]?.name} and ${name}`);
  noteDifferingLogins(found.map(({ node, name }) => node.section(name)));
  if (found.length === 0)
    findings.assume(
      'DCS',
      nodes.length === 0 ? '3 × etcd' : '3 × etcd; the file names none',
      nodes.length === 0
        ? { kind: 'guess', guess: 'dcs-members', option: '--patroni FILE' }
        : { kind: 'assumed', affects: 'dcs', name: 'dcs', option: '--env-file FILE' },
    );
  const etcd = found[0]?.name.startsWith('etcd') === false ? [] : given;
  const { title = '', timing } =
    Object.values(DCS_MODELS).find(({ sections }) => (found[0]?.name ?? '') in sections) ?? {};
  if (topology !== WITH_ETCD && timing?.assumed !== undefined && consul.consulRaftMultiplier === undefined)
    findings.assume(`${title}'s timers`, timing.assumed, BY_DEFAULT);
  const checks = found.some(({ checksAgent }) => checksAgent) ? ({ consulChecks: AGENT_CHECK } as const) : {};
  const runsEtcd = topology === WITH_ETCD;
  return { topology, etcd, name: found[0]?.name, runsEtcd, settings: runsEtcd ? {} : { ...checks, ...consul } };
}

/** The twin's DCS asks for no login, so a wrong or missing one would not show. */
function noteDifferingLogins(sections: readonly Section[]): void {
  for (const section of sections) {
    const { username, password } = section.values;
    const conflicts = ({ values }: Section): boolean =>
      decidedText(values['password']) !== undefined &&
      values['username'] === (username ?? values['username']) &&
      values['password'] !== password;
    if ((!password || decidedText(password)) && sections.some(conflicts))
      section.note('password', {
        why: "assumed: the DCS accepts it, although another node's differs",
        kind: 'assumed',
        affects: 'dcs',
        name: 'dcs-login',
      });
  }
}

function dcsOf(node: Section) {
  const [name = '', ...unused] = DCS_SECTIONS.filter((key) => key in node.values);
  const known = TOPOLOGY_FOR[name];
  if (!known) return undefined;
  const { topology, why } = known;
  const isReplaced = name === 'kubernetes' || name === 'raft';
  node.note(
    name,
    why === undefined
      ? { why: 'changed: the addresses of the containers', kind: 'stand-in' }
      : { why, ...(isReplaced ? { kind: 'changed', affects: 'dcs' } : { kind: 'equivalent', routine: false }) },
  );
  for (const other of unused) node.note(other, omit('ignored', `Patroni uses only one DCS, ${name}`));
  const section = node.section(name);
  const dnsName = findDnsName(node.values);
  const checks = listOf(section.take('checks'));
  for (const key of section.keys.filter((one) => !isReplaced && !ADDRESS.test(one))) {
    if (ACCOUNT.test(key)) section.note(key, omit('stand-in', 'accounts and certificates'));
    else if (key === 'register_service' && dnsName !== undefined)
      section.note(key, {
        ...leaveUntested('way', `the twin's clients do not ask Consul's DNS for ${dnsName}`),
        otherRoute: `Consul's DNS (${dnsName})`,
      });
    else if (/^(register_service|service_\w+)$/.test(key))
      section.note(key, omit('unused', "the twin's clients do not ask Consul's DNS"));
    else if (key === 'consistency' && section.values[key] === 'stale')
      section.note(key, { ...NO_SETTING, affects: 'dcs' });
    else if (key !== 'checks') section.note(key, key === 'consistency' ? OWN : IGNORED);
    else if (checks.some((check) => check !== AGENT_CHECK))
      section.note(key, leaveUntested('dcs', `the stack has no check but ${AGENT_CHECK}`));
  }
  return { node, name, topology, checksAgent: checks.includes(AGENT_CHECK) };
}
