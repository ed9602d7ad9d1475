import { restEndpoint } from '../../cluster/components/patroni/rest.js';
import { clockFrom, followWallClock, newClockOrigin } from '../../core/clock.js';
import { ExitCode, messageOf, UsageError, type ChaosError } from '../../core/errors.js';
import type { HttpEndpoint } from '../../core/http.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { shownPath } from '../../core/shown-path.js';
import { sleep } from '../../core/wait.js';
import { toTheSecond } from '../../commands/hatest/describe-answer.js';
import type { HatestSettings } from '../../commands/hatest/hatest-settings.js';
import type { Line } from '../../commands/hatest/progress.js';
import { RoutesProgress } from '../../commands/hatest/routes-progress.js';
import { endpointOf, type StackNode } from '../../cluster/components/cluster.js';
import { checkAccess } from '../../audit/watch/check-access.js';
import type { Reported } from '../../audit/watch/failover-report.js';
import { dcsNodesOf } from '../../audit/watch/dcs-nodes.js';
import { findCluster, type FoundCluster } from '../../audit/watch/find-cluster.js';
import { RefusedLogins } from '../../audit/watch/refused-logins.js';
import { formatWarning } from '../../deployment/describe.js';
import type { Warning } from '../../audit/watch/warnings.js';
import { Watch, type WatchOptions } from '../../audit/watch/watch.js';
import { foldExitCodes, exitCodeOfVerdict } from '../exit-code.js';
import { withPasswords } from './password.js';
import { intervalOf } from './hatest-options.js';
import { openHatestScreen } from './hatest-screen.js';
import type { CommandResult } from '../scenarios/list.js';
import { addressesOf, loginAt, namedRoutes, routeToMembers, type WatchCommandOptions } from './watch-options.js';
import { withoutPassword } from '../../core/libpq/conninfo.js';

/** For the first answers of all routes and members. */
const FIRST_LOOK_MS = 3000;

/**
 * Watches a cluster until it is stopped, and writes a report for each failover. The exit code is that of the worst
 * report; 0 without any. A report that could not be written counts as an error of the environment.
 * @throws ChaosError for bad usage, and where nothing answers or lets us in at the beginning. Later outages are waited
 * for.
 */
export async function watchCommand(options: WatchCommandOptions): Promise<CommandResult> {
  // First of all: until then a SIGHUP would end the process.
  const ends = new Ends();
  try {
    return await findAndWatch(options, ends);
  } finally {
    ends.close();
  }
}

async function findAndWatch(options: WatchCommandOptions, ends: Ends): Promise<CommandResult> {
  const addresses = addressesOf(options).map((url) => restEndpoint(url, options));
  const dcs = options.dcs === undefined ? [] : dcsNodesOf(options.dcs, options);
  const intervalMs = intervalOf(options);
  // For hatest it means a line for each attempt.
  if (intervalMs === 0) {
    throw new UsageError('expected a pause between two forecasts in --interval, got 0', { code: 'INTERVAL' });
  }
  const named = namedRoutes(options);
  const find = (known: readonly HttpEndpoint[]) => findCluster([...addresses, ...known]);
  const cluster = await find([]);
  const given = named.length > 0 ? named : [routeToMembers(options, cluster.members)];
  const routes = await withPasswords(given, options.password);
  const logins = await withPasswords(
    cluster.members.map((member) => loginAt(options, member, named[0])),
    options.password,
  );
  const notes = await Promise.all([...logins, ...routes].map(checkAccess));
  const known = {
    cluster,
    find,
    dcs,
    routes,
    isToMembers: named.length === 0,
    settingsOf: loginOf(logins),
    running: options.running,
    out: options.out,
    command: commandLine(),
  };
  return watchUntilStopped(known, { intervalMs, ends, notes: openingNotes(cluster, notes) });
}

/** No GET tells it: /patroni has only a watchdog that fails. */
const UNSEEN_WATCHDOG = 'cannot see whether a watchdog is on: check watchdog.mode in patroni.yml';

/** What is said once, at the beginning. */
export function openingNotes({ notes }: Pick<FoundCluster, 'notes'>, access: readonly (string | null)[]): string[] {
  return [...notes, ...new Set(access.filter((note) => note !== null)), UNSEEN_WATCHDOG];
}

/** The login at a member, wherever it is now; at one that joined later, with the password of the first. */
function loginOf(logins: readonly HatestSettings[]): (node: StackNode) => HatestSettings {
  return (node) => {
    const login = logins.find(({ route }) => route === node.name) ?? logins[0];
    if (!login) throw new Error('a cluster without members');
    return { ...login, route: node.name, hosts: [{ ...login.hosts[0], ...endpointOf(node, 'postgres') }] };
  };
}

/** Without passwords, and without the query of an HTTP URL. The query of a connection string has libpq's options. */
function commandLine(): string {
  const words = process.argv.slice(2).map(withoutPassword);
  return `patroni-chaos ${words.map((word) => word.replace(/(?<=https?:\/\/[^?]*\?).+/, HIDDEN)).join(' ')}`;
}

type Known = Omit<WatchOptions, 'clock' | 'attempt' | 'fatal' | 'reported' | 'notReported' | 'note'>;

interface Session {
  intervalMs: number;
  ends: Ends;
  /** What to say at the beginning. */
  notes: readonly string[];
}

async function watchUntilStopped(known: Known, { intervalMs, ends, notes }: Session): Promise<CommandResult> {
  const { cluster, routes } = known;
  const origin = newClockOrigin();
  const clock = clockFrom(origin);
  const toWall = (ms: number) => clock.toWall(ms);
  const progress = new RoutesProgress(
    routes.map(({ route, readOnly }) => ({ name: route, readOnly })),
    { each: false, toWall },
  );
  const screen = openHatestScreen(process.stdout, { names: [], status: () => progress.status(clock.now()) });
  const print = (mood: Line['mood'], text: string) =>
    screen.line({ mood, text: `${toTheSecond(toWall(clock.now()))}  ${text}` });
  const reports: Reported[] = [];
  let unreported = 0;
  ends.begin();
  const logins = new RefusedLogins();
  const watch = new Watch({
    ...known,
    clock,
    attempt: (index, attempt, gap) => {
      for (const line of progress.attempt(index, attempt, gap)) screen.line(line);
      const error = logins.see(index, attempt);
      if (error) ends.fail(error);
    },
    fatal: (error) => ends.fail(error),
    reported: (report) => {
      reports.push(report);
      print('note', `${report.headline} ${shownPath(report.path)}/report.html`);
    },
    notReported: (error) => {
      unreported += 1;
      print('bad', `no report of this failover: ${messageOf(error)}`);
    },
    note: (text) => print('note', text),
  });
  try {
    print('note', `${opening(known)} Ctrl-C stops.`);
    for (const note of notes) print('note', note);
    await watch.start();
    await ends.wait(FIRST_LOOK_MS);
    const forecast = new ForecastLines(watch, print);
    while (!ends.isOver) {
      followWallClock(origin);
      const dueInMs = await forecast.next();
      progress.forget();
      await ends.wait(Math.min(intervalMs, dueInMs));
    }
    print('note', 'stopping: waiting for the queries in flight');
    await watch.stop();
  } finally {
    screen.close();
  }
  if (ends.failure) throw ends.failure;
  return resultOf(cluster.scope, reports, unreported);
}

function opening({ cluster: { scope, members }, routes, dcs }: Known): string {
  const names = members.map(({ name }) => name).join(', ');
  const [first] = routes;
  const load = first?.readOnly
    ? `${first.rate} reads/s, no writes`
    : `${first?.rate ?? 0} writes/s into ${first?.table.schema ?? ''}.${first?.table.name ?? ''}`;
  const key = dcs.length > 0 ? dcs[0]?.role : 'Patroni';
  return `Watching ${scope} (${names}): ${load}; the leader key by ${key ?? ''}.`;
}

/** Prints what a failover would be like now, and each warning when it appears and when it is gone. */
export class ForecastLines {
  private warnings: readonly Warning[] = [];
  private notes: readonly string[] = [];

  constructor(
    private readonly watch: Pick<Watch, 'look'>,
    private readonly print: (mood: Line['mood'], text: string) => void,
  ) {}

  /** Returns the time after which the next look is due at the latest. */
  async next(): Promise<number> {
    try {
      const { text, warnings, notes = [], dueInMs = Infinity } = await this.watch.look();
      this.print('plain', text);
      for (const warning of without(warnings, this.warnings)) this.print('bad', `warning: ${formatWarning(warning)}`);
      for (const warning of without(this.warnings, warnings)) this.print('good', `no longer: ${warning.text}`);
      for (const note of notes) if (!this.notes.includes(note)) this.print('note', note);
      this.warnings = warnings;
      this.notes = notes;
      return dueInMs;
    } catch (error) {
      this.print('bad', messageOf(error));
      return Infinity;
    }
  }
}

/** The warnings about what `others` do not warn of. */
function without(warnings: readonly Warning[], others: readonly Warning[]): Warning[] {
  return warnings.filter(({ about, of }) => others.every((other) => other.about !== about || other.of !== of));
}

/** What ends the session, and what only cuts a wait short: SIGHUP asks for the next forecast now. */
class Ends {
  failure: ChaosError | undefined;
  private readonly stop = new AbortController();
  private wake = new AbortController();
  private hasBegun = false;

  constructor() {
    process.on('SIGINT', this.end).on('SIGTERM', this.end).on('SIGHUP', this.hurry);
    process.stdout.on('error', this.outputFailed);
  }

  /** From now on there is something to take down before the process ends. */
  begin(): void {
    this.hasBegun = true;
    this.wake = new AbortController();
  }

  close(): void {
    process.off('SIGINT', this.end).off('SIGTERM', this.end).off('SIGHUP', this.hurry);
    process.stdout.off('error', this.outputFailed);
  }

  private readonly end = (): void => {
    if (!this.hasBegun) process.exit(ExitCode.pass);
    if (this.isOver) process.exit(ExitCode.interrupted);
    this.stop.abort();
  };

  private readonly hurry = (): void => this.wake.abort();

  // A terminal that was closed is no reason to end; a reader that has gone away is.
  private readonly outputFailed = ({ code }: NodeJS.ErrnoException): void => {
    if (code === 'EPIPE') this.stop.abort();
  };

  get isOver(): boolean {
    return this.stop.signal.aborted;
  }

  fail(error: ChaosError): void {
    this.failure = error;
    this.stop.abort();
  }

  async wait(ms: number): Promise<void> {
    await sleep(ms, AbortSignal.any([this.stop.signal, this.wake.signal])).catch(() => undefined);
    if (this.wake.signal.aborted) this.wake = new AbortController();
  }
}

/** The result of a session. `unreported` is the number of failovers whose report could not be written. */
export function resultOf(scope: string, reports: readonly Reported[], unreported: number): CommandResult {
  const codes = reports.map(exitCodeOfVerdict);
  if (unreported > 0) codes.push(ExitCode.environment);
  const lines = reports.map(({ path, headline }) => `  ${shownPath(path)}/report.html  ${headline}`);
  const total = reports.length + unreported;
  const without = unreported > 0 ? `, ${unreported} without a report` : '';
  const count = `${total} ${total === 1 ? 'failover' : 'failovers'} of ${scope}${without}`;
  return { exitCode: foldExitCodes([ExitCode.pass, ...codes]), stdout: `\n${[count, ...lines].join('\n')}\n` };
}
