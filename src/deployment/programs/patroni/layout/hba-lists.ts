import { parseSubnet } from '../../../../cluster/source/addresses.js';
import type { Network } from '../../../network.js';
import { valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../../cluster/components/patroni/values.js';
import { sectionWith, type NodeContext } from './context.js';
import { hostsCovered } from './coverage.js';
import { parseHbaLine, type HbaLine } from './hba-line.js';

/** What follows from the pg_hba of all nodes together. */
export interface HbaLists {
  /** The networks without a node that only some nodes' lists name. */
  disputed: string[];
  /** Whether a line only admits further applications in the way of many earlier lines. */
  isRepeat: (line: HbaLine) => boolean;
}

/** Of lines that differ only in an application's account, database or network, the layout keeps this many. */
const MOST_ALIKE = 10;

const compared = new WeakMap<Network, HbaLists>();

/** Compares the lists once for a cluster. `shared` stands for them where no node has its own. */
export function compareHbaLists(context: NodeContext, shared: readonly HbaLine[]): HbaLists {
  const lists = compared.get(context.network) ?? compare(context, shared);
  compared.set(context.network, lists);
  return lists;
}

function compare(context: NodeContext, shared: readonly HbaLine[]): HbaLists {
  const own = listOwnLines(context.network);
  const lists = (own.length > 0 ? own : [shared]).map(
    (lines) => new Map(lines.map((one) => [JSON.stringify(one), one])),
  );
  const all = [...new Map(lists.flatMap((list) => [...list]))].map(([key, line]) => ({
    key,
    line,
    owners: lists.map((list) => list.has(key)),
    covered: line.address === undefined ? undefined : hostsCovered(line.address, context.owner, context.network),
  }));
  const counts = new Map<string, number>();
  const repeats = all.filter(({ line, owners, covered }) => {
    const shape = JSON.stringify([describeShape(line, context), owners, covered]);
    counts.set(shape, (counts.get(shape) ?? 0) + 1);
    return admitsPlainly(line) && (counts.get(shape) ?? 0) > MOST_ALIKE;
  });
  const keys = new Set(repeats.map(({ key }) => key));
  const disputed = all.filter(({ key, owners }) => owners.includes(false) && !keys.has(key));
  const foreign = disputed.filter(({ covered }) => covered?.sure.length === 0 && covered.maybe.length === 0);
  const addresses = [...new Set(foreign.flatMap(({ line }) => line.address ?? []))];
  // The rules ask whether the other nodes admit what a disputed line admits, so each line that may do so stays.
  for (const { key, line } of repeats.filter((one) => !one.owners.includes(false)))
    if (disputed.some((one) => mayCover(line, one.line))) keys.delete(key);
  return { disputed: addresses, isRepeat: (line) => keys.size > 0 && keys.has(JSON.stringify(line)) };
}

function listOwnLines({ machines }: Network): HbaLine[][] {
  return machines.flatMap(({ file, onHost, hba }) => {
    const written = valueAt(file?.values, ['postgresql', 'pg_hba']);
    const texts =
      Array.isArray(written) && !(onHost && hba) ? written.map(scalarText) : (hba ?? []).map(({ text }) => text);
    const lines = texts.map((text) => parseHbaLine(text)).filter((line) => typeof line !== 'string');
    return lines.length > 0 ? [lines] : [];
  });
}

function admitsPlainly({ method, databases, users }: HbaLine): boolean {
  return !/^(reject|peer|ident)$/.test(method) && [...databases, ...users].every((name) => /^[\w.-]+$/.test(name));
}

/** Returns a line without its address, and without the names that only applications use. */
function describeShape({ type, method, databases, users }: HbaLine, context: NodeContext): unknown[] {
  const ownDatabase = sectionWith(context, 'database')?.values['database'];
  const known = ['all', 'replication', 'postgres', 'template1', ownDatabase, ...context.accounts.users.values()];
  return [type, method, ...[databases, users].map((names) => names.filter((name) => known.includes(name)))];
}

function mayCover({ users, address = '' }: HbaLine, other: HbaLine): boolean {
  if (!users.some((user) => user === 'all' || other.users.includes(user))) return false;
  return parseSubnet(address)?.has(other.address?.replace(/\/.*/, '') ?? '') ?? true;
}
