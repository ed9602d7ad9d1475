import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AskedPort } from '../../cluster/components/host.js';
import { messageOf } from '../../core/errors.js';
import type { FaultStage } from '../../history/events.js';
import type { Remote } from '../../infra/remote/remote.js';
import { Injector } from '../../scenario/faults/injector.js';
import { Journal, openEntries } from '../../scenario/faults/journal.js';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import { undo, undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import { powerOff, powerOn } from '../scripts/power-switch.js';
import type { UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import type { HostScript } from '../scripts/host-script.js';
import { UNDO_ON_HOSTS, onHosts } from './effects.js';
import type { DrillHosts } from './hosts.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

afterEach(() => vi.unstubAllEnvs());

const record: UndoTarget & HostScript = {
  undo: 'host-script',
  ref: { via: 'ssh', id: 'db1' },
  node: 'db1',
  script: 'start',
  left: 'look',
  late: 'release',
};
const remotesWith = (exec: Remote['exec']) => ({
  remoteOf: () => ({ exec, state: () => Promise.resolve({ is: 'unknown' }) }) as Remote,
});

/** A port that accepts connections and closes them, as a tunnel to a dead program does, until `answers` is set. */
async function serverOf(): Promise<{ port: AskedPort; answers: boolean }> {
  const server = createServer((socket) => socket.resume().end(state.answers ? 'HTTP/1.0 200' : '')).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const state = { port: { host: '127.0.0.1', port: (server.address() as AddressInfo).port }, answers: false };
  return state;
}

it('never counts an unreachable host as healed, and says how it is freed', async () => {
  simulateTime();
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
  const remotes = remotesWith(() => Promise.reject(new Error('no route')));
  for (const heal of [undo, undoOfEndedRun]) {
    await expect(heal(remotes, record, UNDO_ON_HOSTS)).rejects.toThrow(
      /no route.*30 s after.*sudo sh \/run\/patroni-chaos\/release/,
    );
  }
});

it('does not count an undo whose fault is still there', async () => {
  simulateTime();
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
  const remotes = remotesWith(() => Promise.resolve({ exitCode: 0, stdout: 'patroni is stopped\n', stderr: '' }));
  await expect(undo(remotes, record, UNDO_ON_HOSTS)).rejects.toThrow('patroni is stopped');
});

it('starts nothing after its run has ended, and does not call healed what does not run', async () => {
  simulateTime();
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
  const scripts = new Set<string>();
  const remotes = remotesWith((argv) => {
    scripts.add(argv.at(-1) ?? '');
    return Promise.resolve({ exitCode: 0, stdout: 'patroni.service does not run\n', stderr: '' });
  });
  await expect(undoOfEndedRun(remotes, record, UNDO_ON_HOSTS)).rejects.toThrow('patroni.service does not run');
  expect([...scripts]).toEqual(['release', 'look']);
});

it.each(['host-script', 'boot-host'] as const)('heals a %s of a journal only once Patroni answers', async (kind) => {
  simulateTime();
  vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
  const remotes = remotesWith(() => Promise.resolve({ exitCode: 0, stdout: '', stderr: '' }));
  const patroni = await serverOf();
  const stored = { ...record, undo: kind, asked: [{ name: 'patroni', ports: [patroni.port] }] };
  await expect(undoOfEndedRun(remotes, stored, UNDO_ON_HOSTS)).rejects.toThrow('no answer from Patroni');
  patroni.answers = true;
  expect(await undoOfEndedRun(remotes, stored, UNDO_ON_HOSTS)).toBe('Patroni answers again');
});

describe('the heal of a run', () => {
  ownState();

  /** Two hosts whose units run whenever they are asked, and whose Patronis answer when told to. */
  async function drill() {
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.02');
    const patroni = await serverOf();
    const program = { name: 'patroni', argv: ['patroni'], unit: 'patroni.service', ports: [patroni.port] };
    const nodes = ['db1', 'db2'].map((name) => ({ name, role: 'patroni', ref: { via: 'ssh', id: name }, program }));
    const hosts = nodes.map(({ name, ref }) => ({ name, ref, programs: [program], others: { onHost: [], inDcs: [] } }));
    const exec: Remote['exec'] = (argv) =>
      Promise.resolve({ exitCode: 0, stdout: argv.join().includes('before') ? 'before 1\nafter 1' : '', stderr: '' });
    const remote = {
      exec,
      state: () => Promise.resolve({ is: 'up' }),
      clock: () => Promise.resolve({ offset: 0, unc: 0 }),
    };
    const context = {
      cluster: { runId: 'run', nodes },
      target: onHosts({ hosts, dcsAddresses: [] } as unknown as DrillHosts, []),
      clock: { now: () => performance.now(), fromWall: () => 0 },
      signal: new AbortController().signal,
      remoteOf: () => remote,
    } as unknown as ConstructorParameters<typeof Injector>[0];
    const stages: FaultStage[] = [];
    const injector = new Injector(context, new Journal('run'), (event) => void stages.push(event as FaultStage));
    const freeze = (id: string) =>
      injector.inject({ fault: 'process', target: id, process: 'patroni', signal: 'stop', id });
    return { patroni, injector, freeze, healed: () => stages.filter(({ stage }) => stage === 'healed') };
  }

  it('fails, and stays in the journal, while only the unit runs', async () => {
    simulateTime();
    const { patroni, injector, freeze, healed } = await drill();
    await freeze('db1');
    await expect(injector.heal('all')).rejects.toThrow('no answer from Patroni');
    expect([healed(), openEntries()[0]?.records.length]).toEqual([[], 1]);
    patroni.answers = true;
    await injector.heal('all');
    expect(healed()).toMatchObject([{ proof: 'Patroni answers again' }]);
  });

  it('is left to the next one while another fault is in force, and keeps its time', async () => {
    simulateTime();
    const { patroni, injector, freeze, healed } = await drill();
    await freeze('db1');
    await freeze('db2');
    await injector.heal('db1');
    expect(healed()).toEqual([]);
    const firstOverMs = performance.now();
    patroni.answers = true;
    await injector.heal('all');
    const early = Object.fromEntries(healed().map(({ node, t }) => [node, t < firstOverMs]));
    expect(early).toEqual({ db1: true, db2: false });
  });
});

it.each([
  ['echo "$0 refused" -P hunter2; false', 'hunter2'],
  ['echo login failed for -Ppw; false', 'pw'],
  ['echo https://admin:pw@bmc/off; false', 'pw'],
  ['echo "refused: $BMC_LOGIN"; false', 'hunter2'],
])('names the option of a failing power command, and hides the password of %s', async (command, password) => {
  vi.stubEnv('BMC_LOGIN', 'hunter2');
  const message = await powerOn(command).catch(messageOf);
  expect(message).toContain('the command of --power-on failed (exit code 1)');
  expect(message).not.toContain(password);
});

it('switches a host on once, also after its switching off has failed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'power-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const on = `echo on >> ${folder}/log`;
  await expect(powerOff({ off: 'echo no such host; exit 4', on })).rejects.toThrow('(exit code 4): no such host');
  await powerOn(on);
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('on\n');
  await expect(powerOn('echo busy >&2; false')).rejects.toThrow('(exit code 1): busy');
});
