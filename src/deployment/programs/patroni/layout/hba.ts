import { isDeepStrictEqual } from 'node:util';
import type { Ignored } from '../../../../cluster/components/patroni/ignored.js';
import { misplacedInDynamic, misplacedInFile } from '../misplaced-settings.js';
import { valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { isTruthy, scalarText } from '../../../../cluster/components/patroni/values.js';
import type { HbaRule, NodeLayout } from '../../../../cluster/topology/layout.js';
import type { Place } from '../../../../cluster/source/section.js';
import { decidedText, LOOPBACK, parseHost, parseSubnet } from '../../../../cluster/source/addresses.js';
import { hasUnseenSettings, initdbOptions, parameterIn, sectionWith, type NodeContext } from './context.js';
import { hostsCovered, mirrored, type Coverage } from './coverage.js';
import { parseHbaLine, withoutQuotes, type HbaLine } from './hba-line.js';
import { compareHbaLists } from './hba-lists.js';
import { BY_DEFAULT } from '../../../../cluster/components/patroni/source/reasons.js';

type Hba = Pick<NonNullable<NodeLayout['postgres']>, 'hba' | 'hbaFrom'>;
type Assume = (what: string) => void;

interface HbaSource {
  from: NonNullable<Hba['hbaFrom']>;
  place: Place;
  lines: { text: string; place: Place }[];
}

const INVALID: HbaRule = { type: 'local', databases: ['other'], users: ['all'], method: 'invalid' };

/** A node's pg_hba.conf; empty where the sources do not have all of it. */
export function takeHba(context: NodeContext): Hba {
  const { findings, locate } = context;
  const source = findHba(context);
  const lines = (source?.lines ?? []).map(({ text, place }) => ({ line: parseHbaLine(text), place }));
  if (!source || lines.some(({ line }) => line === 'unknown')) {
    findings.assume(
      'pg_hba.conf',
      'it lets the nodes replicate and rewind; the sources do not have all of its lines',
      BY_DEFAULT,
    );
    return {};
  }
  if (source.from === 'bootstrap')
    findings.assume('later edits of pg_hba.conf', 'none since bootstrap.pg_hba', BY_DEFAULT);
  locate('postgres.hba', source.place);
  const assume: Assume = (what) => findings.assume('pg_hba', what, BY_DEFAULT);
  const hba: HbaRule[] = [];
  const { disputed, isRepeat } = compareHbaLists(
    context,
    lines.flatMap(({ line }) => (typeof line === 'string' ? [] : line)),
  );
  for (const { line, place } of lines.filter((one) => one.line !== 'empty')) {
    if (typeof line !== 'string' && isRepeat(line)) continue;
    const rule = typeof line === 'string' ? INVALID : translate(line, { ...source, disputed }, context, assume);
    if (!rule) continue;
    locate(`postgres.hba.${hba.push(rule) - 1}`, place);
    (context.machine.hbaAddresses ??= []).push({
      address: typeof line === 'string' ? undefined : line.address,
      at: place.at,
    });
  }
  return { hba, hbaFrom: source.from };
}

/** The file that PostgreSQL uses, unless that is the list which Patroni writes: a fix has to go there. */
function findHba(context: NodeContext): HbaSource | undefined {
  const { machine, owner, findings } = context;
  const written = sourceOf(context);
  const lines = (owner.onHost ? machine : owner).hba?.map((one) => ({
    text: one.text,
    place: findings.locate(one, one.line),
  }));
  if (!lines || (!machine.onHost && written && written.from !== 'bootstrap')) return written;
  if (!lines[0]) return undefined;
  const rulesOf = (source: HbaSource['lines']): unknown[] =>
    source.map(({ text }) => parseHbaLine(text)).filter((line) => line !== 'empty');
  if (written && written.from !== 'bootstrap' && isDeepStrictEqual(rulesOf(written.lines), rulesOf(lines)))
    return written;
  return { from: 'host', place: lines[0].place, lines };
}

/** As `replace_pg_hba` and `append_pg_hba` in Patroni's postgresql/config.py. Replicas copy the first leader's file. */
function sourceOf(context: NodeContext): HbaSource | undefined {
  const byRole = ['primary', 'replica'].some((role) => sectionWith(context, `pg_hba_${role}`));
  const own = scalarText(parameterIn(context, 'hba_file')?.value);
  const { config_dir: configDirectory, data_dir: dataDirectory } = context.file?.section('postgresql').values ?? {};
  if (byRole || (own !== '' && own !== `${scalarText(configDirectory ?? dataDirectory)}/pg_hba.conf`)) return undefined;
  const managed = sectionWith(context, 'pg_hba');
  const isManaged = isTruthy(managed?.values['pg_hba']);
  const section = isManaged ? managed : context.bootstrap;
  const written = section?.values['pg_hba'];
  const list: unknown[] = Array.isArray(written) ? written : [];
  // Without any list, someone else may write the file. With one that Patroni ignores, nobody means to.
  const place = list.length > 0 ? section?.place('pg_hba') : isManaged ? undefined : placeOfIgnored(context);
  if (!section || !place) return undefined;
  const lines = list.flatMap((item, index) =>
    scalarText(item)
      .split('\n')
      .map((text) => ({ text, place: section.place('pg_hba', String(index)) })),
  );
  const isLocal = valueAt(context.file?.values, ['postgresql', 'pg_hba']) !== undefined;
  if (isManaged) return { from: isLocal ? 'file' : 'dynamic', place, lines };
  const options = initdbOptions(section);
  if (!options || (configDirectory ?? dataDirectory) !== dataDirectory) return undefined;
  return { from: 'bootstrap', place, lines: [...initdbLines(options).map((text) => ({ text, place })), ...lines] };
}

function placeOfIgnored({ file, dynamic }: NodeContext): Place | undefined {
  const isHba = ({ path }: Ignored): boolean => path.at(-1) === 'pg_hba';
  const inDynamic = misplacedInDynamic(dynamic.values).find(isHba);
  const inFile = file && misplacedInFile(file.values, dynamic.values).find(isHba);
  return inDynamic ? dynamic.place(...inDynamic.path) : inFile && file.place(...inFile.path);
}

function initdbLines(options: ReadonlyMap<string, string>): string[] {
  const method = (kind: string): string => options.get(`auth-${kind}`) ?? options.get('auth') ?? 'trust';
  return ['all', 'replication'].flatMap((database) => [
    `local ${database} all ${method('local')}`,
    `host ${database} all localhost ${method('host').replace('peer', 'ident')}`,
  ]);
}

/** What the files do not decide falls so that the nodes get in. Undefined: the line matches no node's connection. */
function translate(
  line: HbaLine,
  source: HbaSource & { disputed: readonly string[] },
  context: NodeContext,
  assume: Assume,
): HbaRule | undefined {
  const { machine, owner, network } = context;
  const type = typeOf(line, context, assume);
  const method = methodOf(line, context, assume);
  const decide = <T>(parts: Coverage<T>[], what?: string): T[] => {
    if (what && parts.some(({ maybe }) => maybe.length > 0)) assume(what);
    const mayRefuse = method === 'reject' || method === 'peer';
    const isHarmless = (one: T): boolean => !mayRefuse || (method === 'peer' && one === 'postgres');
    return [...new Set(parts.flatMap(({ sure, maybe }) => [...sure, ...maybe.filter(isHarmless)]))];
  };
  const names = 'its groups, files and names admit the accounts of the nodes';
  const databases = decide(
    line.databases.map((one) => databasesOf(one, context)),
    names,
  );
  const users = decide(
    line.users.map((one) => usersOf(one, context)),
    names,
  );
  if (type === undefined || databases.length === 0 || users.length === 0) return undefined;
  if (line.address === undefined) return { type, databases, users, method };
  const isCopy = (source.from === 'file' || source.from === 'host') && owner !== machine;
  const covered = hostsCovered(line.address, isCopy ? owner : machine, network);
  const from = isCopy
    ? decide([mirrored(covered, owner.node, machine.node)])
    : decide([covered], 'its names and networks admit the nodes, where the files do not show their addresses');
  const within = from.includes('all') ? [] : disputedWithin(line.address, source.disputed);
  for (const address of from.length === 0 ? [line.address, ...within] : within) {
    const standIn = network.standIns.nameOf('nobody', address.replace(/\/(32|128)$/, ''));
    if (!from.includes(standIn)) from.push(standIn);
  }
  return { type, databases, users, from, method };
}

/**
 * The networks without a node that only some nodes' lists name, and that a line's address has or may have inside. So the
 * rules can tell a node that lacks a line from one that has a wider line.
 */
function disputedWithin(address: string, disputed: readonly string[]): string[] {
  const subnet = disputed.length > 0 ? parseSubnet(address) : undefined;
  return disputed.filter((other) => subnet?.has(other.replace(/\/.*/, '')) ?? parseHost(address) !== LOOPBACK);
}

function typeOf({ type, method }: HbaLine, context: NodeContext, assume: Assume): HbaRule['type'] | undefined {
  if (type === 'local' || type === 'host') return type;
  if (type !== 'hostssl' && type !== 'hostnossl') {
    assume('the nodes use the encryption by GSSAPI that it asks for');
    return method === 'reject' ? undefined : 'host';
  }
  if (parameterIn(context, 'ssl') || !hasUnseenSettings(context)) return type;
  assume('a file that is not given turns ssl on; the twin takes hostssl for host');
  return type === 'hostssl' ? 'host' : undefined;
}

function methodOf({ type, method, options, users }: HbaLine, context: NodeContext, assume: Assume): HbaRule['method'] {
  if (options.some((one) => one.startsWith('clientcert='))) assume('the nodes have the certificates that it asks for');
  if (method === 'trust' || method === 'reject') return method;
  if (method === 'scram-sha-256' && parameterIn(context, 'password_encryption')?.value === 'md5')
    context.findings.assume(
      'pg_hba',
      'the passwords are stored for scram-sha-256, although password_encryption is md5',
      {
        kind: 'assumed',
        affects: 'promotion',
        name: 'password_encryption',
      },
    );
  if (method === 'peer') assumeSystemUser(users, context, assume);
  if (/^(md5|scram-sha-256|password)$/.test(method)) return 'password';
  if (type === 'local' && /^(peer|ident)$/.test(method) && options.length === 0) return 'peer';
  assume(`logins by ${method} succeed; the twin has no such check`);
  return 'trust';
}

/** `peer` admits only the system user of the same name. That matters where Patroni logs in by the socket. */
function assumeSystemUser(users: readonly string[], context: NodeContext, assume: Assume): void {
  const superuser = context.accounts.users.get('postgres') ?? 'postgres';
  const systemUser = context.machine.onHost?.user;
  const usesSocket = isTruthy(sectionWith(context, 'use_unix_socket')?.values['use_unix_socket']);
  const coversSuperuser = users.some((token) => token === 'all' || matches(token, superuser) !== false);
  if (!usesSocket || !coversSuperuser || superuser === 'postgres' || superuser === systemUser) return;
  assume(
    systemUser === undefined
      ? "Patroni runs as the system user with the superuser's name, as peer demands"
      : "another line admits Patroni: peer does not, since its system user lacks the superuser's name",
  );
}

/** `postgres` stands for the database that Patroni connects to. */
function databasesOf(token: string, context: NodeContext): Coverage<HbaRule['databases'][number]> {
  if (token === 'all' || token === 'replication') return { sure: [token], maybe: [] };
  if (/^same(user|role|group)$/.test(token)) return { sure: ['other'], maybe: ['postgres'] };
  const own = decidedText(sectionWith(context, 'database')?.values['database']) ?? 'postgres';
  const isOwn = matches(token, own);
  if (isOwn === undefined) return { sure: [], maybe: ['all', 'replication'] };
  if (isOwn) return { sure: ['postgres'], maybe: [] };
  return { sure: [matches(token, 'template1') ? 'template1' : 'other'], maybe: [] };
}

function usersOf(token: string, { accounts }: NodeContext): Coverage {
  if (token === 'all') return { sure: [token], maybe: [] };
  const answer = (name: string | undefined): boolean | undefined => {
    if (name === undefined) return undefined;
    return token.startsWith('+') ? matches(token.slice(1), name) || undefined : matches(token, name);
  };
  const usersWith = (wanted: boolean | undefined): string[] =>
    [...accounts.users].filter(([, name]) => answer(name) === wanted).map(([standIn]) => standIn);
  const [sure, maybe] = [usersWith(true), usersWith(undefined)];
  return { sure: sure.length + maybe.length > 0 ? sure : [accounts.standIn(withoutQuotes(token))], maybe };
}

/** Undefined for `@file`, a placeholder, and a pattern with forms that JavaScript lacks or may take long for. */
function matches(token: string, name: string): boolean | undefined {
  const text = withoutQuotes(token);
  if (token.startsWith('@') || decidedText(text) === undefined) return undefined;
  if (!text.startsWith('/')) return text === name;
  try {
    return /\[\[:|\\[AZmMyY]|\)[*+{]/.test(text) ? undefined : new RegExp(text.slice(1)).test(name);
  } catch {
    return undefined;
  }
}
