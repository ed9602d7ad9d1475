import { programsOnHostOf, type HbaRule, type Layout } from '../../../../cluster/topology/layout.js';
import { REWIND_SWITCHES } from '../../../../cluster/components/patroni/dynamic-config.js';
import { isTruthy, parseBoolean, scalarText } from '../../../../cluster/components/patroni/values.js';
import { accountIn, lacksPassword, pathOfAccount, ROLES, type Role } from './accounts.js';
import { hasUnseenSettings, parameterIn, sectionWith, type NodeContext } from './context.js';
import { leaveUntested } from '../../../../cluster/components/patroni/source/reasons.js';

/** What pg_hba sees of a connection. `from` is a node, `loopback` or `socket`. */
interface Attempt {
  from: string;
  user: string;
  database: 'replication' | 'postgres' | 'other';
}

/** A connection that a node makes to its own PostgreSQL or to another's. */
export interface NodeLogin extends Attempt {
  purpose: 'patroni' | 'timeline' | 'replication' | 'rewind';
  role: Role;
  caller: string;
  to: string;
}

/** Source: Patroni's postgresql/config.py, resolve_connection_addresses and rewind_credentials. */
export function listLogins({ nodes }: Layout): NodeLogin[] {
  return Object.entries(nodes).flatMap(([caller, { postgres }]) => {
    const { accounts, listens, usesSocket, usesSocketToReplicate } = postgres ?? {};
    const describe = (purpose: NodeLogin['purpose'], role: Role, to: string, from: string | undefined): NodeLogin[] => {
      const [user, database] = [accounts?.[role]?.user, role === 'replication' ? role : 'postgres'] as const;
      return user && from ? [{ purpose, role, caller, to, from, user, database }] : [];
    };
    const overTcp = listens && (listens.some((host) => host === 'all' || host === 'loopback') ? 'loopback' : caller);
    const choose = (isBySocket?: boolean): string | undefined =>
      isBySocket === false ? overTcp : isBySocket && 'socket';
    return Object.keys(nodes).flatMap((to) =>
      to === caller
        ? [
            ...describe('patroni', 'superuser', to, choose(usesSocket)),
            ...describe('timeline', 'replication', to, choose(usesSocketToReplicate)),
          ]
        : [
            ...describe('replication', 'replication', to, caller),
            ...describe('rewind', accounts?.rewind ? 'rewind' : 'superuser', to, caller),
          ],
    );
  });
}

/** Returns the first line of a node's pg_hba that matches. `all` does not match physical replication. */
export function matchHba(
  layout: Layout,
  { to, from, user, database }: Attempt & { to: string },
  hasTls: boolean,
): HbaRule | undefined {
  const hosts = ['all', ...programsOnHostOf(from, layout)];
  return layout.nodes[to]?.postgres?.hba?.find(
    (rule) =>
      rule.type !== (hasTls ? 'hostnossl' : 'hostssl') &&
      rule.databases.some((one) => one === database || (one === 'all' && database !== 'replication')) &&
      rule.users.some((one) => one === user || one === 'all') &&
      (from === 'socket' ? rule.type === 'local' : rule.from?.some((host) => hosts.includes(host))),
  );
}

export function needsPassword(layout: Layout, login: NodeLogin): boolean {
  const methods = [true, false].map((hasTls) => matchHba(layout, login, hasTls)?.method);
  return methods.includes('password') && !methods.includes('trust');
}

/** Takes from the layout each password that a node needs and surely lacks, and notes what else its logins assume. */
export function settleLogins(layout: Layout, context: NodeContext): void {
  const { node, file } = context.machine;
  const rewinds = REWIND_SWITCHES.some((key) => isTruthy(sectionWith(context, key)?.values[key]));
  for (const role of ROLES) {
    const account = layout.nodes[node]?.postgres?.accounts?.[role];
    if (!file || !account) continue;
    const logins = listLogins(layout).filter((one) => one.caller === node && one.role === role);
    const { at } = file.place(...pathOfAccount(file, role));
    if (logins.some((one) => breaksSslMode(layout, one, scalarText(accountIn(file, role)['sslmode']), context)))
      context.findings.changes.push({
        at,
        was: `sslmode of the ${role} account`,
        name: 'sslmode',
        ...leaveUntested('promotion', 'it does not fit `ssl` or pg_hba, and the twin has `prefer`'),
      });
    if (!lacksPassword(file, role)) continue;
    const needing = logins.filter((one) => needsPassword(layout, one));
    const used = needing.filter(({ purpose }) => rewinds || purpose !== 'rewind');
    const other = findOtherPassword(context, scalarText(accountIn(file, role)['username']));
    if (other === 'none' && needing.length > 0) account.password = null;
    else if (other === 'unknown' && used.length > 0)
      context.findings.changes.push({
        ...{ at, was: `the ${role} password`, name: 'password', option: '--env-file FILE' },
        why: 'assumed: it comes from the environment or ~/.pgpass, since pg_hba asks for one',
        kind: 'assumed',
        affects: used.every(({ purpose }) => purpose === 'rewind') ? 'rejoin' : 'promotion',
      });
    else if (used.length > 0 || !layout.nodes[node]?.postgres?.hba)
      context.findings.assume('passwords that the files lack', 'the right ones come from the environment', {
        kind: 'default',
        option: '--env-file FILE',
      });
  }
}

/** Whether libpq finds a password by itself. Only a process, or a command that starts Patroni directly, rules that out. */
function findOtherPassword(
  { machine: { launch, onHost, unit } }: NodeContext,
  user: string,
): 'some' | 'none' | 'unknown' {
  if (launch?.env.some(({ name, value }) => /^PG(PASS|SERVICE)/.test(name) && value !== '')) return 'some';
  if (!onHost?.libpqUsers)
    return !onHost && launch?.host && launch.args && (!unit || unit.isGuess) ? 'none' : 'unknown';
  return onHost.libpqUsers.some((one) => one === '*' || one === (user || onHost.user)) ? 'some' : 'none';
}

function breaksSslMode(layout: Layout, login: NodeLogin, mode: string, context: NodeContext): boolean {
  const insists = /^(require|verify-)/.test(mode);
  if (login.to === login.caller || !(insists || mode === 'disable')) return false;
  const admits = (hasTls: boolean): boolean => (matchHba(layout, login, hasTls)?.method ?? 'reject') !== 'reject';
  const hasSsl = parseBoolean(parameterIn(context, 'ssl')?.value) ?? hasUnseenSettings(context);
  return (insists && !hasSsl) || (!admits(insists) && admits(!insists));
}
