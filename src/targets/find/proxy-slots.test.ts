import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { parseSlots, type ProxySlots } from '../../cluster/components/haproxy/slots.js';
import { seededRandom } from '../../core/random.js';
import type { Remote } from '../../infra/remote/remote.js';
import { runningHaproxy } from './haproxy-file.js';
import { slotReader } from './proxy-slots.js';

const PORT = `listen rw
  bind *:5000
  option httpchk OPTIONS /primary
  server db1 10.0.0.1:5432 check port 8008 on-marked-down shutdown-sessions`;
const CSV =
  '# pxname,svname,scur,slim,type,\nstats,FRONTEND,5,5,0,\nrw,FRONTEND,7,80,0,\nrw,db1,2,60,2,\nrw,db2,0,,2,\n';
const INFO = 'Version: 3.0.11-1\nMaxconn: 100\nHard_maxconn: 900\nCurrConns: 7\n\n';
const PAGE = 'HAProxy version 3.2.1, <b>maxconn = </b> 100; <br>\ncurrent conns = 8; current pipes = 0/0\n';
const LIMITS = [
  { of: 'process', name: '', taken: 7, limit: 100 },
  { of: 'frontend', name: 'rw', taken: 7, limit: 80 },
  { of: 'server', name: 'rw/db1', taken: 2, limit: 60 },
];

const exec: Remote['exec'] = async ([command = '', ...words], options) => {
  const {
    exitCode = null,
    stdout,
    stderr,
  } = await execa(command, words, {
    ...(options?.stdin && { input: options.stdin }),
    reject: false,
    stripFinalNewline: false,
  });
  return { exitCode, stdout, stderr };
};

function slotsOf(config: string, barred: number[] = []): Promise<ProxySlots> | undefined {
  const lines = config.split('\n').map((text) => ({ text, at: '' }));
  return slotReader({ name: 'lb', exec }, runningHaproxy(lines, {}), barred)?.();
}

function answering(answer: (request: string) => string): Server {
  const server = createServer((socket) => socket.once('data', (request) => socket.end(answer(request.toString()))));
  onTestFinished(() => void server.close());
  return server;
}

it('reads the limits of the ports for the cluster at the socket', async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'lb-')), 's');
  await once(answering((request) => (request === 'show info;show stat\n' ? INFO + CSV : '')).listen(path), 'listening');
  const config = `global\n stats socket ${path} mode 600\n${PORT}`;
  expect(await slotsOf(config)).toEqual({ name: 'lb', mayLeak: true, limits: LIMITS });
  expect(await slotsOf(`${config}\n filter trace quiet`)).toMatchObject({ mayLeak: false });
  expect(slotsOf(config, [5000])).toBeUndefined();
});

it('reads them on the page, with its login', async () => {
  const page = (request: string) => (!request.includes(btoa('a:b')) ? '401' : request.includes('/s;csv') ? CSV : PAGE);
  const server = answering(page).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const config = (login: string) =>
    `listen stats\n mode http\n bind *:${port}\n stats uri /s\n stats auth ${login}\n${PORT}`;
  expect(await slotsOf(config('a:b'))).toEqual({ name: 'lb', mayLeak: false, limits: LIMITS });
  expect((await slotsOf(config('a:c')))?.whyUnknown).toContain('no statistics');
});

it('says why it cannot', async () => {
  expect((await slotsOf(PORT))?.whyUnknown).toContain('no stats socket');
});

it('takes no number that is none from an answer that breaks off', () => {
  const random = seededRandom(1);
  const whole = INFO + CSV;
  for (let round = 0; round < 200; round++) {
    const { limits = [] } = parseSlots(whole.slice(0, Math.floor(random() * whole.length)), []) ?? {};
    expect([[], [LIMITS[0]]]).toContainEqual(limits);
  }
});
