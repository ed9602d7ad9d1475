import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { PublishedPort } from '../../cluster/components/cluster.js';
import type { AskedPort, AskedProgram, ProgramName } from '../../cluster/components/host.js';
import { socketOptionsOf, type Endpoint } from '../../core/http.js';
import { tunnelTo } from '../../infra/remote/kube/tunnel.js';
import { connectionTo } from '../../infra/remote/ssh/connection.js';

const ANSWER_MS = 3000;
/** It needs no login, and a server answers it in every state, also during recovery. */
const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');
const QUESTIONS: Partial<Record<ProgramName, string>> = {
  patroni: 'GET /liveness HTTP/1.0\r\n\r\n',
  etcd: 'GET /version HTTP/1.0\r\n\r\n',
  consul: 'GET /v1/status/peers HTTP/1.0\r\n\r\n',
  zookeeper: 'srvr',
};

/** A port without its logins and keys, so that a journal may have it. */
export function askedPort({ host, port, tunnel, tls }: PublishedPort): AskedPort {
  return { host, port, tunnel, ...(tls && { hasTls: true }) };
}

/**
 * Whether a program itself answers on one of its ports, whatever it says. An accepted connection shows nothing: the
 * kernel accepts for a frozen program, and ssh for a dead one.
 */
export function isAnswering({ name, ports }: AskedProgram): Promise<boolean> {
  const asked = ports.map(async (port) => ask(await reached(port), QUESTIONS[name] ?? SSL_REQUEST));
  return Promise.any(asked).then(
    () => true,
    () => false,
  );
}

/** The tunnel of a killed run is gone, and its port may lead to anything by now. */
export async function reached(place: AskedPort): Promise<AskedPort> {
  const { tunnel } = place;
  if (!tunnel) return place;
  return { ...place, ...(await openTunnel(tunnel)) };
}

/** Our end of a tunnel: a Unix socket that only this user can reach. */
export async function openTunnel({ ref, address, port }: NonNullable<PublishedPort['tunnel']>): Promise<Endpoint> {
  const way = ref.via === 'kube' ? tunnelTo(ref) : connectionTo(ref);
  return { host: await way.privateTunnel(address, port), port };
}

async function ask({ host, port, hasTls }: AskedPort, question: string | Buffer): Promise<void> {
  const to = socketOptionsOf({ host, port });
  const socket: Socket = hasTls ? connectTls({ ...to, rejectUnauthorized: false }) : connect(to);
  const deadline = setTimeout(() => socket.destroy(), ANSWER_MS);
  socket.once('close', () => clearTimeout(deadline));
  await new Promise<void>((resolve, reject) => {
    // The handshake is an answer too, also one that ends in the demand for a client certificate.
    socket.once('secureConnect', resolve).once('close', () => reject(new Error('no answer')));
    socket.on('error', ({ message }) => {
      if (/\balert\b/.test(message)) resolve();
    });
    socket.on('data', () => {
      resolve();
      socket.end();
    });
    socket.write(question);
  });
}
