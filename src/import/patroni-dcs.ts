import type { DcsModel } from '../components/dcs.js';
import { DCS_MODELS } from '../components/dcs-models.js';
import { DCS_SECTIONS, listOf } from '../components/patroni/node-config.js';
import { isTruthy, parseInteger } from '../components/patroni/values.js';
import type { SettingOverrides } from '../components/settings.js';
import { leftOut, routine } from './patroni-rules.js';
import { placeholderIn, type Variables } from './placeholders.js';
import type { Findings, Section } from './section.js';

/** The twin's DCS. */
export interface TwinDcs {
  topology: string;
  /** Undefined where the files name only a proxy or an agent. */
  members: number | undefined;
  settings: SettingOverrides;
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
export function takeDcs(nodes: readonly Section[], variables: Variables, findings: Findings): TwinDcs {
  const found = nodes.flatMap((node) => dcsOf(node) ?? []);
  const topology = found[0]?.topology ?? WITH_ETCD;
  for (const { node, name } of found.filter((one) => one.topology !== topology))
    node.refuse(name, `expected the same DCS on all nodes, got ${found[0]?.name} and ${name}`);
  const longest = Math.max(0, ...found.map(({ hosts }) => hosts.length));
  // Each node may name only the member beside it.
  const members = longest === 1 ? new Set(found.flatMap(({ hosts }) => hosts)).size : longest || undefined;
  if (found.length === 0)
    findings.assume('DCS', `3 × etcd; ${nodes.length === 0 ? '--patroni FILE names it' : 'the file names none'}`);
  else if (longest < 2) findings.assume('members of the DCS', `${members ?? 3}; write dcsNodes where there are others`);
  const checks = found.some(({ checksAgent }) => checksAgent) ? ({ consulChecks: AGENT_CHECK } as const) : {};
  return { topology, members, settings: topology === WITH_ETCD ? etcdTimes(variables, findings) : checks };
}

function dcsOf(node: Section) {
  const [name = '', ...unused] = DCS_SECTIONS.filter((key) => key in node.values);
  const known = TOPOLOGY_FOR[name];
  if (!known) return undefined;
  const { topology, why } = known;
  node.note(name, why === undefined ? { why: 'changed: the addresses of the containers', routine: true } : { why });
  for (const other of unused) node.note(other, leftOut(`Patroni uses only one DCS, ${name}`));
  const section = node.section(name);
  const checks = listOf(section.take('checks'));
  const isReplaced = name === 'kubernetes' || name === 'raft';
  for (const key of section.keys.filter((one) => !isReplaced && !ADDRESS.test(one))) {
    if (ACCOUNT.test(key)) section.note(key, routine('accounts and certificates'));
    else if (key !== 'checks') section.note(key, leftOut('the stack has no setting for it'));
    else if (checks.some((check) => check !== AGENT_CHECK))
      section.note(key, leftOut(`the stack has no check but ${AGENT_CHECK}`));
  }
  return { node, name, topology, hosts: hostsOf(section), checksAgent: checks.includes(AGENT_CHECK) };
}

/** Empty where the section does not tell the members. */
function hostsOf(section: Section): string[] {
  const { hosts, use_proxies: usesProxies, proxy } = section.values;
  if (isTruthy(usesProxies) || isTruthy(proxy)) return [];
  const list = listOf(hosts);
  const placeholder = placeholderIn(list.join());
  if (placeholder === undefined || (list.length > 1 && !placeholder.includes(','))) return list;
  section.note('hosts', { why: 'not filled in: give the variable with --env-file' }, placeholder);
  return [];
}

/** No file of Patroni has them. etcd's defaults hold, unless an env file has etcd's own variables. */
function etcdTimes(variables: Variables, findings: Findings): SettingOverrides {
  const election = parseInteger(variables['ETCD_ELECTION_TIMEOUT']);
  const heartbeat = parseInteger(variables['ETCD_HEARTBEAT_INTERVAL']);
  if (election === undefined && heartbeat === undefined)
    findings.assume(
      "etcd's heartbeat and election",
      "etcd's defaults, 100 ms and 1 s; write etcdHeartbeatMs and etcdElectionMs",
    );
  return { etcdHeartbeatMs: heartbeat ?? 100, etcdElectionMs: election ?? 1000 };
}
