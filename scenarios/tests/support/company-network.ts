import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connectEngine, type Engine } from '../../../src/infra/docker/engine.js';
import { runHelper } from '../../../src/infra/docker/helper-container.js';
import { newRunOwner, runLabelOf } from '../../../src/infra/docker/labels.js';
import { DEFAULT_SUITE } from '../../../src/core/packages.js';
import { baseImageName } from '../../../src/infra/setup/base-image.js';
import { createNetwork } from '../../../src/targets/stack/network.js';
import { removeStack } from '../../../src/targets/stack/stack.js';

/** The company's Debian mirror. No name server knows it, so only the proxy leads there. */
export const MIRROR = 'http://mirror.test/debian';
/** The only name that the company's name server knows. */
export const OUTSIDE = 'outside.test';

/** An address of this machine that containers of any engine reach: the gateway of a bridge of its own. */
export async function claimAddress(): Promise<{ address: string; release: () => Promise<void> }> {
  const engine = await connectEngine();
  const runId = runLabelOf(newRunOwner(false));
  const { gateway } = await createNetwork(engine.docker, `patroni-chaos-${runId.slice(0, 8)}`, runId);
  return { address: gateway, release: () => removeStack(engine, runId) };
}

/** A proxy that serves MIRROR from the mirror of the base image, and refuses all else. It keeps what it was asked for. */
export async function startProxy(address: string) {
  const upstream = await mirrorOfBaseImage(await connectEngine());
  const requests: string[] = [];
  const serve = async ({ url = '' }: IncomingMessage, response: ServerResponse): Promise<void> => {
    requests.push(url);
    if (!url.startsWith(MIRROR)) return void response.writeHead(403).end();
    const answer = await fetch(upstream + url.slice(MIRROR.length));
    const body = Buffer.from(await answer.arrayBuffer());
    response.writeHead(answer.status, { 'Content-Length': body.length }).end(body);
  };
  const server = createServer((request, response) => void serve(request, response).catch(() => response.destroy()));
  server.on('connect', ({ url }, socket) => {
    requests.push(`CONNECT ${url}`);
    socket.destroy();
  });
  await once(server.listen(0, address), 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://${address}:${port}`, port, requests, stop: () => server.close().closeAllConnections() };
}

async function mirrorOfBaseImage({ docker }: Engine): Promise<string> {
  const helper = { image: baseImageName(), runId: runLabelOf(newRunOwner(false)) };
  const lists = await runHelper(docker, { ...helper, script: 'apt-get update --print-uris' });
  const mirror = new RegExp(`'(\\S+)/dists/${DEFAULT_SUITE}/InRelease'`).exec(lists)?.[1];
  if (mirror === undefined) throw new Error(`the base image names no mirror: ${lists}`);
  return mirror;
}

/** A name server that answers for OUTSIDE with its own address, and counts those lookups. */
export async function startNameServer(address: string) {
  const wanted = Buffer.concat(OUTSIDE.split('.').map((label) => Buffer.from([label.length, ...Buffer.from(label)])));
  const socket = createSocket('udp4');
  const server = { lookups: 0, stop: () => void socket.close() };
  // The format is that of RFC 1035, 4.1.
  socket.on('message', (query, from) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const isKnown = question.includes(wanted);
    if (isKnown) server.lookups += 1;
    const header = [...query.subarray(0, 2), 0x81, isKnown ? 0x80 : 0x83, 0, 1, 0, Number(isKnown), 0, 0, 0, 0];
    const record = isKnown ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split('.').map(Number)] : [];
    socket.send(Buffer.from([...header, ...question, ...record]), from.port, from.address);
  });
  await once(socket.bind(53, address), 'listening');
  return server;
}
