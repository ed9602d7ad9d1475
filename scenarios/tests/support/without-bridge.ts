import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../src/core/paths.js';

/**
 * Imitates the side of a laptop beside Docker Desktop. The command has its own network and host name, the engine's
 * socket, and the published ports of its own containers. It has no bridge.
 */

const MAIN = join(packageRoot(), 'dist', 'cli', 'main.js');
const FORWARDER = join(import.meta.dirname, 'forward-ports.ts');

/** Runs the command line there, and waits for its end. */
export async function runWithoutBridge(args: readonly string[], engineSocket: string) {
  const folder = mkdtempSync(join(tmpdir(), 'laptop-'));
  const relay = join(folder, 'relay.sock');
  const server = relayToLoopback().listen(relay);
  const setUp = 'ip link set lo up && hostname laptop && exec "$@"';
  const command = [process.execPath, '--import=tsx', FORWARDER, relay, engineSocket, process.execPath, MAIN, ...args];
  try {
    return await execa('unshare', ['--net', '--uts', 'sh', '-c', setUp, 'sh', ...command], {
      reject: false,
      cwd: packageRoot(),
      env: { NO_COLOR: '1' },
    });
  } finally {
    server.close();
    rmSync(folder, { recursive: true });
  }
}

/** A Unix socket crosses network namespaces. Each connection begins with its port, in two bytes. */
function relayToLoopback(): Server {
  return createServer((inner) => {
    inner.on('error', () => inner.destroy());
    inner.once('readable', () => {
      const port = inner.read(2) as Buffer | null;
      if (port) couple(inner, connect(port.readUInt16BE(), '127.0.0.1').setNoDelay());
    });
  });
}

function couple(one: Socket, other: Socket): void {
  one.on('close', () => other.destroy()).pipe(other);
  other.on('error', () => one.destroy()).pipe(one);
}
