import { spawn } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { LogSource } from '../../../cluster/components/log-source.js';
import type { Remote } from '../../../infra/remote/remote.js';
import { fileReader, lineTimes } from './file.js';
import { followLog, readerOf } from './follow.js';
import { journalReader } from './journal.js';
import { sourcesOf } from './sources.js';
import { wallNow } from '../../../core/clock.js';
import { skipUnlessLinux } from '../../../core/testing/linux-only.js';

let folder = '';
let over = new AbortController();
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "patroni-chaos 'logs' "));
  over = new AbortController();
});
afterEach(() => {
  over.abort();
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

/** Follows a log on this machine. Its command is never killed: it only loses its input. */
function follow(source: LogSource) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  const seen = { texts: [] as string[], breaks: [] as (string | null)[], ended: 0, output: 0, cut: () => {} };
  const exec: Remote['exec'] = ([program = '', ...args], { stdin, signal, onOutput } = {}) =>
    new Promise((resolve) => {
      const child = spawn(program, args, { env: { PATH: `${folder}:${process.env['PATH']}` } });
      let stderr = '';
      child.stdout.setEncoding('utf8').on('data', (text: string) => (seen.output++, onOutput?.(text, 'stdout')));
      child.stderr.on('data', (text) => (stderr += String(text)));
      stdin?.pipe(child.stdin.on('error', () => undefined));
      seen.cut = () => void child.stdin.destroy();
      signal?.addEventListener('abort', seen.cut);
      child.on('close', (exitCode) => {
        seen.ended++;
        resolve({ exitCode, stdout: '', stderr });
      });
    });
  void followLog({ exec, state: () => Promise.resolve({ is: 'up' }) } as Remote, source, {
    sinceWallMs: 0,
    hostNow: () => wallNow().getTime(),
    signal: over.signal,
    onLine: ({ text }) => seen.texts.push(text),
    onBreak: (reason) => seen.breaks.push(reason),
  });
  return seen;
}

/** Skips to the follower's next look for as long as the check fails. */
function soon(check: () => void) {
  const checkOrSkip = () => {
    try {
      check();
    } catch (error) {
      vi.advanceTimersToNextTimer();
      throw error;
    }
  };
  return vi.waitFor(checkOrSkip, { timeout: 20_000, interval: 25 });
}

describe('a log file', () => {
  it('is read once from its end on, through a rotation, a truncation and a lost connection', async (context) => {
    skipUnlessLinux(context);
    const path = join(folder, 'patroni.log');
    writeFileSync(path, 'before\n');
    const seen = follow({ kind: 'file', path });
    await soon(() => expect(seen.output).toBeGreaterThan(1));
    appendFileSync(path, 'one\ntw');
    await soon(() => expect(seen.texts).toEqual(['one']));
    appendFileSync(path, 'o\n');
    renameSync(path, `${path}.1`);
    writeFileSync(path, 'three, a long line\n');
    await soon(() => expect(seen.texts).toHaveLength(3));
    writeFileSync(path, 'four\n');
    await soon(() => expect(seen.texts).toHaveLength(4));
    seen.cut();
    await soon(() => expect(seen.ended).toBe(1));
    appendFileSync(path, 'five\n');
    renameSync(path, `${path}.1`);
    writeFileSync(path, 'six\n');
    await soon(() => expect(seen.texts).toEqual(['one', 'two', 'three, a long line', 'four', 'five', 'six']));
    await soon(() => expect(seen.breaks.at(-1)).toBeNull());
  }, 60_000);

  it("follows PostgreSQL's collector to its next file, and not into the lines that pg_rewind copies", async (context) => {
    skipUnlessLinux(context);
    const stamp = (agoMs: number) =>
      new Date(wallNow().getTime() - agoMs).toISOString().replace('T', ' ').replace('Z', ' UTC');
    const [first, second] = [join(folder, 'log', 'a.log'), join(folder, 'log', 'b.log')];
    mkdirSync(join(folder, 'log'));
    writeFileSync(first, '');
    writeFileSync(join(folder, 'current_logfiles'), 'stderr log/a.log\n');
    const seen = follow({ kind: 'collector', dataDirectory: folder });
    await soon(() => expect(seen.output).toBeGreaterThan(0));
    appendFileSync(first, `${stamp(0)} database system is shut down\n`);
    await soon(() => expect(seen.texts).toHaveLength(1));
    writeFileSync(second, `${stamp(60_000)} selected new timeline ID: 2\n${stamp(0)} started streaming\n`);
    writeFileSync(join(folder, 'current_logfiles'), 'stderr log/b.log\n');
    await soon(() => expect(seen.texts.at(-1)).toContain('started streaming'));
    expect(seen.texts).toHaveLength(2);
  }, 60_000);

  it('takes no half of a line that pg_rewind copies for a new line', () => {
    const nowMs = Date.parse('2026-01-01T12:00:00Z');
    const reader = fileReader({ kind: 'collector', dataDirectory: folder }, () => nowMs);
    const read = (text: string): string[] => reader.read(`${text}\u001e1 1\u001e`).map((line) => line.text);
    read(`${nowMs / 1000} 2026-01-01 12:00:00 UTC LOG:  last\n`);
    const [old, fresh] = ['2026-01-01 11:50:00 UTC LOG:  redo starts', '2026-01-01 12:00:00 UTC LOG:  new'];
    const copied = ['LOG:  database system was interrupted', old, 'cp: cannot stat'];
    expect(read(`${[...copied, fresh, 'of archive_command'].join('\n')}\n`)).toEqual([fresh, 'of archive_command']);
    expect(read('without a stamp\n')).toEqual(['without a stamp']);
  });

  it('takes no old line for a new one of another zone, where PostgreSQL had been silent', async (context) => {
    skipUnlessLinux(context);
    const inIndia = (agoMs: number) =>
      new Date(wallNow().getTime() + 19_800_000 - agoMs).toISOString().replace('T', ' ').replace('Z', ' IST');
    const path = join(folder, 'a.log');
    writeFileSync(path, `${inIndia(0)} LOG:  checkpoint complete, and more than that\n`.repeat(9));
    writeFileSync(join(folder, 'current_logfiles'), `stderr ${path}\n`);
    const seen = follow({ kind: 'collector', dataDirectory: folder });
    await soon(() => expect(seen.output).toBeGreaterThan(1));
    writeFileSync(path, `${inIndia(900_000)} starting\n${inIndia(600_000)} selected new timeline\n${inIndia(0)} new\n`);
    await soon(() => expect(seen.texts.at(-1)).toMatch(/ new$/));
    expect(seen.texts).toHaveLength(1);
  }, 60_000);

  it('says why it cannot be read', async (context) => {
    skipUnlessLinux(context);
    const seen = follow({ kind: 'file', path: join(folder, 'none.log') });
    await soon(() => expect(seen.breaks).toContain(`cannot read ${folder}/none.log: no such file`));
  }, 60_000);

  it('has the right times in any zone', async () => {
    const times = [fc.integer({ min: -48, max: 56 }), fc.integer({ min: 0, max: 400_000 }), fc.constantFrom('.', ',')];
    const wallMs = Date.parse('2026-03-01T23:59:58.123Z');
    const property = (quarters: number, lateMs: number, comma: string) => {
      const local = new Date(wallMs + quarters * 900_000).toISOString().replace('T', ' ').replace('.', comma);
      expect(lineTimes()(`${local.slice(0, -1)} IST [1] LOG:  x`, wallMs + lateMs)).toBe(wallMs);
    };
    await fc.assert(fc.property(...(times as [never, never, never]), property), { seed: 1 });
  });

  it('dates a line by its reading, as far as it has no stamp', () => {
    const secondMs = Date.parse('2026-03-01T12:00:00Z');
    const timeOf = lineTimes();
    expect(timeOf('LOG:  x', 7)).toBe(7);
    expect(timeOf('2026-03-01 13:00:00 CET LOG:  x', secondMs + 400)).toBe(secondMs + 400);
    expect(timeOf('2026-03-01 13:00:00 CET LOG:  x', secondMs + 9000)).toBe(secondMs + 999);
  });
});

describe('the journal', () => {
  const entry = (cursor: string, ms: number, MESSAGE: unknown) =>
    `${JSON.stringify({ __CURSOR: cursor, __REALTIME_TIMESTAMP: String(ms * 1000), MESSAGE })}\n`;

  it('is read wherever its output is cut, and goes on after the last whole entry', () => {
    const output = `\n${entry('a', 5000, 'old')}${entry('b', 5600, 'x\ny')}${entry('c', 5700, [122])}{"__CURSOR":"d`;
    for (let cut = 0; cut < output.length; cut++) {
      const reader = journalReader('patroni@17-a.service', 5500);
      expect(reader.begin()).toContain('--since=@5');
      const lines = [...reader.read(output.slice(0, cut)), ...reader.read(output.slice(cut))];
      expect(lines.map(({ wallMs, text }) => `${wallMs} ${text}`)).toEqual(['5600 x', '5600 y', '5700 z']);
      expect(reader.begin()).toContain('--after-cursor=c');
    }
  });

  it('leaves no process on the host once its input closes', async (context) => {
    skipUnlessLinux(context);
    writeFileSync(join(folder, 'journalctl'), '#!/bin/sh\nexec sleep 100\n', { mode: 0o755 });
    const seen = follow({ kind: 'journal', unit: 'patroni.service' });
    await soon(() => expect(seen.output).toBeGreaterThan(0));
    over.abort();
    await soon(() => expect(seen.ended).toBe(1));
  }, 60_000);
});

it('finds logs among the open files of Patroni and its postmaster', () => {
  const link = (mode: string, fd: number, path: string) =>
    `${mode} 1 postgres postgres 64 Mar  1 12:00 ${fd} -> ${path}`;
  const listed = [
    'process 10',
    link('l-wx------', 1, '/dev/null'),
    link('l-wx------', 2, '/var/log/patroni/out'),
    link('l-wx------', 3, '/var/log/my patroni/patroni.log'),
    link('lr-x------', 4, '/etc/read.log'),
    link('lrwx------', 5, 'socket:[1]'),
    'process 101',
    'collector',
    link('l-wx------', 1, '/var/log/patroni/out'),
  ];
  const programs = [
    { pid: 10, unit: 'patroni.service', directory: '/' },
    { pid: 101, directory: '/data' },
  ];
  expect(sourcesOf(programs, listed.join('\n'))).toEqual([
    { kind: 'journal', unit: 'patroni.service' },
    { kind: 'file', path: '/var/log/patroni/out' },
    { kind: 'file', path: '/var/log/my patroni/patroni.log' },
    { kind: 'collector', dataDirectory: '/data' },
  ]);
});

it('takes each line of a script once, also out of order, and none from before its start', () => {
  const reader = readerOf({ kind: 'script', title: '', script: '' }, { sinceWallMs: 1500, hostNow: () => 0 });
  const line = (seconds: string, text: string): string => `1970-01-01T00:00:0${seconds}Z ${text}\r\n`;
  const first = line('1.200000001', 'old') + line('3.000000001', 'out');
  const lines = ['\n', first.slice(0, -3), first.slice(-3), line('2.5', 'err'), first].flatMap((one) =>
    reader.read(one),
  );
  expect(lines).toEqual([
    { wallMs: 3000, text: 'out' },
    { wallMs: 2500, text: 'err' },
  ]);
});
