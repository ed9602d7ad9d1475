import { isIP } from 'node:net';
import { isLocal, LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import type { Instance } from '../../deployment.js';
import { VIRTUAL_IP } from '../../hop.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import { splitLines, type SourceFile } from '../../../cluster/source/source.js';
import type { Program } from '../../../cluster/topology/programs/program.js';
import { addressStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isAddress, note, swapOwner, toInstance, type Placed, type VipContext } from '../vip/context.js';
import { readKeepalived, type VrrpInstance } from '../../../cluster/components/keepalived/config-file.js';
import { isOfHost } from '../../../cluster/components/keepalived/host-lines.js';
import { statementsOf, type Statement } from '../../../cluster/components/keepalived/statements.js';
import { asksOwnNode, CHECKED, listTracked, resolveCheck, type ResolvedCheck } from './checks.js';
import type { ParsedKeepalived } from './parse.js';
import { placeKeepalived } from './placement.js';

/** One host's keepalived.conf, with stand-ins such as vip1.twin for its addresses. */
export interface KeepalivedConfig {
  statements: Statement[];
  instances: VrrpInstance[];
  /** By the key that stands after `script`, `process` or `file`. */
  checks: ReadonlyMap<string, ResolvedCheck>;
  /** The statements that are left out, since their values are placeholders. */
  unknown: Statement[];
  /** No instance has the applications' address, so a notify script is assumed to move it. */
  movesByScript: boolean;
  scripts: ParsedKeepalived['scripts'];
}

/** Places each keepalived and resolves its addresses. Returns none if the program behind the virtual IP is unknown. */
export function resolveKeepalived(all: readonly ParsedKeepalived[], context: VipContext): Instance<KeepalivedConfig>[] {
  const { hosts, findings, proxy, poolerPort } = context;
  const first = all[0]?.lines[0];
  if (!first) return [];
  const probes = all
    .flatMap((parsed) => listTracked(parsed, context))
    .filter(({ addresses }) => addresses.length === 0 || addresses.some((one) => hosts.vipAt(one) === VIRTUAL_IP))
    .flatMap(({ checks }) => checks.flatMap(({ asks }) => asks));
  const suggestsNodes =
    !proxy ||
    proxy.servers.some(({ host }) => !hosts.network.isTrial && isLocal(parseHost(host) ?? '?')) ||
    proxy.binds.some(({ host }) => !hosts.vipAt(host) && hosts.nodes.includes(hosts.at(host) ?? '')) ||
    probes.some((one) => asksOwnNode(one, context));
  const noted = findings.changes.length;
  const placed = placeKeepalived(all, suggestsNodes, context);
  const peers = placed.map(({ host }) => host.value);
  const absent = new Set([...(proxy ? [] : ['haproxy']), ...(poolerPort === undefined ? ['pgbouncer'] : [])]);
  const lacksProxy =
    probes.some((one) => one.kind === 'process' && absent.has(one.name)) ||
    (absent.size === 2 && !peers.some((host) => hosts.nodes.includes(host)));
  if (!lacksProxy) return placed.map((one) => toInstance(one, resolveConfig(one, peers, context)));
  findings.changes.length = noted;
  const why = 'left out: its address leads to a proxy whose file was not given';
  note(findings, first, { was: 'keepalived', why, kind: 'left-out', option: '--haproxy FILE' });
  return [];
}

function resolveConfig(
  placed: Placed<ParsedKeepalived>,
  peers: readonly string[],
  context: VipContext,
): KeepalivedConfig {
  const byScript = findScriptedInstance(placed, context);
  const [statements, unknown]: [Statement[], Statement[]] = [[], []];
  const checks = new Map<string, ResolvedCheck>();
  const copies = new Map<Statement | undefined, Statement>();
  for (const written of placed.statements) {
    const parent = copies.get(written.parent);
    const isCheck = CHECKED.test(written.keyword) && written.values.length > 0 && !isOfHost(written);
    if (isCheck) checks.set(`check${checks.size + 1}`, resolveCheck(written, placed, context));
    const rows = isCheck ? [[written.keyword, `check${checks.size}`]] : resolveWords(written, placed, peers, context);
    if (!rows) unknown.push(written);
    for (const [keyword = '', ...values] of rows ?? []) {
      const copy = { ...written, keyword, values, parent };
      copies.set(written, copy);
      statements.push(copy);
    }
    if (written.keyword === '{' && parent?.keyword === 'vrrp_instance' && parent.values[0] === byScript?.name) {
      const block = {
        ...written,
        keyword: 'virtual_ipaddress',
        values: ['{', addressStandIn(VIRTUAL_IP), '}'],
        parent,
      };
      statements.push(block);
    }
  }
  const { instances } = readKeepalived(statements);
  for (const one of instances.filter(({ name }) => name === byScript?.name))
    one.addresses.push({ path: one.path, line: one.line, value: addressStandIn(VIRTUAL_IP), isExcluded: false });
  return { statements, instances, checks, unknown, movesByScript: byScript !== undefined, scripts: placed.scripts };
}

/** An instance without addresses may have a script take one from a provider. */
function findScriptedInstance(
  { instances, statements }: ParsedKeepalived,
  { hosts }: VipContext,
): VrrpInstance | undefined {
  if (instances.some(({ addresses }) => addresses.some(({ value }) => hosts.vipAt(value) === VIRTUAL_IP)))
    return undefined;
  const notifying = statements.filter(({ keyword }) => /^notify(_master)?$/.test(keyword));
  return instances.find(
    ({ name, addresses }) => addresses.length === 0 && notifying.some(({ parent }) => parent?.values[0] === name),
  );
}

/** The twin has its own value for each of these, so the user's may be unknown. */
const NAMES_SOMETHING =
  /^(vrrp_(instance|script|sync_group|track_\w+)|track_(file|group)|(default_)?interface|router_id|(script_)?user|auth_pass|\w*mcast_(group4|dst_ip))$/;

/** Returns the words of each statement that stands for this one; undefined if its value is unknown. */
function resolveWords(
  statement: Statement,
  placed: Placed<ParsedKeepalived>,
  peers: readonly string[],
  { hosts }: VipContext,
): string[][] | undefined {
  const { keyword, values, parent: { keyword: block = '' } = {} } = statement;
  const [first = ''] = values;
  const isOpen = (word: string): boolean => isAddress(word) && isIP(word) === 0;
  const resolve = (word: string): string => {
    const address = word.replace(/\/\d+$/, '');
    if (isIP(address) === 0) return word;
    return parseHost(address) === LOOPBACK ? LOOPBACK : addressStandIn(swapOwner(placed, hosts.standInFor(address)));
  };
  if (isOfHost(statement) || NAMES_SOMETHING.test(keyword)) return [[keyword, ...values]];
  if (block.startsWith('virtual_ipaddress')) {
    const [, address = keyword, prefix = ''] = /^(.*?)(\/\d{1,3})?(?:\/.*)?$/.exec(keyword) ?? [];
    return [
      [
        isAddress(address) ? addressStandIn(hosts.addVip(address)) + (isIP(address) === 6 ? '' : prefix) : keyword,
        ...values,
      ],
    ];
  }
  if (block === 'unicast_peer' && isOpen(keyword))
    return peers.filter((host) => host !== placed.host.value).map((host) => [addressStandIn(host)]);
  if (keyword.endsWith('_src_ip') && isOpen(first)) return [[keyword, addressStandIn(placed.host.value)]];
  if (keyword === 'virtual_router_id' && placeholderIn(first))
    return [[keyword, String(200 + hosts.numberOf('router', first))]];
  const isUnknown = values.some(placeholderIn) || (keyword.startsWith('{{') && !/^(track_\w+|group)$/.test(block));
  return isUnknown ? undefined : [[keyword, ...values].map(resolve)];
}

export function readStackKeepalived({ checks = {} }: Program, file: SourceFile): KeepalivedConfig {
  const statements = statementsOf(splitLines(file));
  return {
    statements,
    ...readKeepalived(statements),
    checks: new Map(Object.entries(checks).map(([key, check]) => [key, { check }])),
    unknown: [],
    movesByScript: false,
    scripts: new Map(),
  };
}
