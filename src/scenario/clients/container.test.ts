import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { Cleanup } from '../../core/cleanup.js';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import { ClientContainer } from './container.js';

it.each([
  ['exited', ['ended with exit code 137']],
  ['removing', ['removed']],
])('a killed client whose container is %s reports %j', async (Status, expected) => {
  const output = new PassThrough().resume();
  const container = {
    attach: () => Promise.resolve(output),
    start: () => Promise.resolve(),
    kill: () => Promise.resolve(),
    wait: () => Promise.resolve({ StatusCode: 137 }),
    inspect: () => Promise.resolve({ State: { Status } }),
  };
  const docker = { createContainer: () => Promise.resolve(container), modem: { demuxStream: vi.fn() } };
  const [origin, reports] = [newClockOrigin(), [] as string[]];
  const client = new ClientContainer(
    { origin, clock: clockFrom(origin), cleanup: new Cleanup() },
    { onRequest: vi.fn(), onProblem: (problem) => reports.push(problem), onRemoved: () => reports.push('removed') },
  );
  await client.start(docker as never, { image: 'shop', runId: 'run', network: 'none', environment: {} });
  output.end();
  await vi.waitFor(() => expect(reports).toEqual(expected));
});
