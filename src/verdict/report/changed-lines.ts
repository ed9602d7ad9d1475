import { diffArrays } from 'diff';
import { programTitle } from '../../cluster/components/process-models.js';
import { OMITTED, type RecordedFile, type RecordedLine } from '../../scenario/file/configuration-record.js';

/** A difference between two configurations. Without `from` it was added, and without `to` it was removed. */
export interface ConfigurationChange {
  /** As the user knows it: "ttl", "HAProxy rise". */
  name: string;
  from?: string | undefined;
  to?: string | undefined;
  /** Its lines in the newer files, or in the older ones if it was removed: "db1.yml:12". */
  at: string[];
  /** Of a line: the program that reads it. */
  program?: string;
}

/** Compares two recorded sets of files. Comments, indentation, and the order of keys in YAML are no changes. */
export function listChangedLines(
  before: readonly RecordedFile[],
  after: readonly RecordedFile[],
): ConfigurationChange[] {
  return pairFiles(before, after).flatMap(([old, now]): ConfigurationChange[] => {
    const { program = '', name = '' } = now ?? old ?? {};
    const title = program === 'patroni' || program === 'stack' ? '' : programTitle(program);
    const changes = old && now ? compareFiles(old, now) : [{ name: '', [now ? 'to' : 'from']: name, at: [] }];
    return changes.map((one) => ({ ...one, name: `${title} ${one.name}`.trim(), program }));
  });
}

/** The files of a program belong together by their names, and the remaining ones by their order. */
function pairFiles(before: readonly RecordedFile[], after: readonly RecordedFile[]): (RecordedFile | undefined)[][] {
  const left = [...before];
  const named = after.map((now) => take(left, ({ program, name }) => program === now.program && name === now.name));
  const pairs = after.map((now, index) => [named[index] ?? take(left, ({ program }) => program === now.program), now]);
  return [...pairs, ...left.map((old) => [old, undefined])];
}

/** Removes the first match from a list, and returns it. */
function take<Item>(items: Item[], matches: (item: Item) => boolean): Item | undefined {
  const index = items.findIndex(matches);
  return index < 0 ? undefined : items.splice(index, 1)[0];
}

function compareFiles(before: RecordedFile, after: RecordedFile): ConfigurationChange[] {
  // The sort is stable, so lines without a name and the items of a list keep their order.
  const sort = ({ lines }: RecordedFile): RecordedLine[] =>
    lines.toSorted((a, b) => (a.name ?? '').localeCompare(b.name ?? ''));
  const parts = diffArrays(sort(before), sort(after), { comparator: isSameLine });
  const changes = parts.flatMap(({ added, removed, value }, index) => {
    if (removed) return parts[index + 1]?.added ? [] : compareHunk(value, []);
    const previous = parts[index - 1];
    return added ? compareHunk(previous?.removed ? previous.value : [], value) : [];
  });
  const places = [...after.lines, ...before.lines].map(({ at }) => at);
  return changes.toSorted((a, b) => places.indexOf(a.at[0] ?? '') - places.indexOf(b.at[0] ?? ''));
}

function splitWords({ text }: RecordedLine): string[] {
  return text.split(/[\s=]+/);
}

/** Which words are omitted depends on the whole configuration, so one side may have a word that the other has not. */
function isSameWord(a: string, b: string): boolean {
  return a === b || a.includes(OMITTED) || b.includes(OMITTED);
}

function isSameLine(a: RecordedLine, b: RecordedLine): boolean {
  if (a.name !== b.name || a.sum !== b.sum) return false;
  const [ours, theirs] = [splitWords(a), splitWords(b)];
  return ours.length === theirs.length && ours.every((word, index) => isSameWord(word, theirs[index] ?? ''));
}

function compareHunk(removed: readonly RecordedLine[], added: readonly RecordedLine[]): ConfigurationChange[] {
  const left = [...removed];
  const findKey = (line: RecordedLine): string | undefined => line.name ?? splitWords(line)[0];
  const changes = added.flatMap((now): ConfigurationChange[] => {
    const old = take(left, (one) => findKey(one) === findKey(now));
    if (old && now.name === undefined) return compareWords(old, now);
    return [{ name: shortenPath(now), from: old?.text, to: now.text, at: [now.at] }];
  });
  return [...changes, ...left.map((old) => ({ name: shortenPath(old), from: old.text, at: [old.at] }))];
}

function shortenPath({ name = '' }: RecordedLine): string {
  return name.replace(/^(?:bootstrap\.dcs\.|settings\.)?(?:postgresql\.parameters\.)?/, '');
}

/** Each changed value of a line is named by the keywords before it: "rise", "timeout check". */
function compareWords(old: RecordedLine, now: RecordedLine): ConfigurationChange[] {
  const parts = diffArrays(splitWords(old), splitWords(now));
  const at = [now.at];
  const changes = parts.flatMap(({ added, removed, value }, index): ConfigurationChange[] => {
    if (added || removed) return [];
    const [next, afterNext] = [parts[index + 1], parts[index + 2]];
    const from = next?.removed ? next.value.join(' ') : undefined;
    const to = (next?.added ? next : afterNext?.added ? afterNext : undefined)?.value.join(' ');
    if (from === undefined || to === undefined) return (from ?? to) === undefined ? [] : [{ name: '', from, to, at }];
    const name = (index === 0 && parts.length === 3 && value.length <= 2 ? value : value.slice(-1)).join(' ');
    return isSameWord(from, to) ? [] : [{ name, from, to, at }];
  });
  return changes.length > 0 ? changes : [{ name: splitWords(now)[0] ?? '', from: OMITTED, to: OMITTED, at }];
}

/** Makes one of the same change in several places. */
export function mergeChanges(changes: readonly ConfigurationChange[]): ConfigurationChange[] {
  return [...Map.groupBy(changes, ({ name, from, to }) => JSON.stringify([name, from, to])).values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({ ...first, at: [...new Set(same.flatMap(({ at }) => at))] })),
  );
}
