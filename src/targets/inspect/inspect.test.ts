import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Remote } from '../../infra/remote/remote.js';
import { isAnswering } from './answer.js';
import type { HostProgram } from './survey.js';
import { withStopFacts, findWatchdog } from './inspect.js';
import { keepalivedIps } from '../../cluster/components/keepalived/config-file.js';
import { linesOf, statementsOf } from '../../cluster/components/keepalived/statements.js';
import { findVirtualIps } from './virtual-ips.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

/** A folder that stands for a host. Its `bin` comes first on the PATH. */
function hostWith(files: Record<string, string>) {
  const directory = mkdtempSync(join(tmpdir(), 'host-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text, { mode: 0o755 });
  }
  const env = { PATH: `${directory}/bin:${process.env['PATH'] ?? ''}` };
  const exec: Remote['exec'] = ([command = '', ...words], options) => {
    const { status, stdout, stderr } = spawnSync(command, words, { cwd: directory, env, encoding: 'utf8' });
    options?.onOutput?.(stdout, 'stdout');
    return Promise.resolve({ exitCode: status, stdout, stderr });
  };
  const program = (name: HostProgram['name'], words: string[] = [], environment = {}): HostProgram =>
    ({ name, argv: [name, ...words], environment, directory, pid: process.pid, user: 'postgres' }) as HostProgram;
  return { remote: { exec } as Remote, program, directory };
}

it('finds the active units that stop with one, through others and through cycles', async () => {
  const { remote } = hostWith({
    'bin/systemctl': '#!/bin/sh\ncat "./$5"',
    'etcd.service': 'ActiveState=active\nTimeoutStopUSec=1min 30s\nRequiredBy=patroni.service off.service\n',
    'patroni.service':
      'ActiveState=active\nTimeoutStopUSec=2min\nBoundBy="a\\\\x2db.service"\nConsistsOf=etcd.service\n',
    'off.service': 'ActiveState=inactive\nTimeoutStopUSec=infinity\nConsistsOf=stack.target\n',
    'a\\x2db.service': 'ActiveState=active\nTimeoutStopUSec=5s\nRequiredBy=\nTransient=yes\n',
    'stack.target': 'ActiveState=active\n',
  });
  expect(await withStopFacts(remote, { name: 'etcd', argv: [], unit: 'etcd.service' })).toMatchObject({
    dependants: ['patroni.service', 'a\\x2db.service', 'stack.target'],
    transientDependants: ['a\\x2db.service'],
    stopMs: 2 * (90 + 120 + 5) * 1000,
  });
});

describe('the watchdog of a Patroni', () => {
  const AS_USER = '#!/bin/sh\nshift 3; exec "$@"';
  it.each([
    ['is a device that it may write to', { device: 'dog' }, AS_USER, true],
    ['counts if the permission cannot be asked for', { device: 'dog', mode: 'required' }, '#!/bin/sh\nexit 127', true],
    ['is none without the permission', { device: 'dog' }, '#!/bin/sh\nexit 0', false],
    ['is none without the device', { device: 'cat' }, AS_USER, false],
    ['is none in the mode off', { device: 'dog', mode: false }, AS_USER, false],
  ])('%s', async (_title, watchdog, runuser, isFound) => {
    const { remote, program, directory } = hostWith({ dog: '', 'bin/runuser': runuser });
    expect(await findWatchdog(remote, program('patroni'), { watchdog })).toBe(isFound ? `${directory}/dog` : undefined);
  });
});

describe('virtual IPs', () => {
  it("are read from keepalived's file and those that it includes", async () => {
    const { remote, program } = hostWith({
      'k/main.conf':
        'include conf.d/*.conf\nvrrp_instance a {\n unicast_peer {\n 192.0.2.2\n }\n virtual_ipaddress { 192.0.2.50 }\n}',
      'k/conf.d/b.conf':
        'vrrp_instance b {\nvirtual_ipaddress\n{\n ! 192.0.2.9\n 192.0.2.51/24 brd 192.0.2.255 dev eth0\n 2001:db8::5/64\n}\n}',
    });
    const found = await findVirtualIps(remote, program('keepalived', ['--use-file=k/main.conf']));
    expect(found).toEqual(['192.0.2.51', '2001:db8::5', '192.0.2.50']);
    expect(await findVirtualIps(remote, program('keepalived', ['-f', 'none']))).toEqual([]);
  });

  it("are read from vip-manager's option, variable or file", async () => {
    const { remote, program } = hostWith({ 'vip.yml': 'interval: 1000\nip: "192.0.2.60" # ours\n' });
    const found = (words: string[], environment = {}) =>
      findVirtualIps(remote, program('vip-manager', words, environment));
    expect(await found(['--config=vip.yml'])).toEqual(['192.0.2.60']);
    expect(await found(['--config', 'vip.yml'], { VIP_IP: '192.0.2.61' })).toEqual(['192.0.2.61']);
    expect(await found(['-ip=192.0.2.62'])).toEqual(['192.0.2.62']);
    expect(await found(['--ip', '; reboot'])).toEqual([]);
  });

  it('are all found, and nothing else, whatever follows them on their lines', async () => {
    const line = fc.tuple(fc.ipV4(), fc.constantFrom('', '/24', ' dev eth0', '/32 label x:1', ' # }', '\t! 10.0.0.1'));
    await fc.assert(
      fc.property(fc.array(line), (lines) => {
        const text = `vrrp_instance a {\nvirtual_ipaddress {\n${lines.map((parts) => `  ${parts.join('')}\n`).join('')}}\n192.0.2.1`;
        const found = keepalivedIps(statementsOf(linesOf(text)));
        expect(found).toEqual(lines.map(([address]) => address));
      }),
      { seed: 1 },
    );
  });
});

it.each([
  ['that replies', (socket: Socket) => socket.once('data', () => socket.end('HTTP/1.0 503')), true],
  ['behind a tunnel that closes', (socket: Socket) => socket.destroy(), false],
  ['that is frozen', (socket: Socket) => socket.resume(), false],
])('tells whether a program %s answers', async (_title, serve, isAnswer) => {
  simulateTime();
  const server = createServer(serve).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await isAnswering({ name: 'patroni', ports: [{ host: '127.0.0.1', port }] })).toBe(isAnswer);
});
