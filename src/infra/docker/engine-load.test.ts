import { hostname, release } from 'node:os';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type Docker from 'dockerode';
import { expect, it, vi } from 'vitest';
import { EngineLoadMeter, sharesProc } from './engine-load.js';

/** What the helper prints on a machine with one core. */
function reading(uptime: number, { busy, idle, stalledUs }: { busy: number; idle: number; stalledUs: number }): string {
  return [
    `/proc/uptime:${uptime} 3.00`,
    `/proc/stat:cpu  ${busy} 0 0 ${idle} 0 0 0 0 0 0`,
    `/proc/stat:cpu0 ${busy} 0 0 ${idle} 0 0 0 0 0 0`,
    '/proc/stat:procs_running 4',
    `/proc/pressure/cpu:some avg10=0.00 avg60=0.00 avg300=0.00 total=${stalledUs}`,
    '\n',
  ].join('\n');
}

it('measures by the clock of the engine, knows nothing without a new reading, and removes its container', async () => {
  const log = new PassThrough();
  const container = {
    start: () => Promise.resolve(),
    logs: () => Promise.resolve(log),
    remove: vi.fn(() => Promise.resolve()),
    modem: { demuxStream: (from: PassThrough, to: PassThrough) => from.pipe(to) },
  };
  const meter = new EngineLoadMeter(
    { createContainer: () => Promise.resolve(container) } as unknown as Docker,
    'tools',
  );
  const print = (text: string) => (log.write(text), setImmediate());
  expect(meter.next()).toBeNull();
  await print(reading(10, { busy: 500, idle: 500, stalledUs: 0 }));
  const second = reading(12, { busy: 690, idle: 510, stalledUs: 1_800_000 });
  await print(second.slice(0, 50));
  expect(meter.next()).toBeNull();
  await print(second.slice(50));
  expect(meter.next()).toEqual({
    periodMs: 2000,
    idleShare: 0.05,
    stealShare: 0,
    cpuStalledShare: 0.9,
    runnablePerCore: 3,
  });
  expect(meter.next()).toBeNull();
  await meter.stop();
  expect(container.remove).toHaveBeenCalledOnce();
});

it('knows nothing where the engine refuses the container', async () => {
  const meter = new EngineLoadMeter(
    { createContainer: () => Promise.reject(new Error('denied')) } as unknown as Docker,
    'tools',
  );
  await setImmediate();
  expect(meter.next()).toBeNull();
  await meter.stop();
});

it.each([
  ['a remote engine', { isLocal: false }],
  ['a virtual machine', { kernel: '6.10.14-linuxkit' }],
  ['a tunnel to a machine with the same kernel', { name: `not-${hostname()}` }],
])('does not take our own load for that of %s', (_what, other) => {
  expect(sharesProc({ isLocal: true, kernel: release(), name: hostname(), ...other })).toBe(false);
});
