import { describeRoute } from '../measure/routes/describe-route.js';
import type { RunResult } from '../explain/run-result.js';
import { numbers, onPage, type Block, type Section, type Span, type Table } from './document/model.js';
import { findClock } from './clock.js';
import { eventTable, linkEvents, type Shown } from './evidence.js';
import { count, duration, formatCancelled, isLedgerOpen, isLedgerUnread, sawTooLittle } from './format.js';

/** The outcome of the writes, and the nodes that answered the reads. */
export function ledgerSection(result: RunResult, shown: Shown): Section {
  const { writes, reads, evidence } = result;
  const row = (name: string, value: number, text: string, ids: readonly number[] = [], cell: Block = count(value)) => [
    name,
    cell,
    text,
    onPage({ text: linkEvents(ids, shown, value) }),
  ];
  const atEnd = (name: string, value: number, text: string, ids?: readonly number[]): Block[] => {
    const known = name === 'recovered' ? count(value) : markHarm(value);
    return row(name, value, text, ids, isLedgerOpen(result) && value === 0 ? 'unknown' : known);
  };
  const cells = [
    row('attempted', writes.attempted, describeRoute(result)),
    row('acknowledged', writes.acknowledged, 'PostgreSQL confirmed the commit'),
    row('rejected', writes.rejected, 'definitely not applied'),
    row('indeterminate', writes.indeterminate, 'interrupted: may or may not be applied', evidence?.indeterminate),
    atEnd('lost', writes.lost, 'acknowledged, and not there at the end', evidence?.lost),
    ...(writes.erased
      ? [atEnd('erased', writes.erased.count, 'sent directly to a node, acknowledged, and not there at the end')]
      : []),
    atEnd('recovered', writes.recovered, 'indeterminate, and there at the end', evidence?.recovered),
    atEnd('unexpected', writes.unexpected, 'rejected or never sent, and there', evidence?.unexpected),
    atEnd('duplicated', writes.duplicated, 'there more than once'),
    ...(writes.cancelled ? [row('cancelled', writes.cancelled.count, formatCancelled(writes.cancelled))] : []),
  ];
  const stale = reads.maxStalenessMs === null ? '' : `, at most ${duration(reads.maxStalenessMs)} behind the writes`;
  const byNode = Object.entries(reads.byNode).map(([node, answered]) => `${node} ${count(answered)}`);
  const nodes = byNode.length === 0 ? '' : ` (${byNode.join(', ')})`;
  const blocks = [
    { columns: ['writes', ...numbers(''), '', ''], cells, isCompact: true },
    isLedgerUnread(result) &&
      warn('What is there at the end could not be read for certain: see the check lost-writes.'),
    listFirst('lost', writes.lost, eventTable(evidence?.lost ?? [], shown, findClock(result))),
    `${count(reads.succeeded)} of ${count(reads.attempted)} reads were answered${nodes}${stale}.`,
  ];
  return { id: 'ledger', title: 'Ledger', foldedIn: ['markdown'], blocks };
}

/** Whether two nodes took writes at once, and whether a connection was misrouted. */
export function splitBrainSection(result: RunResult, shown: Shown): Section {
  const tabulate = (ids: readonly number[] = []): Table => eventTable(ids, shown, findClock(result));
  const { splitBrain: found, misroutes, evidence } = result;
  const { staleWitness = [] } = evidence ?? {};
  const cells = [
    ['stale writes: acknowledged by a second primary', markHarm(found.staleWrites)],
    [`of these ${describeRoute(result)}`, markHarm(found.routedStaleWrites)],
    ...(found.provokedWrites
      ? [['direct writes to the node that the test promoted', count(found.provokedWrites)]]
      : []),
    ['two nodes writable at once', found.dualWritableMs > 0 ? markHarm(found.dualWritableMs, duration) : 'never'],
    ...(found.nodes.length > 0 ? [['acknowledged by', found.nodes.join(', ')]] : []),
    ...(staleWitness.length > 0 ? [['made stale by', { text: linkEvents(staleWitness, shown) }]] : []),
    ['write sessions on a read-only node', markHarm(misroutes.writeSessionsOnReplica)],
    ['read sessions on the primary', count(misroutes.readSessionsOnPrimary)],
  ];
  const blocks = [
    { columns: ['what', ...numbers('found')], cells, isCompact: true },
    listFirst('stale writes', found.staleWrites, tabulate(evidence?.staleWrites)),
    listFirst('misrouted write sessions', misroutes.writeSessionsOnReplica, tabulate(evidence?.misroutedWrites)),
    sawTooLittle(result) && warn('Too little was seen: a zero here proves nothing.'),
  ];
  return { id: 'split-brain', title: 'Split-brain and misroutes', foldedIn: ['markdown'], blocks };
}

function markHarm(value: number, format: (value: number) => string = count): Span {
  return { text: format(value), tone: value > 0 ? 'fail' : undefined };
}

function warn(text: string): Span {
  return { text, tone: 'inconclusive' };
}

/** The first events of a longer list, in a table that can be unfolded. */
function listFirst(what: string, total: number, table: Table): Block {
  const some = total > table.cells.length ? `first ${table.cells.length} of ` : '';
  return onPage({ title: `the ${some}${count(total)} ${what}`, foldedIn: ['html'], blocks: table });
}
