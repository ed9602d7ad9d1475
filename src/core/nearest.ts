import { distance } from 'fastest-levenshtein';

/** A name that differs in more than this share of its letters is another name, not a typo. */
const TOLERANCE = 0.4;
/** A name that is further off than the nearest one by more than this share is not suggested. */
const MARGIN = 0.15;
/** A text of more words is no name. */
const MOST_WORDS = 6;

/** What people write for one of our words. No distance of letters finds these. */
const MEANT: ReadonlyMap<string, string> = new Map([
  ['primary', 'leader'],
  ['master', 'leader'],
  ['replica', 'any-replica'],
  ['standby', 'any-replica'],
  ['replicas', 'all-replicas'],
  ['duration', 'hold'],
  ['name', 'id'],
  ['pause', 'maintenance'],
  ['postgres', 'postmaster'],
  ['sigkill', 'kill'],
  ['sigstop', 'stop'],
  ['sigterm', 'terminate'],
]);

/** The known names that `name` may be a typo of: nearest first, three at most. */
export function nearest(name: string, known: readonly string[]): string[] {
  const wanted = name.toLowerCase();
  const meant = MEANT.get(wanted);
  if (meant !== undefined && known.includes(meant) && !known.includes(wanted)) return [meant];
  const near = known
    .map((candidate) => ({ candidate, off: slip(wanted, candidate.toLowerCase()) }))
    .filter(({ off }) => off <= TOLERANCE)
    .toSorted((a, b) => a.off - b.off);
  const limit = (near[0]?.off ?? 0) + MARGIN;
  return near
    .filter(({ off }) => off <= limit)
    .slice(0, 3)
    .map(({ candidate }) => candidate);
}

/** The distance of two names as a share of the longer one. A name that begins or ends like the other counts as near. */
function slip(wanted: string, candidate: string): number {
  if (wanted.length >= 3 && (candidate.startsWith(wanted) || candidate.endsWith(wanted))) return 0.1;
  const spellings = [wanted, ...(candidate.includes('-') ? reorderWords(wanted) : [])];
  return Math.min(...spellings.map((one) => countSlips(one, candidate) / Math.max(one.length, candidate.length)));
}

/** Two neighbours that have changed places, as in `rot` for `rto`, are one slip of the hand. */
function countSlips(a: string, b: string): number {
  const edits = distance(a, b);
  if (edits !== 2) return edits;
  const at = a.split('').findIndex((letter, index) => letter !== b[index]);
  return a.slice(0, at) + a.charAt(at + 1) + a.charAt(at) + a.slice(at + 2) === b ? 1 : edits;
}

/** A name of several words in our terms, beginning with each word in turn: `kill-primary` also gives `leader-kill`. */
function reorderWords(name: string): string[] {
  const words = name.split(/[-_ ]/);
  if (words.length < 2 || words.length > MOST_WORDS) return [];
  return [words, words.map((word) => MEANT.get(word) ?? word)].flatMap((all) =>
    all.map((_, first) => [...all.slice(first), ...all.slice(0, first)].join('-')),
  );
}

/** ": did you mean leader-kill or leader-stop?", or an empty string when no known name is near. */
export function didYouMean(name: string, known: readonly string[]): string {
  const names = nearest(name, known);
  return names.length === 0 ? '' : `: did you mean ${oneOf(names)}?`;
}

/** "a, b or c". */
export function oneOf(names: readonly string[]): string {
  if (names.length < 2) return names.join('');
  return `${names.slice(0, -1).join(', ')} or ${names.at(-1) ?? ''}`;
}
