import { isIP } from 'node:net';
import type { Instance } from '../../deployment.js';
import { VIRTUAL_IP } from '../../hop.js';
import type { Hosts } from '../../hosts.js';
import type { Findings } from '../../../cluster/source/section.js';
import { note, STAND_INS, UNKNOWN_VALUE, type Outcome } from '../vip/context.js';
import { hostLineKind, isOfHost } from '../../../cluster/components/keepalived/host-lines.js';
import { ancestorsOf, NAMED_BLOCK, type Statement } from '../../../cluster/components/keepalived/statements.js';
import { CHECKED } from './checks.js';
import type { KeepalivedConfig } from './load.js';
import { commandOf, scriptFileOf, onlyReports, RUNS_COMMAND } from './scripts/read-script.js';
import { holdsAddress } from './vrrp.js';

/** Notes where the twin's keepalived differs from each host's. */
export function noteDifferences(all: readonly Instance<KeepalivedConfig>[], hosts: Hosts, findings: Findings): void {
  const keys = all.map(({ config }) =>
    config.statements
      .flatMap(({ parent, keyword, values }) => (parent?.keyword === 'auth_hmac' ? [keyword, ...values] : []))
      .join(),
  );
  const ofKeys: Outcome =
    new Set(keys).size === 1
      ? { why: "left out: the twin's release lacks it, and all hosts have the same keys", kind: 'equivalent' }
      : { why: "left out: the twin's release lacks it, and it differs among the hosts", kind: 'left-out' };
  for (const { config } of all) {
    const deciding = listDecidingBlocks(config);
    const add = (statement: Statement, outcome: Outcome | undefined): void => {
      const head = ancestorsOf(statement).at(-1) ?? statement;
      const isUnused = NAMED_BLOCK.test(head.keyword) && !deciding.includes(head.values[0]);
      const was = /^[a-z_\d]+$/.test(statement.keyword) ? statement.keyword : 'keepalived';
      if (outcome) note(findings, statement, { was, ...outcome, ...(isUnused && { kind: 'unused' }) });
    };
    for (const statement of config.unknown) add(statement, UNKNOWN_VALUE);
    for (const statement of config.statements.filter(({ parent }) => !parent || !isOfHost(parent))) {
      const { keyword, values } = statement;
      if (keyword === 'auth_hmac') add(statement, ofKeys);
      else if (isOfHost(statement)) add(statement, describeLeftOut(statement, config, hosts));
      else if (CHECKED.test(keyword)) add(statement, config.checks.get(values[0] ?? '')?.outcome);
      else if (keyword === 'vrrp_instance') add(statement, STAND_INS);
    }
  }
}

/** Names the instances with the applications' address or in their group, and what they track. Others serve other services. */
function listDecidingBlocks({ instances }: KeepalivedConfig): (string | undefined)[] {
  const holders = instances.filter(holdsAddress);
  const groups = holders.flatMap(({ syncGroup }) => syncGroup ?? []);
  return instances
    .filter((one) => holders.includes(one) || holders.length === 0 || groups.includes(one.syncGroup ?? ''))
    .flatMap(({ name, syncGroup, tracks }) => [name, syncGroup, ...tracks.map((one) => one.name)]);
}

function describeLeftOut(statement: Statement, { movesByScript, scripts }: KeepalivedConfig, hosts: Hosts): Outcome {
  const {
    keyword,
    values: [first = ''],
  } = statement;
  if (/^include.?$/.test(keyword)) return { why: 'left out: no such file was found', kind: 'unread' };
  if (RUNS_COMMAND.test(keyword) && movesByScript)
    return { why: "assumed: it moves the address at once; the twin's keepalived holds one itself", kind: 'assumed' };
  const path = RUNS_COMMAND.test(keyword) ? scriptFileOf(statement) : undefined;
  if (keyword.endsWith('notify_fifo') || (RUNS_COMMAND.test(keyword) && !onlyReports(commandOf(statement), scripts)))
    return {
      why: 'left out: the twin runs no script of yours, and this one was not found or does more than log',
      kind: 'left-out',
      ...(path !== undefined && !scripts.has(path) && { option: '--ssh HOSTS' }),
    };
  if (hostLineKind(keyword) === 'balancer') {
    const isOnPath = keyword === 'virtual_server' && (isIP(first) === 0 || hosts.vipAt(first) === VIRTUAL_IP);
    return { why: 'left out: the twin has no load balancer in the kernel', kind: isOnPath ? 'left-out' : 'unused' };
  }
  if (hostLineKind(keyword) === 'newer') return { why: "left out: the twin's release lacks it", kind: 'left-out' };
  if (hostLineKind(keyword) === 'network') {
    const kind = /^(static_ipaddress|native_ipv6|vrrp_mcast_group6)$/.test(keyword) ? 'stand-in' : 'left-out';
    return { why: "left out: the twin's hosts have one plain interface", kind };
  }
  const kind = /_(cpu_affinity|rt_priority|no_swap)$/.test(keyword) ? 'sizing' : 'monitoring';
  return { why: 'left out: it does not decide which host has the address', kind };
}
