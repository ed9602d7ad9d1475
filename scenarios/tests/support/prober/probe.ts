import { createReadStream, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { findAddresses, type Route } from './addresses.js';
import { PatientSession } from './patient.js';
import { Writer } from './writer.js';

/** What the prober saw beside one run. It is also stored in the run's directory, as prober.json. */
export interface Probed {
  directory: string;
  route: string;
  /** On the clock of the run. `isOpen`: writes were still down when the run ended its load. */
  outages: { fromMs: number; lengthMs: number; isOpen: boolean }[];
  /** The longest that a session without a timeout has waited, at any address of the route. */
  hungMs: number;
}

/** The few fields of a history that the prober reads. None of them is a measurement. */
interface Event {
  kind: string;
  phase?: string;
  startedAt?: string;
  nodes?: { ip: string }[];
  route?: Route;
}

const POLL_MS = 200;
const PHASES_AFTER_LOAD = ['drain', 'tear-down'];

/**
 * Measures the write outages of every run that a `patroni-chaos run` process stores in `out`, until the process ends.
 * The prober is a second witness, so no file of this folder may import anything from src/.
 */
export async function probeRuns(command: Promise<unknown> & { pid?: number }, out: string): Promise<Probed[]> {
  const ended = new AbortController();
  const end = (): void => ended.abort();
  command.then(end, end);
  const known = new Set(listRuns(out));
  const probes: Promise<Probed | null>[] = [];
  while (!ended.signal.aborted) {
    for (const directory of listRuns(out).filter((one) => !known.has(one))) {
      known.add(directory);
      const probe = probeRun(directory, command.pid ?? 0, ended.signal);
      // Its error is thrown below, after the command has removed its cluster.
      probe.catch(() => undefined);
      probes.push(probe);
    }
    await sleep(POLL_MS);
  }
  return (await Promise.all(probes)).filter((probed) => probed !== null);
}

function listRuns(out: string): string[] {
  const listFolders = (parent: string): string[] =>
    readdirSync(parent, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(parent, name));
  const folders = existsSync(out) ? listFolders(out).flatMap(listFolders) : [];
  return folders.filter((folder) => existsSync(join(folder, 'history.ndjson')));
}

/** Returns null for a run that never had a load, or that belongs to another process. */
async function probeRun(directory: string, pid: number, ended: AbortSignal): Promise<Probed | null> {
  let start: Event | undefined;
  let route: Route | undefined;
  let writer: Writer | undefined;
  let sessions: PatientSession[] = [];
  for await (const event of followHistory(join(directory, 'history.ndjson'), ended)) {
    if (event.kind === 'run-start') start = event;
    if (event.kind === 'phase' && PHASES_AFTER_LOAD.includes(event.phase ?? '')) break;
    if (event.kind !== 'config' || !event.route || route) continue;
    route = event.route;
    const addresses = await findAddresses(route, pid, start?.nodes?.[0]?.ip ?? '');
    if (addresses.length === 0) return null;
    writer = new Writer(addresses);
    sessions = addresses.map((address) => new PatientSession(address));
  }
  if (!writer || !route) return null;
  const originMs = Date.parse(start?.startedAt ?? '');
  const outages = writer
    .stop()
    .map(({ fromMs, toMs, isOpen }) => ({ fromMs: fromMs - originMs, lengthMs: toMs - fromMs, isOpen }));
  const hungMs = Math.max(...sessions.map((session) => session.stop()));
  writeFileSync(join(directory, 'prober.json'), JSON.stringify({ route: route.name, outages, hungMs }));
  return { directory, route: route.name, outages, hungMs };
}

async function* followHistory(file: string, ended: AbortSignal): AsyncGenerator<Event> {
  let start = 0;
  while (!ended.aborted) {
    const added = await buffer(createReadStream(file, { start }));
    const wholeLines = added.subarray(0, added.lastIndexOf('\n') + 1);
    start += wholeLines.length;
    for (const line of wholeLines.toString().split('\n').slice(0, -1)) yield JSON.parse(line) as Event;
    await sleep(POLL_MS);
  }
}
