import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Client } from './client.js';
import { folderUntilExit } from '../temporary-folder.js';
import { TUNNEL_SUFFIX } from '../http.js';

it('speaks to the socket of a tunnel, and asks for TLS there as over TCP', async () => {
  const host = `${await folderUntilExit()}/1${TUNNEL_SUFFIX}`;
  const server = createServer().listen(host);
  onTestFinished(() => void server.close());
  const connecting = new Client({ host, port: 5432, ssl: true }).connect();
  const [socket] = (await once(server, 'connection')) as [Socket];
  const [request] = (await once(socket, 'data')) as [Buffer];
  expect(request.readInt32BE(4)).toBe(80_877_103);
  socket.end('N');
  await expect(connecting).rejects.toThrow('does not support SSL');
});
