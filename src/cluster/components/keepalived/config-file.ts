import { isIP } from 'node:net';
import type { Position, Written } from '../vip/virtual-ip.js';
import { linesOf, statementsOf, type Statement } from './statements.js';

/** What decides which host has an address. Sources: keepalived.conf(5), vrrp_parser.c and vrrp_track.c of 2.3.3. */

/** A value in force. A default has the line of its block. */
interface Valued<T> extends Position {
  value: T;
}

const DEFINED_BY = {
  script: /^vrrp_script$/,
  process: /^vrrp_track_process$/,
  file: /^(vrrp_)?track_file$/,
  bfd: /^bfd_instance$/,
  interface: undefined,
};

/** Something that an instance, or its sync group, tracks. */
export interface Track extends Position {
  kind: keyof typeof DEFINED_BY;
  name: string;
  /** keepalived ignores a name that has no block before this line. */
  isDefined: boolean;
  /** With 0, a failure takes the instance out of the election. Otherwise it is added while it passes, or fails. */
  weight: Valued<number>;
  isReverse: boolean;
  /** The word after `script`, `process` or `file`: in a stack, its key in the program's `checks`. */
  check: Valued<string> | undefined;
  intervalMs: Valued<number>;
  timeoutMs: Valued<number>;
  fall: Valued<number>;
  rise: Valued<number>;
}

export interface VrrpInstance extends Position {
  name: string;
  hasInterface: boolean;
  /** Without their prefixes. An excluded one is not in the adverts. */
  addresses: (Written & { isExcluded: boolean })[];
  state: Valued<'MASTER' | 'BACKUP'>;
  priority: Valued<number>;
  /** keepalived does not start without it. */
  routerId: Written | undefined;
  advertMs: Valued<number>;
  /** How many adverts a backup has to miss before it takes the address. */
  downAdverts: Valued<number>;
  version: Valued<number>;
  /** Both are undefined where keepalived ignores them: with version 3, in strict mode, or where one is missing. */
  authType: Written | undefined;
  /** Its first eight characters, which are all that count. */
  authPass: Written | undefined;
  source: Written | undefined;
  /** Empty with multicast. */
  peers: Written[];
  /** The multicast group, unless it is the usual one. */
  group: Written | undefined;
  /** `nopreempt` has no effect with `state MASTER`. */
  preempts: Valued<boolean>;
  isStrict: Valued<boolean>;
  /** Whether its holder takes packets for the address. Strict mode drops them, unless version 3 has `accept`. */
  accepts: Valued<boolean>;
  /** keepalived clears it with `state MASTER`, with `nopreempt` and in strict mode. */
  preemptDelayMs: Valued<number>;
  /** As the owner of its address, or in a sync group, it ignores each script and process that has a weight. */
  ignoresWeights: boolean;
  /** The instances of a group move together. */
  syncGroup: string | undefined;
  tracks: Track[];
}

/** The statements in some blocks, without their braces. */
class Block {
  readonly own: Statement[];

  constructor(
    private readonly all: readonly Statement[],
    heads: readonly (Statement | undefined)[],
    readonly start: Position = heads[0] ?? { path: '', line: 1 },
  ) {
    this.own = all.filter(({ parent, keyword }) => heads.includes(parent) && !/^[{}]$/.test(keyword));
  }

  named(keyword: string | RegExp): Statement[] {
    return this.own.filter((one) =>
      typeof keyword === 'string' ? one.keyword === keyword : keyword.test(one.keyword),
    );
  }

  below(keyword: string | RegExp): Block {
    return new Block(this.all, this.named(keyword));
  }

  text(keyword: string | RegExp): Written | undefined {
    const found = this.named(keyword).at(-1);
    return found && locate(found, found.values[0] ?? '');
  }

  /** keepalived ignores a value that is no number in its range. */
  number(keyword: string, fallback: number, [least, most]: readonly [number, number], factor = 1): Valued<number> {
    const valid = this.named(keyword).findLast(({ values: [one] }) => Number(one) >= least && Number(one) <= most);
    return locate(valid ?? this.start, valid ? Number(valid.values[0]) * factor : fallback);
  }
}

function locate<T>({ path, line }: Position, value: T): Valued<T> {
  return { value, path, line };
}

/** The instances of a keepalived.conf, with keepalived's defaults. Addresses may be stand-ins or placeholders. */
export function readKeepalived(file: string | readonly Statement[]): { instances: VrrpInstance[] } {
  const all = typeof file === 'string' ? statementsOf(linesOf(file)) : file;
  const heads = new Block(all, [undefined]).named('vrrp_instance').filter(({ values }) => values.length === 1);
  const distinct = heads.filter((head) => heads.find(({ values }) => values[0] === head.values[0]) === head);
  return { instances: distinct.map((head) => instanceOf(head, all)) };
}

function instanceOf(head: Statement, all: readonly Statement[]): VrrpInstance {
  const [name = ''] = head.values;
  const [root, own] = [new Block(all, [undefined]), new Block(all, [head])];
  const global = root.below('global_defs');
  const syncGroup = root.named('vrrp_sync_group').find((one) => membersOf(one, all).includes(name));
  const master = own.named('state').find(({ values }) => values[0] === 'MASTER');
  const version = own.number('version', global.number('vrrp_version', 2, [2, 3]).value, [2, 3]);
  const strict = own.text('strict_mode') ?? global.text('vrrp_strict');
  const isStrict = strict !== undefined && !/^(false|off|no)$/.test(strict.value);
  const login = own.below('authentication');
  const type = login.text('auth_type');
  const hasLogin = version.value === 2 && !isStrict && login.text('auth_pass')?.value;
  const authType = hasLogin && /^(PASS|AH)$/.test(type?.value ?? '') ? type : undefined;
  const password = authType && login.text('auth_pass');
  const [preempt, accept] = [own.named(/^(no)?preempt$/).at(-1), own.named(/^(no_)?accept$/).at(-1)];
  const priority = own.number('priority', master ? 255 : 100, [1, 255]);
  const preempts = master !== undefined || priority.value === 255 || preempt?.keyword !== 'nopreempt';
  return {
    name,
    path: head.path,
    line: head.line,
    hasInterface: own.text('interface') !== undefined,
    addresses: own.below(/^virtual_ipaddress(_excluded)?$/).own.map((one) => ({
      ...locate(one, one.keyword.replace(/\/.*/, '')),
      isExcluded: one.parent?.keyword !== 'virtual_ipaddress',
    })),
    state: locate(master ?? own.text('state') ?? head, master ? 'MASTER' : 'BACKUP'),
    priority,
    routerId: own.text('virtual_router_id'),
    advertMs: own.number('advert_int', 1000, [0.01, 255], 1000),
    downAdverts: own.number('down_timer_adverts', 3, [1, 100]),
    version,
    authType,
    authPass: password && { ...password, value: password.value.slice(0, 8) },
    source: own.text(/^(uni|m)cast_src_ip$/),
    peers: own.below('unicast_peer').own.map((one) => locate(one, one.keyword)),
    group: own.text('mcast_dst_ip') ?? global.text('vrrp_mcast_group4'),
    preempts: locate(preempt ?? head, preempts),
    isStrict: locate(strict ?? head, isStrict),
    accepts: locate(
      accept ?? strict ?? head,
      priority.value === 255 ||
        (accept ? accept.keyword === 'accept' && !(isStrict && version.value === 2) : !isStrict),
    ),
    preemptDelayMs: master || isStrict || !preempts ? locate(head, 0) : own.number('preempt_delay', 0, [0, 1000], 1000),
    ignoresWeights:
      priority.value === 255 ||
      (membersOf(syncGroup, all).length > 1 &&
        !new Block(all, [syncGroup]).text(/^(sync_group_tracking_weight|global_tracking)$/)),
    syncGroup: syncGroup?.values[0],
    tracks: new Block(all, syncGroup ? [head, syncGroup] : [head])
      .below(/^track_(script|process|file|bfd|interface)$/)
      .own.map((entry) => trackOf(entry, all)),
  };
}

function membersOf(group: Statement | undefined, all: readonly Statement[]): string[] {
  return new Block(all, group ? [group] : []).below('group').own.flatMap(({ keyword, values }) => [keyword, ...values]);
}

function trackOf(entry: Statement, all: readonly Statement[]): Track {
  const { keyword: name, values, path, line } = entry;
  const kind = entry.parent?.keyword.replace('track_', '') as Track['kind'];
  const head = all
    .slice(0, all.indexOf(entry))
    .find((one) => !one.parent && DEFINED_BY[kind]?.test(one.keyword) && one.values[0] === name);
  const own = new Block(all, head ? [head] : [], head ?? entry);
  const check = own.text(kind);
  const hasWeight = values[0] === 'weight' && Math.abs(Number(values[1])) <= 254;
  const intervalMs = own.number('interval', kind === 'script' ? 1000 : 0, [0.001, Infinity], 1000);
  return {
    kind,
    name,
    path,
    line,
    isDefined:
      (values.length === 0 || values[0] === 'weight') &&
      (kind === 'interface' || (check ?? (kind === 'bfd' ? head : undefined)) !== undefined),
    weight: hasWeight ? locate(entry, Number(values[1])) : own.number('weight', Number(kind === 'file'), [-254, 254]),
    isReverse: (values[2] ?? own.named('weight').at(-1)?.values[1]) === 'reverse',
    check,
    intervalMs,
    timeoutMs: own.number('timeout', intervalMs.value, [0.001, Infinity], 1000),
    fall: own.number('fall', 1, [1, Infinity]),
    rise: own.number('rise', 1, [1, Infinity]),
  };
}

/** The IP addresses of all instances. */
export function keepalivedIps(statements: readonly Statement[]): string[] {
  const addresses = readKeepalived(statements).instances.flatMap((one) => one.addresses.map(({ value }) => value));
  return addresses.filter((one) => isIP(one) !== 0);
}
