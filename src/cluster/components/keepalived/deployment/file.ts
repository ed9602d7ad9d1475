import { isIP } from 'node:net';
import type { Check } from '../check.js';
import { readKeepalived, type VrrpInstance } from '../config-file.js';
import { hostLineKind, isOfHost } from '../host-lines.js';
import { ancestorsOf, type Statement } from '../statements.js';
import type { Change } from '../../../topology/changes.js';
import type { Program } from '../../../topology/programs/program.js';
import { addressStandIn } from '../../../topology/programs/stand-ins.js';
import type { FileLine } from '../../../../core/user-text.js';
import { parseHost } from '../../../deployment/addresses.js';
import { placeholderIn } from '../../../deployment/placeholders.js';
import { checkInTwin, scriptContext } from './checks.js';
import { note, withFile, type VipContext } from '../../vip/deployment/context.js';
import { asSeenBy, type Placed } from '../../../deployment/hosts.js';
import { commandOf, lacksShell, onlyReports, RUNS_COMMAND, scriptFileOf } from './scripts/read-script.js';
import type { KeepalivedSource } from '../../vip/deployment/sources.js';

/** A keepalived.conf in stand-ins. Comments go, and so does each word that could be a secret or a name of a host. */

const INTERFACE = 'eth0';
const USUAL_GROUP = '224.0.0.18';
const KEYWORD = /^[A-Z]?[a-z][a-z_-]{0,39}(?:[346][a-z_]*2?)?$/;
const PLAIN_VALUE =
  /^([+-]?\d{1,9}([.,]\d{1,6})?(ms|s)?|\+|master|backup|pass|ah|true|false|on|off|yes|no|weight|(no)?reverse|dev|label|brd|scope|global|link|host|no_track|noprefixroute|(min|max)_ttl|initial|partial|mtu|advert|all|never|allow_if_changes|input|output|preferred_lft|forever)$/i;
/** Also misspelled: the value of such a setting may be a plain number. */
export const SECRET_NAME = /pas|pw|secr|tok|pin/i;
const NAMED_BLOCK = /^(vrrp_(instance|script|sync_group|track_(process|file))|track_(file|group))$/;

/** Whether a text stands for an address: one, or a placeholder. */
export function isAddress(text: string): boolean {
  return isIP(text) !== 0 || placeholderIn(text) !== undefined || /^[A-Z][A-Z_\d]+$|\.[xX]+$/.test(text);
}

/** An instance without addresses may have a script take one from a provider. */
function movesByScript({ name, addresses }: VrrpInstance, statements: readonly Statement[]): boolean {
  const isOwn = ({ keyword, parent }: Statement): boolean =>
    /^notify(_master)?$/.test(keyword) && parent?.values[0] === name;
  return addresses.length === 0 && statements.some(isOwn);
}

/** @param all The hosts of all keepalived. */
export function translateKeepalived(
  placed: Placed<KeepalivedSource>,
  all: readonly string[],
  context: VipContext,
): Program {
  const translation = new Translation(placed, all, context);
  const lines = translation.lines();
  const { checks } = translation;
  return {
    ...withFile({ program: 'keepalived', host: placed.host }, lines, context),
    ...(Object.keys(checks).length > 0 && { checks }),
  };
}

class Translation {
  readonly checks: Record<string, Check> = {};
  private readonly statements: readonly Statement[];
  /** The instances with the applications' address, or that move with one. Others may serve other services. */
  private readonly deciding: VrrpInstance[];
  private readonly byScript: VrrpInstance | undefined;

  constructor(
    private readonly placed: Placed<KeepalivedSource>,
    private readonly all: readonly string[],
    private readonly context: VipContext,
  ) {
    this.statements = placed.source.statements;
    const { instances } = readKeepalived(this.statements);
    const holders = instances.filter(({ addresses }) =>
      addresses.some(({ value }) => context.hosts.vipAt(value) === 'vip1'),
    );
    this.byScript = holders.length > 0 ? undefined : instances.find((one) => movesByScript(one, this.statements));
    const groups = holders.flatMap(({ syncGroup }) => syncGroup ?? []);
    this.deciding = instances.filter(
      (one) => holders.includes(one) || holders.length === 0 || groups.includes(one.syncGroup ?? ''),
    );
  }

  lines(): FileLine[] {
    const lines: FileLine[] = [];
    for (const statement of this.statements) {
      const { keyword, path, line, parent } = statement;
      if (isOfHost(statement)) {
        if (!parent || !isOfHost(parent)) this.noteLeftOut(statement);
        continue;
      }
      const indent = '  '.repeat(Math.max(0, ancestorsOf(statement).length - (keyword === '}' ? 2 : 1)));
      const last = lines.at(-1);
      if (keyword === '{' && last && !/[{}]$/.test(last.text)) last.text += ' {';
      else lines.push(...this.translate(statement).map((text) => ({ path, line, text: indent + text })));
      if (keyword === '{' && parent?.keyword === 'vrrp_instance' && parent.values[0] === this.byScript?.name)
        lines.push({ path, line, text: `  virtual_ipaddress { ${addressStandIn('vip1')} }` });
    }
    return lines;
  }

  private translate(statement: Statement): string[] {
    const { keyword, values, parent } = statement;
    const block = parent?.keyword ?? '';
    const withValues = (first: string): string[] => [[first, ...this.values(values)].join(' ')];
    if (/^[{}]$/.test(keyword)) return [keyword];
    if (/^virtual_ipaddress/.test(block)) return withValues(this.virtualIp(keyword));
    if (block === 'unicast_peer' && isAddress(keyword) && isIP(keyword) === 0)
      return this.all.filter((host) => host !== this.placed.host).map(addressStandIn);
    if (block === 'unicast_peer') return withValues(this.word(keyword));
    if (block === 'track_interface') return withValues(keyword === 'lo' ? keyword : INTERFACE);
    if (block === 'group') return [[keyword, ...values].map((one) => this.name(one)).join(' ')];
    if (parent?.parent && /^track_/.test(block)) return withValues(this.name(keyword));
    const isKeyword = KEYWORD.test(keyword) && (block !== 'authentication' || /auth|pass|type/.test(keyword));
    const own = this.setting(statement);
    return own ? [[isKeyword ? keyword : this.word(keyword), ...own].join(' ')] : [];
  }

  /** The values of a keyword; undefined where the line is left out. */
  private setting(statement: Statement): string[] | undefined {
    const { keyword, values, parent } = statement;
    const { hosts } = this.context;
    const [first = ''] = values;
    if (keyword === 'enable_script_security' && !this.statements.some((one) => /^(script_)?user$/.test(one.keyword)))
      note(this.context, statement, {
        was: keyword,
        why: 'assumed: the user keepalived_script exists; without it, no script runs',
      });
    if (values.length === 0) return [];
    if (NAMED_BLOCK.test(keyword)) return values.map((one) => this.name(one));
    if (/^(script|process|file)$/.test(keyword)) return [this.check(statement)];
    if (/^(default_)?interface$/.test(keyword)) return [first === 'lo' ? first : INTERFACE];
    if (keyword === 'router_id') return [this.placed.host];
    if (/^(script_)?user$/.test(keyword)) {
      if (first !== 'root')
        note(this.context, statement, {
          was: keyword,
          why: 'assumed: this user may do what the scripts do; in the twin it is root',
        });
      return ['root'];
    }
    // keepalived cuts a password at eight characters.
    if (SECRET_NAME.test(keyword) || (parent?.keyword === 'authentication' && !/type/.test(keyword)))
      return [`secret${hosts.numberOf('secret', first.slice(0, 8))}`];
    if (/mcast_(group|dst_ip)/.test(keyword))
      return [first === USUAL_GROUP ? first : `224.0.0.${100 + hosts.numberOf('group', first)}`];
    if (/_src_ip$/.test(keyword) && isAddress(first) && isIP(first) === 0) return [addressStandIn(this.placed.host)];
    if (!placeholderIn(first)) return this.values(values);
    if (keyword === 'virtual_router_id') return [String(200 + hosts.numberOf('router', first))];
    this.noteLacking(statement, {
      was: keyword,
      why: 'left out: it has a placeholder; give the variable with --env-file',
    });
    return undefined;
  }

  private values(words: readonly string[]): string[] {
    const after: Record<string, string> = { dev: INTERFACE, label: `${INTERFACE}:1`, brd: '+', broadcast: '+' };
    return words.map((word, index) => {
      const before = words[index - 1] ?? '';
      return Object.hasOwn(after, before) ? (after[before] ?? '') : word === 'broadcast' ? word : this.word(word);
    });
  }

  private word(word: string): string {
    const { hosts } = this.context;
    if (PLAIN_VALUE.test(word)) return word;
    const address = word.replace(/\/\d+$/, '');
    if (isIP(address) === 0) return `word${hosts.numberOf('word', word)}`;
    return parseHost(address) === '127.0.0.1'
      ? '127.0.0.1'
      : addressStandIn(asSeenBy(this.placed, hosts.standInFor(address)));
  }

  private name(name: string): string {
    const isPlain = /^[A-Za-z][\w-]{0,39}$/.test(name) && !/(\d+[_-]){3}\d|^(script|process|file|weight)$/.test(name);
    return isPlain && !hostLineKind(name) ? name : `name${this.context.hosts.numberOf('name', name)}`;
  }

  private virtualIp(word: string): string {
    const [, address = word, prefix = ''] = /^(.*?)(\/\d{1,3})?(?:\/.*)?$/.exec(word) ?? [];
    if (!isAddress(address)) return this.word(word);
    return addressStandIn(this.context.hosts.addVip(address)) + (isIP(address) === 6 ? '' : prefix);
  }

  /** The key of a script, process or file in `checks`, which has none for an unknown one. */
  private check(statement: Statement): string {
    const { keyword } = statement;
    const key = `check${this.statements.filter((one) => /^(script|process|file)$/.test(one.keyword)).indexOf(statement) + 1}`;
    const check = checkInTwin(statement, this.placed, this.context);
    if (check) this.checks[key] = check;
    const missing =
      keyword === 'script' && !this.placed.source.scripts.has(scriptFileOf(statement) ?? '') && scriptFileOf(statement);
    const reason = missing
      ? 'its file was not found; put a copy beside this one'
      : 'it is of no form that the twin knows';
    if (!check)
      this.noteLacking(statement, {
        was: keyword,
        why: `changed: the twin has a check of its own, since ${keyword === 'file' ? 'nothing writes that file' : reason}`,
      });
    else if (keyword === 'script' && lacksShell(commandOf(statement)))
      note(this.context, statement, {
        was: keyword,
        why: 'kept: keepalived starts it without a shell, so | and > are arguments of its program',
      });
    else
      note(this.context, statement, {
        was: keyword,
        why: 'changed: a script of the twin asks the same',
        routine: true,
      });
    return key;
  }

  private noteLeftOut(statement: Statement): void {
    const { keyword: was, values } = statement;
    const { context, placed } = this;
    const lacking = (why: string): void => this.noteLacking(statement, { was, why });
    if (was.startsWith('include')) lacking('left out: no such file was found');
    else if (
      RUNS_COMMAND.test(was) &&
      (this.byScript || !onlyReports(commandOf(statement), scriptContext(placed.source, context)))
    )
      lacking(
        this.byScript
          ? "assumed: it moves the address at once; the twin's keepalived holds one itself"
          : 'left out: the twin runs no script of yours, and this one was not found or does more than log',
      );
    else if (
      was === 'virtual_server' &&
      (isIP(values[0] ?? '') === 0 || context.hosts.vipAt(values[0] ?? '') === 'vip1')
    )
      lacking('left out: the twin has no load balancer in the kernel');
    else if (hostLineKind(was) === 'network')
      note(context, statement, { was, why: "left out: the twin's hosts have one plain interface" });
    else note(context, statement, { was, why: 'left out: it does not decide who has the address', routine: true });
  }

  /** Without this line the twin's way is another, unless only the addresses of other services depend on it. */
  private noteLacking(statement: Statement, change: Pick<Change, 'was' | 'why'>): void {
    const head = ancestorsOf(statement).at(-1) ?? statement;
    const names = this.deciding.flatMap(({ name, syncGroup, tracks }) => [
      name,
      syncGroup,
      ...tracks.map((one) => one.name),
    ]);
    const decides = !NAMED_BLOCK.test(head.keyword) || names.includes(head.values[0]);
    note(this.context, statement, { ...change, ...(decides && { replaces: 'way' }) });
  }
}
