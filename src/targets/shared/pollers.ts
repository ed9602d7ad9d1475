import { patroniNodes, portOf, type StackNode } from '../../cluster/components/cluster.js';
import { ownAddresses } from '../../cluster/components/vip/bridge-access.js';
import { firstLine, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import { execute, type Remote } from '../../infra/remote/remote.js';
import type { FoundProject } from './target.js';

/** A proxy checks at least twice in this time. Monitoring does not. */
const LISTEN_S = 10;

/** The paths that only the leader answers with 200 (Patroni's docs/rest_api.rst). */
const ASKS_FOR_LEADER = ['/', '/primary', '/master', '/leader', '/read-write'];

/**
 * Prints "source destination path" for each request to a port; the path is `?` under TLS. A check is over within
 * milliseconds and often ends with a reset, so the table of sockets is only the fallback, for a user without
 * CAP_NET_RAW. The kernel's filter passes only the first bytes of packets to that port.
 */
const LISTEN = `
import ctypes, re, select, socket, struct, sys, time
port, end, seen = int(sys.argv[1]), time.monotonic() + float(sys.argv[2]), set()
def said(source, number, own, path):
    if (source, number) not in seen: seen.add((source, number)); print(source, own, path)
def address(data):
    if data[:12] == bytes(10) + b'\\xff\\xff': data = data[12:]
    return socket.inet_ntop(socket.AF_INET if len(data) == 4 else socket.AF_INET6, data)
def tap(protocol, code):
    one = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(protocol))
    code += [(0x15, 0, 1, port), (6, 0, 0, 128), (6, 0, 0, 0)]
    program = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *line) for line in code))
    one.setsockopt(socket.SOL_SOCKET, 26, struct.pack('HP', len(code), ctypes.addressof(program)))
    return one
def sockets():
    for name in 'tcp', 'tcp6':
        try: rows = [line.split() for line in open('/proc/net/' + name)][1:]
        except OSError: continue
        for row in rows:
            (own, at), (source, number) = row[1].split(':'), row[2].split(':')
            words = lambda text: b''.join(struct.pack('=I', int(text[i:i + 8], 16)) for i in range(0, len(text), 8))
            if int(at, 16) == port and row[3] != '0A': yield address(words(source)), number, address(words(own))
try: taps = [tap(0x800, [(0x30, 0, 0, 9), (0x15, 0, 4, 6), (0xb1, 0, 0, 0), (0x48, 0, 0, 2)]), tap(0x86dd, [(0x30, 0, 0, 6), (0x15, 0, 3, 6), (0x28, 0, 0, 42)])]
except OSError: taps = []; seen.update(row[:2] for row in sockets())
while time.monotonic() < end:
    for one in select.select(taps, [], [], 0.2)[0]:
        data = one.recv(128)
        source, own, tcp = (data[12:16], data[16:20], data[4 * (data[0] & 15):]) if one is taps[0] else (data[8:24], data[24:40], data[40:])
        if len(tcp) < 20 or tcp[2:4] != struct.pack('!H', port): continue
        asked = re.match(rb'[A-Z]+ (/[a-z_-]*)[ ?]|\\x16\\x03', tcp[4 * (tcp[12] >> 4):])
        if asked: said(address(source), tcp[:2], address(own), (asked.group(1) or b'?').decode())
    if not taps:
        for row in sockets(): said(*row, '?')`;

/** The command that listens at a REST API. */
export function listenCommand(port: number, seconds = LISTEN_S): string[] {
  return pythonCommand(LISTEN, String(port), String(seconds));
}

/**
 * The addresses that keep asking the members which of them leads, from what `listenCommand` printed on each.
 * Connections to PostgreSQL's port tell nothing: an application with a list of hosts makes the same.
 * @param members Their addresses. @param own This machine's, which count only where the path was seen.
 */
export function pollersIn(outputs: readonly string[], members: readonly string[], own: readonly string[]): string[] {
  const requests = outputs.map((output) =>
    [...output.matchAll(/^([\da-f.:]+) ([\da-f.:]+) (\S+)$/gm)].map(([, source = '', to = '', path = '']) => ({
      source,
      to,
      path,
    })),
  );
  const known = new Set([...members, '::1', ...requests.flat().map(({ to }) => to)]);
  const polls = requests.map((some) =>
    some
      .filter(({ source }) => !known.has(source) && !source.startsWith('127.'))
      .filter(({ source, path }) => (path === '?' ? !own.includes(source) : ASKS_FOR_LEADER.includes(path)))
      .map(({ source }) => source),
  );
  return [...new Set(polls.flat())].sort().filter((source) => {
    const counts = polls.map((sources) => sources.filter((one) => one === source).length).filter((count) => count > 0);
    return counts.length >= Math.min(2, outputs.length) && Math.max(...counts) >= 2;
  });
}

/** `findPollers` for a cluster whose load has no other route than the list of its members. */
export function pollersOf(
  { nodes, routes }: { nodes: readonly StackNode[]; routes: object },
  remoteOf: (member: StackNode) => Remote,
): Pick<FoundProject, 'findPollers'> {
  if (Object.keys(routes).length > 0) return {};
  const members = patroniNodes({ nodes });
  const listen = (member: StackNode): Promise<string> =>
    execute(remoteOf(member), listenCommand(portOf(member, 'rest').container), {
      title: 'the search for health checks',
      timeoutMs: 1000 * LISTEN_S + timeout('answer'),
    });
  const addresses = members.map(({ ip }) => ip);
  return { findPollers: async () => pollersIn(await Promise.all(members.map(listen)), addresses, ownAddresses()) };
}

/** Adds the proxies that poll the members and that the load goes past. Takes `LISTEN_S` where it has to look. */
export async function withPollers(found: FoundProject): Promise<FoundProject> {
  const noted = (note: string): string[] => [...(found.routeNotes ?? []), note];
  try {
    const pollers = (await found.findPollers?.()) ?? [];
    if (pollers.length === 0) return found;
    const note =
      `a proxy at ${pollers.join(', ')} asks the members which of them is the leader, and the load does not go through it. ` +
      'Name the endpoint of your applications with --via HOST:PORT';
    return { ...found, pollers, routeNotes: noted(note) };
  } catch (error) {
    const note =
      `it is unknown whether a proxy polls the members (${firstLine(messageOf(error))}). ` +
      'If your applications use one, name it with --via HOST:PORT';
    return { ...found, routeNotes: noted(note) };
  }
}
