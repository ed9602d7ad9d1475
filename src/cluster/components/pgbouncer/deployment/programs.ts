import { basename } from 'node:path';
import { listOf } from '../../patroni/node-config.js';
import type { Change } from '../../../topology/changes.js';
import { MOVERS, type Program } from '../../../topology/programs/program.js';
import { addressStandIn, placeKey } from '../../../topology/programs/stand-ins.js';
import type { Suite } from '../../../../infra/images/packages.js';
import { decidedText } from '../../../deployment/addresses.js';
import { parameterIn } from '../../patroni/deployment/layout/context.js';
import { translatePgbouncer } from './file.js';
import { entriesOfLoad, guessHosts, hostAt, hostsWith, serversOf, type Surroundings } from './place.js';
import type { PgbouncerSource } from './source.js';
import type { Section } from '../../../deployment/section.js';

interface Twin extends Surroundings {
  /** The other programs of the way, on their hosts. */
  programs: readonly Program[];
  nodeCount: number;
  dynamic: Section;
  suite: Suite;
}

interface ImportedPoolers {
  programs: Program[];
  changes: Change[];
}

interface Placed {
  source: PgbouncerSource;
  host: string;
  isBeside: boolean;
  isCopy: boolean;
}

/**
 * The user's PgBouncers as programs of the twin. Their lines go to the legend.
 * @throws UsageError as translatePgbouncer
 */
export function importPoolers(sources: readonly PgbouncerSource[], twin: Twin): ImportedPoolers {
  const { places } = twin.network.standIns;
  const result: ImportedPoolers = { programs: [], changes: [] };
  const placed = place(sources, twin, result.changes);
  const spareHost = freeHost(twin, placed);
  const ports = sources.map(({ listens }) => listens.port);
  const timesOf = (port: number): number => ports.filter((one) => one === port).length;
  const [commonPort = 0] = ports.toSorted((a, b) => timesOf(b) - timesOf(a));
  for (const one of placed) {
    const { host } = one;
    const site = { ...twin, ...one, spareHost, commonPort, sockets: socketsOf(host, twin) };
    const { lines, changes, write } = translatePgbouncer(site, twin.suite);
    const program: Program = { program: 'pgbouncer', host, file: lines.map(({ text }) => `${text}\n`).join('') };
    for (const [index, { path, line }] of lines.entries()) places[placeKey(program, index + 1)] = { path, line };
    result.programs.push(program);
    result.changes.push(...changes);
    if (write?.hosts.includes(addressStandIn(spareHost)) && hostsWith(result.programs, 'haproxy').length === 0)
      result.programs.push({ program: 'haproxy', host: spareHost });
  }
  result.changes.push(...placed.slice(0, 1).flatMap((first) => assumptionsOf(first, twin)));
  return result;
}

/** With `--ssh` each host has its own file, and a node that was not read has a copy of another's. */
function place(sources: readonly PgbouncerSource[], twin: Twin, changes: Change[]): Placed[] {
  const { network, nodeCount } = twin;
  const nodes = Array.from({ length: nodeCount }, (_one, index) => `patroni${index + 1}`);
  const placed: Placed[] = [];
  for (const source of sources) {
    const { hosts, isBeside, where } = guessHosts(source, { ...twin, nodes });
    if (source.launch.host?.name === undefined) {
      changes.push({ at: 'not known', was: "PgBouncer's hosts", why: `assumed: ${where}; --ssh finds them` });
      return (hosts.length > 0 ? hosts : [freeHost(twin, [])]).map((host) => ({
        source,
        host,
        isBeside,
        isCopy: hosts.length > 1,
      }));
    }
    const node = network.machines.find(({ onHost }) => onHost?.host.name === source.launch.host?.name)?.node;
    const host = node ?? hostAt(source.launch.host?.name, twin) ?? freeHost(twin, placed);
    // Several processes may share a port, each with a file that differs only in its paths.
    if (!placed.some((one) => one.host === host))
      placed.push({ source, host, isBeside: isBeside && node !== undefined, isCopy: false });
  }
  const model = placed.find(({ isBeside }) => isBeside);
  const unread = nodes.filter((node) => !network.machines.some((one) => one.node === node && one.onHost));
  const copy = model && { ...model, isCopy: true };
  return [...placed, ...unread.flatMap((host) => (copy ? { ...copy, host } : []))];
}

function freeHost({ programs, network }: Twin, placed: readonly Placed[]): string {
  const taken = [...Object.keys(network.standIns.names), ...[...programs, ...placed].map(({ host }) => host)];
  let number = 1;
  while (taken.includes(`proxy${number}`)) number += 1;
  return `proxy${number}`;
}

/** A relative directory lies in the data directory, whose path PgBouncer would name in full. */
function socketsOf(host: string, { network, dynamic }: Twin): string[] | undefined {
  const file = [network.machines.find(({ node }) => node === host), ...network.machines].find((one) => one?.file)?.file;
  const written = parameterIn({ file, dynamic }, 'unix_socket_directories');
  const data = decidedText(file?.section('postgresql').values['data_dir']);
  const directories = listOf(written?.value).map((one) =>
    /^[/@]/.test(one) ? decidedText(one) : data && `${data}/${one}`,
  );
  return written && directories.every((one) => one !== undefined) ? directories : undefined;
}

function assumptionsOf({ source, isBeside }: Placed, twin: Twin): Change[] {
  const { haproxy, plan, programs } = twin;
  const assumed = (was: string, what: string): Change => ({ at: 'not known', was, why: `assumed: ${what}` });
  const { write, read } = entriesOfLoad(source, twin);
  const others = source.databases.filter((one) => one !== write && one !== read);
  const differs = others.some(({ hosts, port }) => hosts.join() !== write?.hosts.join() || port !== write.port);
  const changes = [
    assumed("PgBouncer's logins", "its files of users and rules admit the application's user with its password"),
    ...(differs
      ? [assumed("the application's database", `PgBouncer's entry ${write?.name}; no drill takes another`)]
      : []),
  ];
  const servers = haproxy && (plan?.servers.get(haproxy.write.back) ?? serversOf(twin));
  const at = source.launch.host?.name === undefined ? basename(`${source.lines[0]?.path}`) : `${source.lines[0]?.path}`;
  if (isBeside && servers?.every(({ reaches }) => reaches !== 'pooler' && reaches !== 'closed'))
    changes.push({ at, was: 'PgBouncer', why: "kept, but in no drill: HAProxy's port for writes leads past it" });
  if (isBeside && hostsWith(programs, 'haproxy', ...MOVERS).length === 0) {
    const why = "kept, but in no drill: no file says how applications find the leader's PgBouncer";
    changes.push({ at, was: 'PgBouncer', why, replaces: 'way' });
  }
  return changes;
}
