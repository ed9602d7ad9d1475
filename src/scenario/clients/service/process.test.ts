import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { isAlive } from '../../../core/process-identity.js';
import { ServiceLog } from './log.js';
import { startProcess } from './process.js';

async function runToEnd(command: string | string[]): Promise<{ how: string } & ReturnType<ServiceLog['quote']>> {
  const log = new ServiceLog({ now: () => 0 });
  const how = await startProcess({ command, cwd: undefined, environment: {} }, () => log.createWriter()).ended;
  return { how, ...log.quote() };
}

it('quotes the error of a command that ends, without its stack', async () => {
  expect(await runToEnd(String.raw`printf 'Error: 1\n  at a\nError: 2\n  at a\nsee the error above'; exit 7`)).toEqual({
    how: 'ended with exit code 7',
    lastLines: ['Error: 2', 'see the error above'],
    loggedError: 'Error: 2',
  });
  expect((await runToEnd(['/no/such/program'])).how).toMatch(/^did not start: .*ENOENT/);
});

it.each([
  [
    'Node',
    'AssertionError [ERR_ASSERTION]: nudge called after worker terminated',
    '    at nudge (worker.js)\n}\nNode.js v20',
  ],
  ['Python', 'shop.Unavailable: no session', ''],
  ['Go', 'panic: no session', 'goroutine 1 [running]:\nmain.handleError()\nexit status 2'],
  ['a shell script', 'giving up', ''],
])('quotes the line with which %s ended, and no earlier error', (_what, fatal, rest) => {
  let nowMs = 0;
  const log = new ServiceLog({ now: () => nowMs });
  const output = log.createWriter();
  output.write('ERROR: Error with notify listener (trying again)\n');
  nowMs = 3000;
  output.write(`${fatal}\n${rest}\n`);
  expect(log.findFatalLine()).toBe(fatal);
  nowMs = 9000;
  expect(log.findFatalLine()).toBeUndefined();
});

it("keeps the user's variables from leading to another server", async () => {
  vi.stubEnv('PGHOSTADDR', '127.0.0.2').stubEnv('SHOP', 'kept');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await runToEnd('echo $SHOP$PGHOSTADDR')).lastLines).toEqual(['kept']);
});

it('ends the children of a command', async () => {
  const output = new PassThrough();
  const { stop } = startProcess({ command: 'sleep 99 & echo $!; wait', cwd: undefined, environment: {} }, () => output);
  const child = { pid: Number(await once(output, 'data')), startTicks: 0 };
  expect(isAlive(child)).toBe(true);
  await stop();
  await expect.poll(() => isAlive(child)).toBe(false);
});
