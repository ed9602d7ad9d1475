import { parentPort, workerData } from 'node:worker_threads';
import { clockFrom } from '../../core/clock.js';
import { raiseOwnPriority } from '../../core/priority.js';
import { PollRate } from '../../history/poll-rate.js';
import { LoopLateness, reportDelay } from '../../history/loop-delay.js';
import type { NewEvent } from '../../history/events.js';
import { ConnectionLimit } from './connection-limit.js';
import { readLoad, writeLoad, type Load } from './load.js';
import { nameNodes } from './node-identity.js';
import { OwnWal } from './own-wal.js';
import type { ProbeContext } from './patient.js';
import { NodeProbe } from './probe.js';
import type { FromWorkload, Rates, ToWorkload, WorkloadConfig } from './protocol.js';
import { routeLoads } from './route-loads.js';
import { ProxyReachability } from './proxy-reachability.js';
import { Ticker } from './ticker.js';
import type { UntimedConnections } from './untimed.js';
import { cacheScramKeys } from './scram-cache.js';

cacheScramKeys();

/** Events go to the main thread in batches. A message for each would cost more than the write that it reports. */
const SEND_EVERY_MS = 100;
const CONNECTIONS_EVERY_MS = 1000;

/** The workload thread: writers, readers and direct probes. Work of the main thread does not delay it. */
function main(port: NonNullable<typeof parentPort>): void {
  const config = workerData as WorkloadConfig;
  // On Linux a priority is that of one thread, so the process of a library's caller keeps its own.
  if (process.platform === 'linux') raiseOwnPriority();
  nameNodes(config.nodeNames);
  const clock = clockFrom(config.clock);
  let batch: NewEvent[] = [];
  const pollRate = config.slowsWhenIdle ? new PollRate(clock) : undefined;
  const reachability = new ProxyReachability();
  const ownWal = new OwnWal();
  const untimed: UntimedConnections[] = [];
  const record = (event: NewEvent) => {
    batch.push(event);
    if (event.kind === 'direct-write' && event.outcome === 'ok') reachability.takesWrites(event.target, event.t);
    ownWal.follow(event);
    pollRate?.follow(event);
  };
  const send = (message: FromWorkload) => port.postMessage(message);
  const flush = () => {
    if (batch.length > 0) send({ events: batch, unanswered: untimed.flatMap((one) => one.listWaiting()) });
    batch = [];
  };
  const lateness = new LoopLateness();
  const ticker = new Ticker(clock, lateness);
  const endLoopDelay = reportDelay('workload', clock, record, () => lateness.take());
  const context = {
    clock,
    record,
    limit: new ConnectionLimit(clock, () => reachability.newLeaderMs),
    reachability,
    sparesProxy: config.sparesProxy,
    ticker,
    pollRate,
    ownWal,
    untimed,
  };
  const writes = writeLoad(config, context);
  const loads: Load[] = [writes, ...routeLoads(config, context)];
  const reads = config.readers > 0 ? readLoad(config, context) : undefined;
  if (reads) loads.push(reads);
  const setRates = ({ writesPerSecond, readsPerSecond }: Rates) => {
    writes.setRate(writesPerSecond);
    reads?.setRate(readsPerSecond);
  };
  const countConnections = () => {
    const counts = context.limit.takeCounts();
    record({ kind: 'connections', t: clock.now(), unc: 0, src: 'load', periodMs: CONNECTIONS_EVERY_MS, ...counts });
    if (pollRate?.isFast()) send({ spedUp: true });
  };
  const counter = setInterval(countConnections, CONNECTIONS_EVERY_MS);
  const endSender = ticker.add(
    (nowMs) => {
      flush();
      return nowMs + SEND_EVERY_MS;
    },
    { mayBeLate: true },
  );
  const probing = (name: string): ProbeContext => ({ ...context, nodeClock: config.nodeClocks?.[name] ?? null });
  const probes = Object.entries(config.direct).map(([name, target]) => new NodeProbe(name, target, probing(name)));

  const drain = async () => {
    await Promise.all([...loads.map((load) => load.drain()), ...probes.map((probe) => probe.stop())]);
    endLoopDelay();
    endSender();
    clearInterval(counter);
    countConnections();
    flush();
    send({ drained: true });
    port.close();
  };

  port.on('message', (message: ToWorkload) => {
    if (message.do === 'drain') void drain();
    else if (message.do === 'set-rates') setRates(message.rates);
    else if (message.do === 'speed-up') pollRate?.speedUp(message.forMs);
    else reachability.report(message.report.accepted, message.report.askedMs, message.report.atMs);
  });
  for (const load of loads) load.start();
  for (const probe of probes) probe.start();
}

if (parentPort) main(parentPort);
