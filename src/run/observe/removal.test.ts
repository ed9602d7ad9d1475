import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { Recorder } from '../../history/recorder.js';
import { watchRemovals } from './removal.js';

it.each([
  ['faults', 'destroy', [[expect.objectContaining({ code: 'CONTAINER_REMOVED', exitCode: 3 })]]],
  ['faults', 'die', []],
  ['tear-down', 'destroy', []],
] as const)('in the phase %s, only a removal from outside ends the run (%s)', async (phase, action, calls) => {
  const crash = vi.fn();
  const recorder = new Recorder(join(mkdtempSync(join(tmpdir(), 'removal-')), 'history.ndjson'), crash);
  watchRemovals({ recorder, crash });
  recorder.record({ kind: 'phase', t: 1, unc: 0, src: 'runner', phase });
  recorder.record({ kind: 'container', t: 2, unc: 0, src: 'engine-events', node: 'haproxy', action });
  await recorder.close();
  expect(crash.mock.calls).toEqual(calls);
});
