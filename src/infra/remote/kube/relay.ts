import { failWith } from '../../../core/command-failure.js';

/** Runs the Python program `$0` with the Python that Patroni's image has. */
const WITH_PYTHON = `for python in python3 /usr/bin/python3.* /usr/libexec/platform-python; do command -v $python >/dev/null && exec $python -I -c "$0" "$@"; done; ${failWith('it has no Python')}`;

export function pythonCommand(program: string, ...words: readonly string[]): string[] {
  return ['sh', '-c', WITH_PYTHON, program, ...words];
}

/** Stands for the pod's own address, which changes with the pod. */
export const OWN_ADDRESS = 'self';

/** The first and the last of the source ports that the kernel gives to no client by itself. */
export const RESERVED_PORTS = [512, 1023] as const;

/**
 * Carries TCP connections over its input and output. A frame is the number of a connection, a length and the bytes.
 * The first of a connection is its address, and an empty one ends it. If an address of this side follows, the
 * connection comes from a reserved port of that. Number 0 is a ping: it is answered, and touches
 * the files in the arguments. The relay ends with its input, or after 30 s without any.
 */
export const RELAY = `
import os, selectors, socket, struct, sys, time
watch, open_, got, last, heard = selectors.DefaultSelector(), {}, b'', 0, time.monotonic()
watch.register(0, 1, 0)
def send(number, data=b''):
    sys.stdout.buffer.write(struct.pack('!II', number, len(data)) + data)
    sys.stdout.buffer.flush()
def close(number):
    if number in open_:
        watch.unregister(open_[number][0])
        open_.pop(number)[0].close()
def connect(number, host, port, source=None):
    family, _, _, _, address = socket.getaddrinfo(socket.gethostname() if host == '${OWN_ADDRESS}' else host, port)[0]
    peer = socket.socket(family)
    peer.setblocking(False)
    peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    open_[number] = [peer, b'']
    watch.register(peer, 1, number)
    if source:
        peer.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        first, count = ${RESERVED_PORTS[0]}, ${RESERVED_PORTS[1] - RESERVED_PORTS[0] + 1}
        for step in range(count):
            try: peer.bind((source, first + (number + step) % count)); break
            except OSError: pass
    peer.connect(address)
def write(number, data):
    peer = open_[number]
    peer[1] += data
    watch.modify(peer[0], 3, number)
    peer[1] = peer[1][peer[0].send(peer[1]):]
    if not peer[1]: watch.modify(peer[0], 1, number)
def read(number):
    data = open_[number][0].recv(65536)
    if not data: raise OSError()
    send(number, data)
def attempt(work, number, *rest):
    try: work(number, *rest)
    except BlockingIOError: pass
    except OSError: close(number); send(number)
send(0)
while time.monotonic() - heard < 30:
    for key, events in watch.select(1):
        if key.data:
            if events & 2 and key.data in open_: attempt(write, key.data, b'')
            if events & 1 and key.data in open_: attempt(read, key.data)
            continue
        more, heard = os.read(0, 65536), time.monotonic()
        if not more: sys.exit()
        got += more
        while len(got) >= 8 and len(got) >= 8 + struct.unpack('!I', got[4:8])[0]:
            number, size = struct.unpack('!II', got[:8])
            data, got = got[8:8 + size], got[8 + size:]
            if number == 0:
                for path in sys.argv[1:]: open(path, 'w').close()
                send(0)
            elif number > last: last = number; attempt(connect, number, *data.decode().split())
            elif not data: close(number)
            elif number in open_: attempt(write, number, data)
`;

export function frameOf(number: number, data: Buffer = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(8);
  head.writeUInt32BE(number);
  head.writeUInt32BE(data.length, 4);
  return Buffer.concat([head, data]);
}

/** Returns what takes the relay's output, in pieces of any size. */
export function frameReader(onFrame: (number: number, data: Buffer) => void): (piece: Buffer) => void {
  let got = Buffer.alloc(0);
  return (piece) => {
    got = Buffer.concat([got, piece]);
    while (got.length >= 8 && got.length >= 8 + got.readUInt32BE(4)) {
      const end = 8 + got.readUInt32BE(4);
      onFrame(got.readUInt32BE(), got.subarray(8, end));
      got = got.subarray(end);
    }
  };
}
