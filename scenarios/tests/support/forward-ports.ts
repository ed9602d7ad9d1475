// Runs a command, and forwards the ports that its containers publish to the relay of without-bridge.ts.
// Usage: tsx forward-ports.ts RELAY_SOCKET ENGINE_SOCKET COMMAND...
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { connect, createServer, type Server } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInfo } from 'dockerode';

/** Ports come and go this much later than their containers. */
const LOOK_EVERY_MS = 1000;

const [relay = '', socketPath, program = '', ...args] = process.argv.slice(2);
const command = spawn(program, args, { stdio: 'inherit' }).on('exit', (code) => process.exit(code ?? 1));
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => command.kill(signal));

async function listOwnPorts(): Promise<number[]> {
  const [answer] = (await once(get({ socketPath, path: '/containers/json' }), 'response')) as [IncomingMessage];
  const containers = (await json(answer)) as (Pick<ContainerInfo, 'Labels'> & {
    Ports: { PublicPort?: number }[] | null;
  })[];
  const own = containers.filter(({ Labels }) => Labels['patroni-chaos.run']?.includes(`.p${command.pid}.`));
  return own.flatMap(({ Ports }) => Ports ?? []).flatMap(({ PublicPort }) => PublicPort ?? []);
}

function forward(port: number): Server {
  const server = createServer({ noDelay: true }, (client) => {
    const outer = connect(relay);
    outer.write(Buffer.from([port >> 8, port & 255]));
    client.on('error', () => outer.destroy()).pipe(outer);
    outer.on('error', () => client.destroy()).pipe(client);
  });
  return server.listen(port, '127.0.0.1');
}

const servers = new Map<number, Server>();
for (;;) {
  const ports = await listOwnPorts();
  for (const port of ports) if (!servers.has(port)) servers.set(port, forward(port));
  for (const [port, server] of servers) {
    if (ports.includes(port)) continue;
    server.close();
    servers.delete(port);
  }
  await sleep(LOOK_EVERY_MS);
}
