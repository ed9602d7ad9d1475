import { isSince } from '../../../cluster/components/patroni/versions.js';
import { joinedText, shortPlace } from './files.js';
import { linesLeftOut, SECTIONS_LEFT_OUT } from './rules.js';
import type { HaproxySource } from './source.js';

/** Sorts what `haproxy -c` says here about the user's own files, by whether the user's HAProxy would say it too. */

interface Alert {
  /** In the joined text of all files. */
  line: number | undefined;
  words: string;
}

export interface SortedAlerts {
  /** The user's HAProxy does not start. */
  refusals: string[];
  /** Another release than the user's has said these. */
  ofOtherRelease: string[];
  /** The lines that fail only here. HAProxy may stop at one, so the rest is checked only without them. */
  linesOfHost: number[];
}

/** The path of the n-th file in the container that checks them. */
export const checkedPath = (index: number): string => `/tmp/own-${index}.cfg`;
const PLACE = /\/tmp\/own-(\d+)\.cfg(?::(\d+))?/g;
const SUMMARY = /Fatal errors found|Error\(s\) found/;

/** A line that needs a file, an account, a variable or a value of the user's host. */
const NEEDS_HOST =
  /[${]{2}|\$\w|__\w+__|(^|\s)(ssl|crt\S*|\S*-file|-f|user|group|\.alert|\S*quic\S*)(\s|$)|map\w*\(|\blua\./;
const OF_HOST =
  /no such file|(unable to|cannot|can't|could not|failed to) (load|open|stat|read|resolve|connect|bind|find (user|group))|certificate|CA file|zero-warning|environment/i;
/** Earlier releases take the line. */
const OF_OLD_RELEASE = /any ?more|no longer|deprecated|removed|not supported|unsupported|hiding headers/i;
/** No line that failed before it can cause this alert. */
const OF_SPELLING = /unknown (keyword|option)|has the same name as/;
/** No release takes it. A byte-order mark or a no-break space becomes a part of a keyword. */
const OF_BYTES = /unmatched quote|unknown (keyword|option) '[^']*[^ -~]/;
const MISSING_LF = /Missing LF/;
const MISSING_LF_SINCE = '2.3';
const HAS_SECRET = /pass|auth|secret|token|key|hdr|header|send/i;

/** `said` is the output of `haproxy -v` and of `haproxy -c`. `lacksLines`: the lines of the host were left out. */
export function sortAlerts(said: string, source: HaproxySource, lacksLines: boolean): SortedAlerts {
  const lines = joinedText(source).split('\n');
  const leftOut = listLinesOfHost(source);
  const isExcused = ({ line, words }: Alert): boolean =>
    !MISSING_LF.test(words) &&
    (OF_HOST.test(words) ||
      OF_OLD_RELEASE.test(words) ||
      (line !== undefined && (leftOut.has(line) || NEEDS_HOST.test(lines[line - 1]?.replace(/#.*/, '') ?? ''))));
  const all = parseAlerts(said, source);
  const isCertain = ({ words }: Alert): boolean => OF_BYTES.test(words) || MISSING_LF.test(words);
  // A line that fails for lack of a file defines nothing, so the lines that use it fail too.
  const mayFollow = lacksLines || all.some(isExcused);
  const counted = all.filter((one) => !isExcused(one) && (!mayFollow || isCertain(one) || OF_SPELLING.test(one.words)));
  const { release } = source.reading;
  const branch = /^HAProxy version (\d+\.\d+)/m.exec(said)?.[1];
  const isNewer = source.sections.some(({ kind }) => kind === 'healthcheck');
  const isSameRelease = release === undefined ? !isNewer : `${release}.`.startsWith(`${branch}.`);
  const isRefusal = ({ words }: Alert): boolean =>
    MISSING_LF.test(words) ? needsLastNewline(source) : isSameRelease || OF_BYTES.test(words);
  const format = ({ line, words }: Alert): string => {
    if (line === undefined) return words;
    const shown = HAS_SECRET.test(lines[line - 1] ?? '') ? words.replace(/['"`].*/, '…') : words;
    return `${shortPlace(source, line)}:1: ${shown.replaceAll('\ufeff', '<byte-order mark>').replaceAll('\u00a0', '<no-break space>')}`;
  };
  const failed = all.flatMap((one) => (one.line === undefined || counted.includes(one) ? [] : one.line));
  return {
    linesOfHost: failed.length > 0 ? [...failed, ...leftOut] : [],
    refusals: counted.filter(isRefusal).map(format),
    ofOtherRelease: counted.filter((one) => !isRefusal(one)).map(format),
  };
}

function needsLastNewline({ reading: { release } }: HaproxySource): boolean {
  return release === undefined || isSince(release, MISSING_LF_SINCE);
}

/** Returns HAProxy's refusal of each file whose last line has no end. That takes no HAProxy to tell. */
export function listUnendedFiles(source: HaproxySource): string[] {
  const unended = source.files.filter(({ bytes }) => bytes?.length && bytes.at(-1) !== 0x0a);
  return (needsLastNewline(source) ? unended : []).map(
    ({ path, text }) => `${path}:${text.split('\n').length}:1: Missing LF on last line`,
  );
}

/** The lines that a twin leaves out are those that depend on the user's host or release. */
function listLinesOfHost({ sections }: HaproxySource): Set<number> {
  return new Set(
    sections.flatMap((section) =>
      section.kind in SECTIONS_LEFT_OUT
        ? [section, ...section.lines].map(({ number }) => number)
        : [...linesLeftOut([section]).keys()],
    ),
  );
}

function parseAlerts(said: string, source: HaproxySource): Alert[] {
  const lengths = source.files.map(({ text }) => text.split('\n').length);
  const join = (file: string, line = '1'): number =>
    lengths.slice(0, Number(file)).reduce((sum, length) => sum + length, Number(line));
  return said.split('\n').flatMap((text): Alert[] => {
    const alert = /^\[ALERT\][^:]*: (?:config : )?(.*)/s.exec(text)?.[1];
    if (alert === undefined || SUMMARY.test(alert)) return [];
    const [first] = alert.matchAll(PLACE);
    const words = alert
      .replace(/^(?:parsing )?\[[^\]]*:\d+\]\s*:?\s*/i, '')
      .replaceAll(PLACE, (_all, file: string, line?: string) => shortPlace(source, join(file, line)));
    return [{ line: first?.[2] === undefined ? undefined : join(first[1] ?? '', first[2]), words }];
  });
}
