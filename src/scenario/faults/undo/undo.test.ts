import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeEngine } from '../testing/fake-engine.js';
import { undoOfEndedRun, UNDO_KINDS, undoKindOf } from './registry.js';
import { UNDO_OF_TARGETS } from '../../../targets/registry.js';
import type { StoredUndo } from './define-undo.js';
import type { Remotes } from '../../../infra/remote/remotes.js';
import { simulateTime } from '../../../core/testing/simulate-time.js';

type UndoRecord = StoredUndo & Record<string, unknown>;
const undo = (remotes: Remotes, record: StoredUndo) => undoKindOf(record, UNDO_OF_TARGETS).undo(remotes, record);
const residueOf = (remotes: Remotes, record: StoredUndo) =>
  undoKindOf(record, UNDO_OF_TARGETS).leftover(remotes, record);

const node = { ref: { via: 'docker', id: 'a' }, node: 'patroni1' } as const;
const command = { command: { argv: ['true'], user: 'root' }, mark: 'mark' };

/** A record of each kind, and the proof of its undo on a running node that was never touched. Those of pods need Kubernetes. */
const CASES = {
  'start-container': { record: { ...node, undo: 'start-container' }, proof: 'it was running' },
  'unpause-container': { record: { ...node, undo: 'unpause-container' }, proof: 'it was not paused' },
  'delete-rules': {
    record: { ...node, undo: 'delete-rules', tag: 'tag-1t' },
    proof: 'no rule of ours is left',
  },
  'stop-delay': { record: { ...node, undo: 'stop-delay', tag: 'tag-1t' }, proof: 'no rule of ours is left' },
  'continue-process': {
    record: { ...node, undo: 'continue-process', process: 'walreceiver' },
    proof: 'no process is stopped',
  },
  execute: { record: { ...node, undo: 'execute', command: ['put', 'back'], proof: 'it is back' }, proof: 'it is back' },
  'remove-container': {
    record: { ...node, undo: 'remove-container', name: 'second' },
    proof: 'the second container is gone',
  },
  'restore-disk': { record: { ...node, undo: 'restore-disk', runId: 'run', fault: 'stall' }, proof: '' },
  'free-quota': { record: { ...node, undo: 'free-quota', members: [] }, proof: '' },
  'lift-limits': {
    record: { ...node, undo: 'lift-limits', update: { CpuPeriod: 1, CpuQuota: -1 } },
    proof: 'its limits are those from before',
  },
  'end-maintenance': { record: { ...node, undo: 'end-maintenance', endpoints: [] }, proof: 'pause mode ended' },
  'drop-tables': {
    record: { ...node, undo: 'drop-tables', hosts: [], user: 'a', password: '', database: 'a', needsTls: false },
    proof: 'the tables of the load are gone',
  },
  'restore-project': {
    record: {
      ...{ ...node, undo: 'restore-project', project: 'demo' },
      before: { containers: [], running: [], networks: [], volumes: [] },
    },
    proof: 'what was started of demo is gone',
  },
  'end-command': { record: { ...node, ...command, undo: 'end-command' }, proof: 'the command of a step has ended' },
  'users-undo': {
    record: { ...node, ...command, undo: 'users-undo', timeoutMs: 9000 },
    proof: expect.stringContaining("the step's undo on") as string,
  },
  'restore-config': { record: { ...node, undo: 'restore-config', patch: { ttl: 30 }, at: [] }, proof: 'put back ttl' },
  'host-script': { record: { ...node, undo: 'host-script', script: 'true', left: 'true' }, proof: 'nothing is left' },
  'boot-host': { record: { ...node, undo: 'boot-host', left: 'true' }, proof: 'nothing is left' },
  nothing: { record: { ...node, undo: 'nothing' }, proof: 'nothing to undo: it was over at once' },
} satisfies Record<string, { record: UndoRecord; proof: string }>;
const NEEDS_NETWORK = ['free-quota', 'restore-disk', 'end-maintenance', 'drop-tables', 'restore-config'];
const withoutNetwork = Object.values(CASES).filter(({ record }) => !NEEDS_NETWORK.includes(record.undo));

let engine: FakeEngine;
beforeEach(() => {
  engine = new FakeEngine(['a']);
});
afterEach(() => vi.unstubAllEnvs());

describe('each kind of undo', () => {
  it('is in the registry by its own name', () => {
    expect(
      [...new Set([...UNDO_KINDS, ...UNDO_OF_TARGETS].map(({ name }) => name))]
        .filter((name) => !name.endsWith('-pod'))
        .sort(),
    ).toEqual(Object.keys(CASES).sort());
    for (const { record } of Object.values(CASES)) expect(undoKindOf(record, UNDO_OF_TARGETS).name).toBe(record.undo);
  });

  it.each(withoutNetwork)('$record.undo is harmless where nothing was done, and twice', async ({ record, proof }) => {
    expect(await undo(engine.remotes, record)).toEqual(proof);
    expect(await undo(engine.remotes, record)).toEqual(proof);
  });

  it.each(Object.values(CASES))('$record.undo is harmless where the container is gone', async ({ record }) => {
    engine.forget('a');
    expect(await undo(engine.remotes, record)).toMatch(/gone|nothing to undo/);
    expect(engine.log).toEqual([]);
  });

  it.each(withoutNetwork)('$record.undo survives the disk: it is plain data', ({ record }) => {
    expect(JSON.parse(JSON.stringify(record))).toEqual(record);
  });

  it('of a version that is not ours is refused by its name', () => {
    const record = { ...node, undo: 'reverse-time' };
    expect(() => undoKindOf(record)).toThrow('this version cannot undo reverse-time');
  });
});

describe('what an undo does', () => {
  it('start-container starts what has ended', async () => {
    await engine.docker.getContainer('a').kill();
    expect(await undo(engine.remotes, CASES['start-container'].record)).toBe('started again');
    expect(engine.log).toEqual(['kill a', 'start a']);
  });

  it('unpause-container thaws', async () => {
    await engine.docker.getContainer('a').pause();
    expect(await undo(engine.remotes, CASES['unpause-container'].record)).toBe('unpaused');
  });

  it('delete-rules deletes what bears its tag, in filter and nat', async () => {
    await undo(engine.remotes, CASES['delete-rules'].record);
    expect(engine.log[0]).toMatch(/^helper in a: [^]*for table in filter nat[^]*grep -- tag-1t/);
  });

  it('fails where a rule is left', async () => {
    engine.print = () => {
      throw new Error('-A OUTPUT … tag-1t');
    };
    await expect(undo(engine.remotes, CASES['delete-rules'].record)).rejects.toMatchObject({ code: 'HELPER_FAILED' });
  });

  it('stop-delay deletes the rules before it removes the proxy', async () => {
    engine.added.set('tag-1t', '');
    await undo(engine.remotes, CASES['stop-delay'].record);
    expect(engine.log.map((line) => line.split(':')[0])).toEqual(['helper in a', 'remove tag-1t']);
  });

  it('stop-delay removes the proxy of a node that is dead', async () => {
    await engine.docker.getContainer('a').kill();
    engine.added.set('tag-1t', '');
    expect(await undo(engine.remotes, CASES['stop-delay'].record)).toBe(
      'its network namespace, and the rules, are gone',
    );
    expect([...engine.added.keys()]).toEqual([]);
  });

  it('continue-process sends SIGCONT', async () => {
    await undo(engine.remotes, CASES['continue-process'].record);
    expect(engine.log[0]).toContain('kill -CONT');
  });

  it('execute runs its command, and fails with it', async () => {
    simulateTime();
    await undo(engine.remotes, CASES.execute.record);
    expect(engine.log).toEqual(['exec in a: put back']);
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
    engine.print = () => {
      throw new Error('no such file');
    };
    await expect(undo(engine.remotes, CASES.execute.record)).rejects.toThrow('put failed (exit code 1)');
  });

  it('remove-container removes the one of that name', async () => {
    engine.added.set('second', '').set('secondary', '');
    await undo(engine.remotes, CASES['remove-container'].record);
    expect([...engine.added.keys()]).toEqual(['secondary']);
  });

  it('lift-limits gives the engine its update', async () => {
    await undo(engine.remotes, CASES['lift-limits'].record);
    expect(engine.log).toEqual(['update {"CpuPeriod":1,"CpuQuota":-1} of a']);
  });

  it('end-maintenance asks whichever member answers', async () => {
    const bodies: string[] = [];
    const server = createServer((request, response) => {
      request.on('data', (chunk: Buffer) =>
        bodies.push(`${request.method ?? ''} ${request.url ?? ''} ${chunk.toString()}`),
      );
      request.on('end', () => response.end('{}'));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    try {
      const { port } = server.address() as AddressInfo;
      const endpoints = [1, port].map((one) => ({ host: '127.0.0.1', port: one }));
      const record: UndoRecord = { ...node, undo: 'end-maintenance', endpoints };
      expect(await undo(engine.remotes, record)).toBe('pause mode ended');
      expect(bodies).toEqual(['PATCH /config {"pause":null}']);
    } finally {
      server.close();
    }
  });

  it('end-maintenance fails where no member answers', async () => {
    simulateTime();
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.04');
    const record: UndoRecord = { ...node, undo: 'end-maintenance', endpoints: [{ host: '127.0.0.1', port: 1 }] };
    await expect(undo(engine.remotes, record)).rejects.toMatchObject({ code: 'WAIT_TIMEOUT' });
  });
});

describe('what is left after an undo', () => {
  it.each(withoutNetwork)('$record.undo: nothing in a container that is dead', async ({ record }) => {
    await engine.docker.getContainer('a').kill();
    expect(await residueOf(engine.remotes, record)).toBeNull();
  });

  it.each([
    ['delete-rules', '2 packet filter rules in patroni1'],
    ['stop-delay', '2 packet filter rules in patroni1'],
    ['continue-process', '2 stopped processes in patroni1'],
  ] as const)('%s counts', async (kind, left) => {
    engine.print = () => '2\n';
    expect(await residueOf(engine.remotes, CASES[kind].record)).toBe(left);
    engine.print = () => '0\n';
    expect(await residueOf(engine.remotes, CASES[kind].record)).toBeNull();
  });
});

describe('the undo of a run that has ended in the middle', () => {
  it('brings its stop to an end first', async () => {
    const record: UndoRecord = { ...node, undo: 'start-container', stopGraceS: 5 };
    expect(await undoOfEndedRun(engine.remotes, record)).toBe(
      'its stop was brought to an end, and it was started again',
    );
    expect(engine.log).toEqual(['stop a', 'start a']);
  });

  it('is the usual one for all others', async () => {
    const record: UndoRecord = { ...node, undo: 'start-container' };
    expect(await undoOfEndedRun(engine.remotes, record)).toBe('it was running');
    expect(engine.log).toEqual([]);
  });
});

describe('a host that does not answer', () => {
  const refuse = () => Promise.reject(new Error('no route to host'));
  const remote = {
    state: () => Promise.resolve({ is: 'unknown' as const }),
    exec: refuse,
    logs: refuse,
    clock: refuse,
  };
  const onHost = (kind: keyof typeof CASES): UndoRecord => ({ ...CASES[kind].record, ref: { via: 'ssh', id: 'db1' } });

  it.each(['delete-rules', 'continue-process', 'execute', 'end-command'] as const)(
    'is not healed by %s',
    async (kind) => {
      simulateTime();
      vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.01');
      await expect(undo({ remoteOf: () => remote }, onHost(kind))).rejects.toThrow('no route to host');
    },
  );

  it.each(['delete-rules', 'continue-process'] as const)('is not said to be free of %s', async (kind) => {
    await expect(residueOf({ remoteOf: () => remote }, onHost(kind))).rejects.toThrow('no route to host');
  });

  it('is no container to start', async () => {
    await expect(undo({ remoteOf: () => remote }, onHost('start-container'))).rejects.toThrow('db1 is not a container');
  });
});
