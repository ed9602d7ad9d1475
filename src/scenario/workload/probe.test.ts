import { expect, it } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import { sleep } from '../../core/wait.js';
import { NodeProbe } from './probe.js';
import { fakeServer } from './testing/fake-server.js';
import { Ticker } from './ticker.js';

/** Notes how long it is asked to wait, and waits for a ms. */
class NotedTicker extends Ticker {
  readonly waits: number[] = [];
  override async passed(ms: number): Promise<void> {
    this.waits.push(ms);
    await sleep(1);
  }
}

/** Nothing listens there: it takes root to. */
const CLOSED_PORT = 1;

/** The pause after the first look at a node, in ms. */
async function firstPause(port: number): Promise<number> {
  const clock = clockFrom(newClockOrigin());
  const ticker = new NotedTicker(clock);
  const limits = { connectTimeoutMs: 1000, statementTimeoutMs: 1000 };
  const target = {
    host: '127.0.0.1',
    port,
    user: 'app',
    password: undefined,
    database: 'app',
    applicationName: 'test',
    ...limits,
  };
  const seen: string[] = [];
  const record = (event: { kind: string }) => void seen.push(event.kind);
  const probe = new NodeProbe('patroni1', target, { clock, record, ticker, nodeClock: null });
  probe.start();
  await expect.poll(() => seen.length).toBeGreaterThan(0);
  await probe.stop();
  // The patient writer pauses for 250 ms.
  return ticker.waits.find((ms) => ms !== 250) ?? 0;
}

it('asks a PostgreSQL that shuts down less often', async () => {
  const { port } = await fakeServer('shutting-down');
  expect(await firstPause(port)).toBeGreaterThan(400);
  expect(await firstPause(CLOSED_PORT)).toBeLessThan(200);
});
