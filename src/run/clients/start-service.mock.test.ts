import { beforeEach, expect, it, vi } from 'vitest';
import { startProcess } from '../../scenario/clients/service/process.js';
import { startService } from './start-service.js';

vi.mock('../../scenario/clients/service/process.js', () => ({ startProcess: vi.fn(() => ({ stop: vi.fn() })) }));
beforeEach(() => void vi.mocked(startProcess).mockClear());

const CHECK = { ca: ['a certificate'], names: ['db.example.com'] };

/** Starts the command of `--app` on a cluster with these needs, and those of the route's host. */
function start(ofCluster: object, ofHost?: object) {
  const write = { hosts: [{ host: '127.0.0.1', port: 5432, needsTls: ofHost }], targetSessionAttrs: 'any' };
  const route = { route: { write: {}, read: {} }, router: { endpoints: () => ({ write, read: write }) } };
  const cluster = { topology: { accounts: { app: { user: 'app' } } }, credentials: { app: 'secret' }, ...ofCluster };
  const plan = { service: { command: 'npm start' }, stack: { cluster }, route };
  return startService({ cleanup: { add: vi.fn() } } as never, plan as never);
}

it.each([
  ['--dsn', { needsTls: CHECK }, undefined],
  ["the load's login", { needsTls: true, loadCheck: CHECK }, undefined],
  ['--via', {}, CHECK],
])('starts no service where %s verifies the certificate', async (_what, ofCluster, ofHost) => {
  await expect(start(ofCluster, ofHost)).rejects.toMatchObject({ code: 'CLIENT_CANNOT_VERIFY' });
  expect(startProcess).not.toHaveBeenCalled();
});

it.each([
  [true, 'require'],
  [false, 'disable'],
])('starts one where nothing is verified (TLS: %s)', async (needsTls, PGSSLMODE) => {
  await start({ needsTls });
  expect(vi.mocked(startProcess).mock.calls[0]?.[0].environment).toMatchObject({ PGSSLMODE });
});
