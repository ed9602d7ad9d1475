import type { ClientOutcome } from '../judge/routes/clients.js';
import type { RunResult } from '../judge/run-result.js';
import { count, duration, formatOutage } from './format.js';
import type { ClientEvent } from '../../history/client.js';

/** What the tables of all reports show of the clients of a run. */
export const CLIENT_COLUMNS = ['client', 'outage', 'excess', 'errors', 'longest hang', 'in doubt', 'lost', 'doubled'];

/** What the columns mean, below the table. */
export const CLIENTS_NOTE =
  'All clients saw the same faults. “Excess”: the part of the outage in which the harness’s own load could write. ' +
  '“In doubt”: writes that ended without telling whether they were committed. “Lost”: acknowledged, and missing at the end.';

/** The cells of each client, the worst first. */
export function clientRows({ clients = [] }: RunResult): string[][] {
  return clients.map((client) => [
    client.name,
    ...outageCells(client),
    count(client.errors),
    duration(client.longestHangMs),
    ...[client.service?.checksData === false ? null : client.inDoubt, client.lost, client.doubled].map((value) =>
      value === null ? '–' : count(value),
    ),
  ]);
}

function outageCells({ state, outageMs, excessMs, outlastedFault }: ClientOutcome): string[] {
  if (state === 'broken' || state === 'unknown') return [state, '–'];
  if (state === 'not-recovered') return [`> ${duration(outageMs)}`, `> ${duration(excessMs)}`];
  return [formatOutage(outageMs) + (outlastedFault ? '*' : ''), outageMs === 0 ? '–' : `+${duration(excessMs)}`];
}

/** Explains the signs that the table has. */
export function clientFootnotes({ clients = [] }: RunResult): string[] {
  const isCut = clients.some(({ state, outlastedFault }) => state === 'recovered' && outlastedFault);
  return [
    ...(clients.some(({ state }) => state === 'not-recovered') ? ['“>”: had not recovered when the run ended'] : []),
    ...(isCut ? ['“*”: was still down when the fault was healed; a lasting fault may cost more'] : []),
    ...(clients.some(({ service }) => service?.checksData === false)
      ? ['“–”: a service’s writes are checked only if its file has the key “stored”']
      : []),
  ];
}

/** Why each client that was far behind the cluster stayed down, and what helps. */
export function clientCauses({ clients = [] }: RunResult): string[] {
  return clients.flatMap(({ name, cause }) => (cause ? `${name}: ${cause.text}. ${cause.remedy ?? ''}`.trim() : []));
}

/** Each client that broke, and each service that did not recover, with what it printed last. */
export function brokenClients({ clients = [] }: RunResult): { title: string; lines: string[] }[] {
  return clients.flatMap(({ name, state, problem, lastLines: lines = [] }) => {
    if (problem)
      return { title: `${name} ${problem}. ${lines.length > 0 ? 'Its last lines:' : 'It printed nothing.'}`, lines };
    return state === 'not-recovered' && lines.length > 0 ? { title: `The last lines of ${name}:`, lines } : [];
  });
}

export function describeClientEvent(event: ClientEvent): string {
  if (event.kind === 'client-start') return `the client ${event.client} starts on route ${event.route}`;
  if (event.kind === 'client-end') return `the client ${event.client} ${event.problem ?? 'is stopped'}`;
  if (event.kind === 'statement-error') return `${event.node} refused a statement: ${event.message}`;
  if (event.kind === 'client-read')
    return `the stored ids of ${event.client}: ${event.present?.length ?? event.message}`;
  if (event.kind === 'client-connect')
    return `an attempt of ${event.client} to connect: ${event.outcome} after ${duration(event.t - event.startMs)}`;
  return `write ${event.seq} of ${event.client}: ${event.message ?? event.outcome}`;
}
