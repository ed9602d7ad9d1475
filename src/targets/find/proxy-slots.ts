import { Readable } from 'node:stream';
import { boundPorts, listenersOf, type Listener } from '../../cluster/components/haproxy/listeners.js';
import { mayLeak, parseSlots, statsWaysOf, type ProxySlots } from '../../cluster/components/haproxy/slots.js';
import { firstLine, messageOf } from '../../core/errors.js';
import type { Remote } from '../../infra/remote/remote.js';
import type { RunningHaproxy } from './haproxy-file.js';
import { describeFailure, failWith } from '../../core/command-failure.js';

/** Reads how full one HAProxy is now. It never throws. */
export type ReadSlots = () => Promise<ProxySlots>;

const ANSWER_MS = 5000;

const BY_PERL = `$s = @ARGV > 1 ? IO::Socket::INET->new("$ARGV[0]:$ARGV[1]") : IO::Socket::UNIX->new($ARGV[0]) or die "$!\\n";
print $s <STDIN>; print <$s>`;
const BY_PYTHON = `import socket, sys
a = sys.argv[1:]
s = socket.create_connection(tuple(a)) if a[1:] else socket.socket(socket.AF_UNIX)
a[1:] or s.connect(a[0])
s.sendall(sys.stdin.buffer.read()); sys.stdout.buffer.write(s.makefile("rb").read())`;

/** Sends its input to a socket, and prints the answer. Debian always has Perl, Red Hat Python, and Alpine BusyBox. */
const EXCHANGE = `
perl -MIO::Socket -e 1 2>/dev/null && exec perl -MIO::Socket -e '${BY_PERL}' -- "$@"
for p in python3 /usr/libexec/platform-python; do command -v $p >/dev/null && exec $p -c '${BY_PYTHON}' "$@"; done
command -v busybox >/dev/null || ${failWith('neither Perl, Python nor BusyBox is there')}
[ $# = 2 ] || set -- "local:$1"
exec busybox nc "$@"`;

/**
 * The reader of an HAProxy; undefined if none of its ports leads to the cluster.
 * @param barred Its ports for other clusters.
 */
export function slotReader(
  { name, exec }: { name: string; exec: Remote['exec'] },
  running: RunningHaproxy | null,
  barred: readonly number[],
): ReadSlots | undefined {
  if (!running) return () => Promise.resolve({ name, mayLeak: true, limits: [], whyUnknown: 'its file is not read' });
  const { sections } = running;
  const isOurs = ({ front }: Listener): boolean => !boundPorts(front).some((port) => barred.includes(port));
  const listeners = listenersOf(sections).filter(isOurs);
  if (listeners.length === 0) return undefined;
  // A request can have a password, which a command line would show to other users.
  const send = async (address: readonly string[], request: string): Promise<string> => {
    const options = { stdin: Readable.from([Buffer.from(request)]), timeoutMs: ANSWER_MS };
    const result = await exec(['sh', '-c', EXCHANGE, 'sh', ...address], options);
    if (result.exitCode === 0) return result.stdout;
    throw new Error(describeFailure(result));
  };
  return async () => {
    const reasons: string[] = [];
    for (const { address, requests } of statsWaysOf(sections)) {
      try {
        let answers = '';
        for (const request of requests) answers += await send(address, request);
        const read = parseSlots(answers, listeners);
        if (read) return { name, limits: read.limits, mayLeak: mayLeak(listeners, sections, read.version) };
        reasons.push(`${address.join(':')}: no statistics in its answer`);
      } catch (error) {
        reasons.push(`${address.join(':')}: ${firstLine(messageOf(error))}`);
      }
    }
    const whyUnknown = reasons[0] ?? 'its file has no stats socket, and no statistics page without TLS';
    return { name, limits: [], mayLeak: mayLeak(listeners, sections), whyUnknown };
  };
}
