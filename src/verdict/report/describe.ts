import type { Pressure } from '../../core/pressure.js';
import { firstLine } from '../../core/errors.js';
import type { HistoryEvent, MachinePressure } from '../../history/events.js';
import { withoutTimestamp } from './shape/event-filter.js';
import { duration } from './format.js';
import type { DataEvent } from '../../history/data.js';
import { formatBytes } from '../../core/units.js';
import { describeStep } from '../../history/step-stage.js';
import { describeClientEvent } from './clients.js';
import { describePlacement } from './placement.js';
import { describeAmcheck } from '../measure/rejoin/amcheck.js';
import { describeFault } from '../measure/describe-fault.js';
import { describeArchiver } from '../measure/writes/archive.js';

/** Describes an event without its time: for evidence, the merged log and plain progress lines. */
export function describeEvent(event: HistoryEvent): string {
  switch (event.kind) {
    case 'run-start':
      return `${event.scenario}, seed ${event.seed}`;
    case 'phase':
      return `phase ${event.phase}`;
    case 'config':
      return (
        `effective configuration: ttl ${duration(event.patroni.ttlMs)}, loop_wait ` + duration(event.patroni.loopWaitMs)
      );
    case 'write':
      return `write (${event.writer}, ${event.seq})${by(event)} ${answer(event, 'acknowledged')}`;
    case 'client-start':
    case 'client-write':
    case 'client-connect':
    case 'client-read':
    case 'statement-error':
    case 'client-end':
      return describeClientEvent(event);
    case 'untimed-connect':
      return `a connection without a timeout: ${event.outcome} after ${duration(event.t - event.startMs)}`;
    case 'session-lost':
      return `a session of writer ${event.writer} was closed by the other side`;
    case 'read':
      return `read ${answer(event, 'answered')}`;
    case 'probe':
      return `probe of ${event.target} ${answer(event, 'answered')}${roleOf(event.inRecovery)}`;
    case 'direct-write':
      return `direct write to ${event.target} ${answer(event, 'acknowledged')}`;
    case 'leader-key':
      return event.op === 'put' ? `leader key taken by ${event.holder ?? '?'}` : 'leader key gone';
    case 'site':
      return `${event.site} is a ${event.role} cluster, led by ${event.holder ?? 'no node'}`;
    case 'dcs-key':
      return `${event.op} ${event.key}${event.value === undefined ? '' : ` ${event.value}`}`;
    case 'member':
      return event.reachable
        ? joinWords(event.node, event.role, event.state, timeline(event.timeline))
        : `${event.node} unreachable over REST`;
    case 'proxy-server':
      return `${event.proxy} ${event.port}: ${event.server} ` + `${event.up ? 'UP' : 'DOWN'}${because(event.detail)}`;
    case 'vip':
      return event.held ? `${event.node} has ${event.address}` : `${event.address} left ${event.node}`;
    case 'container':
      return joinWords(
        event.node,
        event.action,
        event.exitCode === undefined ? undefined : `exit code ${event.exitCode}`,
      );
    case 'log':
      return withoutTimestamp(event.line);
    case 'log-error':
    case 'log-message':
    case 'decision':
      return event.message;
    case 'log-overflow':
      return `the log of ${event.node} has more different messages than the history keeps`;
    case 'no-decisions':
      return `Patroni on ${event.node} logged no INFO line`;
    case 'listed-standbys':
      return `synchronous standbys: ${event.standbys.join(', ') || 'none'}`;
    case 'fault': {
      const stage = event.isStillDown ? 'over, but not healed' : event.stage;
      if (event.beside !== undefined) return `${describeFault(event)} ${event.node}, with ${event.beside}, ${stage}`;
      const said = event.lapse === undefined ? event.proof : `it had ended already, ${event.lapse}`;
      return (
        `${describeFault(event)} ${event.target === event.node ? event.node : `${event.target} (${event.node})`} ` +
        `${stage}${said === undefined ? '' : `: ${said}`}`
      );
    }
    case 'step': {
      const missed = event.missed === undefined ? '' : `; expected ${event.missed}`;
      return `${describeStep(event)} ${event.stage}${event.outcome === undefined ? '' : `: ${event.outcome}`}${missed}`;
    }
    case 'consumer':
      return event.connected ? `${event.node} follows the leader` : `${event.node} is not connected to the leader`;
    case 'consumer-read':
      return event.ok
        ? `${event.node} holds ${event.rows ?? 0} rows at the end`
        : `${event.node} could not be read${because(event.message ?? '')}`;
    case 'archiver-read':
      return describeArchiver(event);
    case 'archive-restore':
      return event.outcome === 'restored'
        ? `archive restored up to timeline ${event.timeline} in ${duration(event.t - event.startMs)}`
        : `archive not restored${because(event.message ?? '')}`;
    case 'gap':
      return (
        `${event.observer} was blind${event.node === undefined ? '' : ` to ${event.node}`} for ` +
        `${duration(event.t - event.fromMs)}: ${event.reason}`
      );
    case 'loop-delay':
      return `${event.thread} thread late by up to ${duration(event.maxMs)}`;
    case 'machine':
      return describePressure(event);
    case 'skipped':
      return `${event.count} attempts not made: no session was free`;
    case 'connections':
      return (
        `${event.held} connections held, ${event.begun} begun, ${event.newPerSecond} new ones at one node in a ` +
        'second'
      );
    case 'final-read':
      return event.ok
        ? joinWords(event.node, `${event.rows ?? '?'} rows`, timeline(event.timeline))
        : `${event.node} could not be read: ${event.message ?? 'no reason given'}`;
    case 'leftovers':
      return event.items.length === 0 ? 'nothing left behind' : `left behind: ${event.items.join(', ')}`;
    case 'placement':
      return describePlacement(event.placement);
    case 'state-compared':
      return event.differences.map(({ text }) => text).join(' ') || "the cluster's state is as before";
    case 'bootstrap':
      return (
        `made by one initdb or more: ${[...new Set(Object.values(event.systems))].join(', ')}, slots ` +
        event.slots.map(({ name }) => name).join(', ')
      );
    case 'amcheck':
    case 'data-progress':
    case 'database':
    case 'background':
    case 'recovery-log':
      return describeDataEvent(event);
    case 'fault-armed':
      return `${event.fault} is armed on ${event.node}`;
    case 'ha-cycle':
      return `${event.node} has renewed the leader key`;
    case 'waited':
      if (event.what === 'hold')
        return `held the fault for ${duration(event.t - event.fromMs)} more, since ${event.saw}`;
      return (
        `${event.reached ? 'reached' : 'gave up waiting for'} ${event.what} after ` +
        `${duration(event.t - event.fromMs)}${event.reached ? '' : `, last saw: ${event.saw}`}`
      );
    case 'waiting': {
      const deadline = event.timeoutMs === undefined ? '' : ` of at most ${duration(event.timeoutMs)}`;
      const saw = event.saw === undefined ? '' : `; last saw: ${event.saw}`;
      return `waiting for ${event.what} (${duration(event.t - event.fromMs)}${deadline})${saw}`;
    }
    case 'test-failed':
      return `the test failed: ${firstLine(event.errors[0]?.message ?? '')}`;
    case 'aborted':
      return `${firstLine(event.message)} (${event.code})`;
  }
}

/** "machine: tasks waited for a core 96 %, tasks waited for a disk 3 %, idle 0 % of 1.00 s". */
function describePressure(event: MachinePressure): string {
  const own = describeShares(event);
  const engine =
    event.engine === undefined ? [] : [`engine: ${event.engine ? describeShares(event.engine) : 'load unknown'}`];
  return [...(own === '' ? [] : [`machine: ${own}`]), ...engine].join('; ');
}

function describeShares(event: Pressure): string {
  const shares: [string, number | undefined][] = [
    ['tasks waited for a core', event.cpuStalledShare],
    ['tasks waited for a disk', event.ioStalledShare],
    ['idle', event.idleShare],
    ['taken by the host', event.stealShare],
    ['held back by the quota', event.throttledShare],
  ];
  const known = shares.flatMap(([what, share]) => (share === undefined ? [] : `${what} ${(share * 100).toFixed(0)} %`));
  return known.length === 0 ? '' : `${known.join(', ')} of ${duration(event.periodMs)}`;
}

/** HAProxy's reason, without what the line says already and without sessions and counters. */
function because(detail: string): string {
  const reason = detail
    .replace(/^(UP|DOWN)\b\s*/, '')
    .replace(/^reason: /, '')
    .replace(/, check duration: .*$/, '');
  return reason === '' ? '' : ` (${reason})`;
}

const timeline = (value: number | undefined) => (value === undefined ? undefined : `timeline ${value}`);
function roleOf(inRecovery: boolean | undefined): string {
  if (inRecovery === undefined) return '';
  return inRecovery ? ', in recovery' : ', primary';
}

const joinWords = (...parts: (string | undefined)[]) =>
  parts.filter((part) => part !== undefined && part !== '').join(' ');

interface Answered {
  outcome: string;
  node?: string;
  timeline?: number;
  code?: string;
  message?: string;
}

function answer(event: Answered, ok: string): string {
  if (event.outcome !== 'ok') return joinWords(event.outcome, event.code, event.message);
  return joinWords(
    ok,
    event.node && `by ${event.node}`,
    event.timeline === undefined ? undefined : `on timeline ${event.timeline}`,
  );
}

/** " through libpq" for a write on a route beside that of the load. */
function by({ route }: { route?: string }): string {
  return route === undefined ? '' : ` through ${route}`;
}

function describeDataEvent(event: DataEvent): string {
  switch (event.kind) {
    case 'amcheck':
      return `amcheck: ${describeAmcheck(event)}`;
    case 'data-progress':
      return event.text;
    case 'database':
      return `${event.node} holds ${formatBytes(event.bytes)}, its last checkpoint began at ${event.redoLsn}`;
    case 'background':
      return `pgbench on ${event.node}${event.ended === undefined ? `: ${event.perSecond}/s` : ` ended: ${event.ended}`}`;
    case 'recovery-log':
      return withoutTimestamp(event.line);
  }
}
