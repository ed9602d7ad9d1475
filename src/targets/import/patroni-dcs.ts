import { basename } from 'node:path';
import type { DcsModel } from '../../cluster/components/dcs.js';
import { DCS_MODELS } from '../../cluster/components/dcs-models.js';
import { DCS_SECTIONS, listOf } from '../../cluster/components/patroni/node-config.js';
import { parseInteger } from '../../cluster/components/patroni/values.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { leftOut, routine } from './patroni-rules.js';
import type { EnvEntry } from './env-file.js';
import type { Findings, Section } from './section.js';

/** The twin's DCS. */
export interface TwinDcs {
  topology: string;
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
export function takeDcs(
  nodes: readonly Section[],
  env: readonly EnvEntry[],
  findings: Findings,
  refusesBroken: boolean,
): TwinDcs {
  const found = nodes.flatMap((node) => dcsOf(node) ?? []);
  const topology = found[0]?.topology ?? WITH_ETCD;
  for (const { node, name } of found.filter((one) => refusesBroken && one.topology !== topology))
    node.refuse(name, `expected the same DCS on all nodes, got ${found[0]?.name} and ${name}`);
  if (found.length === 0)
    findings.assume('DCS', `3 × etcd; ${nodes.length === 0 ? '--patroni FILE names it' : 'the file names none'}`);
  for (const { file } of env.filter(({ key }) => key !== undefined && topology !== WITH_ETCD).slice(0, 1))
    findings.changes.push({ at: basename(file), was: 'the whole file', ...leftOut(`Patroni uses ${found[0]?.name}`) });
  const { title = '', timing } =
    Object.values(DCS_MODELS).find(({ sections }) => (found[0]?.name ?? '') in sections) ?? {};
  if (topology !== WITH_ETCD && timing?.assumed !== undefined) findings.assume(`${title}'s timers`, timing.assumed);
  const checks = found.some(({ checksAgent }) => checksAgent) ? ({ consulChecks: AGENT_CHECK } as const) : {};
  return { topology, settings: topology === WITH_ETCD ? etcdTimes(env, findings) : checks };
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
  return { node, name, topology, checksAgent: checks.includes(AGENT_CHECK) };
}

/** No file of Patroni has them. etcd's defaults hold, unless its own file or variables are given. */
function etcdTimes(env: readonly EnvEntry[], findings: Findings): SettingOverrides {
  const [election, heartbeat] = ['ETCD_ELECTION_TIMEOUT', 'ETCD_HEARTBEAT_INTERVAL'].map((wanted) =>
    env.findLast(({ name, value }) => name === wanted && parseInteger(value) !== undefined),
  );
  if (election === undefined && heartbeat === undefined)
    findings.assume("etcd's heartbeat and election", "etcd's defaults, 100 ms and 1 s; --etcd FILE has yours");
  const etcdHeartbeatMs = parseInteger(heartbeat?.value) ?? 100;
  const etcdElectionMs = parseInteger(election?.value) ?? 1000;
  const refuse = (entry: EnvEntry | undefined, expected: string): void => {
    findings.problems.add(`${entry?.file}:${entry?.line}:1: expected ${expected}: etcd does not start with that`);
  };
  const [heartbeatName, electionName] = [
    heartbeat?.key ?? 'ETCD_HEARTBEAT_INTERVAL',
    election?.key ?? 'ETCD_ELECTION_TIMEOUT',
  ];
  if (etcdHeartbeatMs < 1) refuse(heartbeat, `${heartbeatName} above 0, got ${etcdHeartbeatMs}`);
  else if (etcdElectionMs > 50_000) refuse(election, `${electionName} of at most 50000, got ${etcdElectionMs}`);
  else if (etcdElectionMs < 5 * etcdHeartbeatMs)
    refuse(
      heartbeat ?? election,
      `${heartbeatName} of at most a fifth of ${electionName} (${etcdElectionMs} ms), got ${etcdHeartbeatMs} ms`,
    );
  return { etcdHeartbeatMs, etcdElectionMs };
}
