import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from './client.js';
import { resolveConnection } from './connection.js';

const LET_IN = 'R\0\0\0\x08\0\0\0\0Z\0\0\0\x05I';

it.each([
  ['asks for the plain password', 'R\0\0\0\x08\0\0\0\x03'],
  ['asks for nothing', LET_IN],
  ['leaves SCRAM unfinished', `R\0\0\0\x17\0\0\0\x0aSCRAM-SHA-256\0\0${LET_IN}`],
])('with require_auth, sends neither password nor PGOPTIONS to a server that %s', async (_what, answer) => {
  vi.stubEnv('PGOPTIONS', '-c shell=1');
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => {
    server.close();
    vi.unstubAllEnvs();
  });
  await once(server, 'listening');
  const address = { host: '127.0.0.1', port: String((server.address() as AddressInfo).port), sslmode: 'disable' };
  const connection = resolveConnection(
    { ...address, user: 'app', password: 'secret', require_auth: 'scram-sha-256' },
    {},
  );
  const outcome = connect(connection, {}).catch((error: unknown) => error);
  const [socket] = (await once(server, 'connection')) as [Socket];
  let received = '';
  socket.once('data', () => socket.write(answer)).on('data', (bytes) => (received += bytes.toString()));
  await once(socket, 'close');
  expect(await outcome).toMatchObject({ code: 'WEAK_LOGIN' });
  expect(received).toContain('app');
  expect(received).not.toMatch(/secret|shell/);
});
