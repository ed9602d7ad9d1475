import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import type { Engine } from '../docker/engine.js';
import { buildFailure } from './build-failure.js';

const state = mkdtempSync(join(tmpdir(), 'build-failure-'));
const log = join(state, 'build-logs', 'chaos-disk-1.log');
beforeEach(() => void vi.stubEnv('PATRONI_CHAOS_STATE', state));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true });
});

const EXITED = new Error("The command '/bin/sh -c install xfsprogs' returned a non-zero code: 100");
const outputOf = (...lines: string[]) => [
  'Step 1/2 : RUN install curl',
  'error: harmless, and of an earlier step',
  'Step 2/2 : RUN install xfsprogs',
  ' ---> Running in 0123456789ab',
  ...lines,
  'Removing intermediate container 0123456789ab',
];
const UNRESOLVED = "W: Failed to fetch http://mirror/InRelease  Temporary failure resolving 'mirror'";

it.each([
  [['Err:1 http://mirror trixie InRelease', UNRESOLVED, 'E: Unable to locate package xfsprogs'], UNRESOLVED],
  [['Reading package lists...', 'E: Unable to locate package x'], 'E: Unable to locate package x'],
  [['dpkg: error processing x', 'E: Sub-process /usr/bin/dpkg returned an error code (1)'], 'dpkg: error processing x'],
  [['one', '/bin/sh: 1: install: not found'], '/bin/sh: 1: install: not found'],
  [[], 'a command ended with exit code 100'],
])('names the cause in %j on one line, and saves the whole log', (lines, cause) => {
  const output = outputOf(...lines);
  const { message } = buildFailure({} as Engine, 'chaos/disk:1', output, EXITED);
  expect(message).toBe(`building chaos/disk:1 failed: ${cause} (full log: ${log})`);
  expect(readFileSync(log, 'utf8')).toBe([...output, EXITED.message, ''].join('\n'));
});

it('gives the same cause only once, and a new one again', () => {
  const engine = {} as Engine;
  const fail = (cause: Error) => buildFailure(engine, 'chaos/disk:1', outputOf(UNRESOLVED), cause);
  expect(fail(EXITED).message).toContain(UNRESOLVED);
  expect(fail(EXITED)).toMatchObject({
    code: 'IMAGE_BUILD_FAILED',
    message: `building chaos/disk:1 failed as before (full log: ${log})`,
    hint: undefined,
  });
  expect(fail(new Error('pull access denied')).message).toContain('failed: pull access denied');
});
