import { formatLength } from './lower-bounds.js';
import type { ClientOutcome } from '../measure/routes/clients.js';
import type { RunResult } from '../explain/run-result.js';
import { count, duration, formatOutage } from './format.js';
import { footnote, numbers, small, strong, type Block, type Span, type Text } from './document/model.js';
import type { Column } from './html/parts.js';
import { clientsPicture } from './svg/clients.js';
import { clip, oneLine } from './terminal/text.js';
import { describeWatch, type ServiceOutcome } from '../measure/routes/services.js';
import type { HistoryEvent } from '../../history/events.js';
import type { ClientEvent } from '../../history/client.js';
import { findClientEnd } from '../explain/outage-end.js';

const COLUMNS: readonly Column[] = [
  { title: 'client' },
  ...numbers('outage', 'excess', 'errors'),
  { title: 'longest hang', shortTitle: 'hang', number: true },
  { title: 'in doubt', shortTitle: 'doubt', number: true },
  ...numbers('lost', 'doubled'),
];

/** Of a broken client's last lines, on a terminal. */
const SHOWN_LINES = 3;

/** What the columns mean, below the table. */
const CLIENTS_NOTE =
  'A client is a service, a driver or a function that was tested beside the harness’s own load. All saw the same faults. “Excess”: the part of the outage in which the harness’s own load could write. ' +
  '“In doubt”: writes that ended without telling whether they were committed. “Lost”: acknowledged, and missing at the end.';

/** The clients of a run, the worst first. Nothing for a run without clients. */
export function clientsSection(result: RunResult, events: readonly HistoryEvent[]): Block {
  const { clients } = result;
  if (!clients) return false;
  const hasDrivers = clients.some(({ service }) => !service);
  const blocks: Block = [
    clientsPicture(result, events),
    tabulateClients(result),
    clients.map(describeProof),
    clients.map(({ name, cause }) => cause && `${name}: ${cause.text}. ${cause.remedy ?? ''}`.trim()),
    clients.map(quoteLastLines),
    footnote(CLIENTS_NOTE),
    {
      title: `${hasDrivers ? 'Drivers, settings' : 'Requests'} and errors`,
      foldedIn: hasDrivers ? ['html', 'markdown', 'terminal'] : ['terminal'],
      blocks: clients.map(describeParticulars),
    },
  ];
  return { id: 'clients', title: hasDrivers ? 'Clients' : 'Services', blocks };
}

export function tabulateClients(result: RunResult): Block {
  return [{ columns: COLUMNS, cells: clientRows(result) }, clientFootnotes(result).map(small)];
}

/** The cells of each client, the worst first. */
export function clientRows(result: RunResult): Block[][] {
  return (result.clients ?? []).map((client) => [
    client.name,
    ...formatOutageCells(client, result),
    count(client.errors),
    duration(client.longestHangMs),
    count(client.isFunction || client.service?.checksData === false ? null : client.inDoubt),
    ...[client.lost, client.doubled].map((value) => (value ? strong(count(value), 'fail') : count(value))),
  ]);
}

export function formatOutageCells(client: ClientOutcome, result: RunResult): string[] {
  const { name, state, outageMs, excessMs, outlastedFault } = client;
  if (state === 'broken' || state === 'unknown') return [state, '–'];
  if (state === 'not-recovered') return [`> ${duration(outageMs)}`, `> ${duration(excessMs)}`];
  const length = findClientEnd(result, name) ? formatLength(outageMs, true) : formatOutage(outageMs);
  return [length + (outlastedFault ? '*' : ''), outageMs === 0 ? '–' : `+${duration(excessMs)}`];
}

/** Explains the signs that the table has. */
export function clientFootnotes({ clients = [] }: Pick<RunResult, 'clients'>): string[] {
  const isCut = clients.some(({ state, outlastedFault }) => state === 'recovered' && outlastedFault);
  return [
    ...(clients.some(({ state }) => state === 'not-recovered') ? ['“>”: had not recovered when the run ended'] : []),
    ...(isCut ? ['“*”: was still down when the fault was healed; a lasting fault may cost more'] : []),
    ...(clients.some(({ service }) => service?.checksData === false)
      ? ['“–”: a service’s writes are checked only if its file has the key “stored”']
      : []),
    ...(clients.some(({ isFunction }) => isFunction) ? ['“–”: the rows of a function are not checked'] : []),
  ];
}

/** How long a service was watched, and how it did before and after the fault. */
function describeProof({ name, state, service }: ClientOutcome): Block {
  if (!service?.recovery || state === 'broken' || state === 'unknown') return false;
  return `${name} ${describeWatch(service.recovery)}`;
}

/** What a client printed last, if it broke or did not recover. */
function quoteLastLines({ name, state, problem, lastLines: lines = [] }: ClientOutcome): Block {
  if (!problem && (state !== 'not-recovered' || lines.length === 0)) return false;
  const end = lines.length > 0 ? 'Its last lines:' : 'It printed nothing.';
  return [
    problem ? `${name} ${problem}. ${end}` : `The last lines of ${name}:`,
    { only: ['html', 'markdown'], blocks: { code: lines } },
    { draw: (width, c) => lines.slice(-SHOWN_LINES).map((line) => c.dim(clip(`    ${oneLine(line)}`, width))) },
  ];
}

function describeParticulars(client: ClientOutcome): Span {
  const { name, driver, route, settings, usualError, service, isFunction } = client;
  const program = isFunction ? 'a function of the test' : (driver ?? 'a driver');
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  const chosen: Text = set.length === 0 ? 'its defaults' : { text: set.join(' '), style: 'code' };
  const error: Text = usualError === null ? '' : [' Most frequent error: ', { text: usualError, style: 'code' }];
  if (service)
    return { text: [strong(name), ': ', { text: service.request, style: 'code' }, '.', listIds(service), error] };
  return { text: [strong(name), `: ${program} on route ${route}, with `, chosen, '.', error] };
}

function listIds({ lostIds = [], doubledIds = [] }: ServiceOutcome): string {
  const lost = lostIds.length > 0 ? ` First lost ids: ${lostIds.join(', ')}.` : '';
  return lost + (doubledIds.length > 0 ? ` First doubled ids: ${doubledIds.join(', ')}.` : '');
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
