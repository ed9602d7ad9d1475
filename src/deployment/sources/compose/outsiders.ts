import type { SourceHost } from '../../../cluster/source/source.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { formatList } from '../../../core/words.js';
import { listUpstreamHosts } from '../../programs/pgbouncer/upstream-hosts.js';
import { isModelled, parseImageName } from './programs.js';
import type { ContainerLaunch } from './read-container.js';
import type { Service } from './read-services.js';

type PrintLaunch = (launch: ContainerLaunch) => string;

/** Whether a service starts PostgreSQL's official image in the usual way, and so has no Patroni. */
export function isPlainPostgres({ config: { image = '', build, entrypoint, command } }: Service): boolean {
  return (
    parseImageName(image).name === 'postgres' && !build && !entrypoint && /^(postgres$|-|$)/.test(command?.[0] ?? '')
  );
}

/**
 * Returns the containers of a project that belong to none of its Patroni clusters, each with the reason.
 * `plain` are the hosts of the services for which `isPlainPostgres` holds.
 */
export async function findOutsiders(
  all: readonly ContainerLaunch[],
  plain: readonly SourceHost[],
  print: PrintLaunch,
): Promise<Map<ContainerLaunch, Change>> {
  const outsiders = new Map<ContainerLaunch, Change>();
  for (const launch of all) {
    const reason = (await explainOtherPooler(launch, plain)) ?? explainLoneRaft(launch, all, print);
    const { name, place } = launch.service;
    if (reason) outsiders.set(launch, { at: `${place.path}:${place.line}`, was: name, ...reason });
  }
  return outsiders;
}

type Reason = Omit<Change, 'at' | 'was'>;

async function explainOtherPooler(launch: ContainerLaunch, plain: readonly SourceHost[]): Promise<Reason | undefined> {
  const { program, isConfigured, unread } = launch;
  if (!isModelled(program) || !isConfigured || unread.length > 0 || plain.length === 0) return undefined;
  const hosts = await listUpstreamHosts({ ...launch, program });
  const names = plain.flatMap(({ name, addresses }) => [name, ...addresses]);
  if (!hosts?.every((host) => names.includes(host))) return undefined;
  return { why: `left out: it leads only to ${formatList(hosts)}, where no Patroni runs`, kind: 'unused' };
}

/** A node whose Raft has no partners elects itself, whatever its scope. That may be a mistake, so the user is asked. */
function explainLoneRaft(
  launch: ContainerLaunch,
  all: readonly ContainerLaunch[],
  print: PrintLaunch,
): Reason | undefined {
  const hasPartners = (one: ContainerLaunch): boolean => one.program === 'patroni' && /partner_addrs/i.test(print(one));
  const [, address] = /self_addr *[:=] *["']?([^\s"',}]+)/i.exec(print(launch)) ?? [];
  const others = all.filter(hasPartners);
  if (launch.program !== 'patroni' || address === undefined || hasPartners(launch) || others.length < 2)
    return undefined;
  if (others.some((one) => print(one).includes(address))) return undefined;
  const why = 'assumed: it is meant to be a cluster of its own, since its Raft has no partner and no node lists it';
  return { why, kind: 'assumed', affects: 'cluster', name: launch.service.name };
}
