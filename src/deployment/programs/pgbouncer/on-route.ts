import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { ENTRY_OPTION, type Facts } from '../../../cluster/source/facts.js';
import type { Findings } from '../../../cluster/source/section.js';
import { hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import type { Entry, Pooler } from './config.js';
import { serversOf, type Surroundings } from './place.js';
import { shownPath } from '../../../core/shown-path.js';
import { locateStatement, type PgbouncerSource } from './source.js';

interface Context extends Surroundings, Pick<Facts, 'entry'> {
  findings: Findings;
}

/** A PgBouncer with the user's own text and port. */
type Given = Pooler & { source: PgbouncerSource };

/** Leaves out the PgBouncers that are on no route with the user's HAProxy: neither leads to the other. */
export function keepOnRoute(all: readonly Given[], context: Context): Given[] {
  const { haproxy, plan, entry, findings } = context;
  const servers = haproxy && (plan?.servers.get(haproxy.write.back) ?? serversOf(context));
  if (!haproxy || servers?.some(({ reaches }) => reaches === 'pooler' || reaches === 'closed')) return [...all];
  // Then the applications use those of the nodes, of which one leads to another node.
  if (entry === 'pgbouncer' && all.every(({ host }) => host.value.startsWith('patroni'))) return [...all];
  const apart = entry === 'pgbouncer' ? [] : all.filter((one) => (entry ? !one.config.isBeside : bypassesProxy(one)));
  for (const one of apart) {
    const at = locateEntry(one);
    const ports = `HAProxy's port ${haproxy.write.port}, and not to PgBouncer's port ${one.source.listens.port}`;
    const why = `assumed: the applications connect to ${ports}, which does not lead to HAProxy`;
    findings.changes.push(
      entry
        ? { at, was: 'PgBouncer', why: 'left out: the applications connect to HAProxy', kind: 'unused' }
        : {
            at,
            was: "the applications' port",
            why,
            kind: 'assumed',
            affects: 'way',
            name: 'client-port',
            guess: 'entry',
            option: ENTRY_OPTION,
          },
    );
  }
  const kept = all.filter((one) => !apart.includes(one));
  const fronts = kept.filter((one) => !one.config.isBeside);
  // The twin takes all its PgBouncers for one hop as soon as any leads elsewhere than to its own node.
  if (kept.every(servesOwnNode) || fronts.some((one) => findWriteEntry(one)?.port === USUAL_PORTS.pgbouncer))
    return kept;
  for (const one of kept.filter(({ config }) => config.isBeside)) {
    const why = 'left out: no other file leads to it';
    findings.changes.push({ at: locateEntry(one), was: 'PgBouncer', why, kind: 'unused' });
  }
  return fronts;
}

function findWriteEntry({ config }: Pooler): Entry | undefined {
  return config.entries.find(({ use }) => use === 'write');
}

/** With its folder, since the files of several hosts have one name. */
function locateEntry(pooler: Pooler): string {
  const { path, line } = locateStatement(pooler.config, findWriteEntry(pooler)?.line ?? 1);
  return `${shownPath(path)}:${line}`;
}

/** An entry with a port at which nothing listens is a mistake, and no route of its own. */
function bypassesProxy(pooler: Pooler): boolean {
  const { hosts = [], port, isToProxy } = findWriteEntry(pooler) ?? {};
  const isToNode = !isToProxy && (port === USUAL_PORTS.postgres || port === USUAL_PORTS.pgbouncer);
  return !pooler.config.isBeside && isToNode && !hosts.some((host) => hostOfStandIn(host)?.startsWith('vip'));
}

function servesOwnNode(pooler: Pooler): boolean {
  const { hosts = [], port = USUAL_PORTS.postgres } = findWriteEntry(pooler) ?? {};
  const own = pooler.host.value;
  const isToOwn = hosts.every((host) => (hostOfStandIn(host) ?? own) === own);
  return pooler.config.isBeside && isToOwn && port === USUAL_PORTS.postgres;
}
