import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { refusal } from '../../core/yaml/source.js';
import { isFactKey, readAnswersFile } from '../../deployment/input/answers.js';
import { PROBLEMS } from '../registry.js';

/** The reason for which the user accepts a warning or an untested part, by its name. */
export type Acceptances = Readonly<Record<string, string>>;

export interface AcceptOptions {
  /** NAME=REASON */
  accept?: readonly string[] | undefined;
  acceptFile?: readonly string[] | undefined;
}

type Entry = [name: string, reason: string];

const code = 'ACCEPT';
const NAMES = PROBLEMS.flatMap(({ name, warn }) => (warn ? name : []));

/** The names of the twin's untested parts. A game day has no twin, and may share its file with an audit. */
type PartNames = readonly string[] | 'no-twin';

/** `takesOthers`: a name that is unknown, and like no known one, is only reported as not found. */
interface Known {
  parts: readonly string[];
  takesOthers: boolean;
}

/** What a user copies from an example, or writes to come back to later. */
const PLACEHOLDER = /^((your |my |the |a )?reason( here)?|why|todo|tbd|fixme|x{3,}|[.…?_-]+|<.*>)\.?$/i;

/** Facts that a user may write without the dashes of their options. */
const BARE_FACT = /^(watchdog|nodes|entry|running|extra-vars|show-config)( |$)/;

/**
 * Of two reasons for one name, that of `--accept` or of the later file counts. `mayBeSettled`: an accepted part need not
 * be among `parts` any more. @throws UsageError
 */
export async function readAcceptances(
  { accept = [], acceptFile = [] }: AcceptOptions,
  parts: PartNames = [],
  mayBeSettled = false,
): Promise<Acceptances> {
  const known = { parts: parts === 'no-twin' ? [] : [...new Set(parts)], takesOthers: mayBeSettled };
  const ofFiles = { ...known, takesOthers: mayBeSettled || parts === 'no-twin' };
  const inFiles = await Promise.all(acceptFile.map((file) => inFile(file, ofFiles)));
  const entries = [...inFiles.flat(), ...accept.map((text) => inOption(text, known))];
  return Object.fromEntries(entries.map(([name, reason]) => [name, reason.trim().replaceAll(/[\s\p{Cc}]+/gu, ' ')]));
}

function inOption(text: string, known: Known): Entry {
  const [name = '', ...rest] = text.split('=');
  const entry: Entry = [name.trim(), rest.join('=')];
  const mistake = describeMistake(entry, known);
  if (mistake === undefined) return entry;
  throw new UsageError(`--accept: ${mistake}`, {
    code,
    hint: "For example: --accept 'no-lag-limit=reports may be old'",
  });
}

async function inFile(file: string, known: Known): Promise<Entry[]> {
  const { entries: all, source } = await readAnswersFile(file);
  const own = all.filter(([name]) => !isFactKey(name));
  const entries = own.map(([name, reason]): Entry => [name, typeof reason === 'string' ? reason : '']);
  const problems = entries.flatMap((entry, index) => {
    const [name, written] = own[index] ?? entry;
    if (BARE_FACT.test(name) && ![...NAMES, ...known.parts].includes(name))
      return {
        ...source.atKey([name]),
        message: `expected a fact with the dashes of its option, --${name}, got ${name}`,
      };
    const message = describeMistake(entry, known);
    const isOfValue = written !== null && typeof written !== 'string';
    return message === undefined ? [] : { ...(isOfValue ? source.at([name]) : source.atKey([name])), message };
  });
  if (problems.length > 0) throw refusal(file, problems, code);
  return entries;
}

function describeMistake([name, reason]: Entry, { parts, takesOthers }: Known): string | undefined {
  const names = [...NAMES, ...parts];
  const nearest = didYouMean(name, names);
  if (!names.includes(name) && (!takesOthers || nearest || name === '')) {
    const orPart = parts.length > 0 ? ` or of an untested part (${parts.join(', ')})` : '';
    return `expected the name of a warning${orPart}, got ${name || 'none'}${nearest || ': docs/reference/rules.md lists the warnings'}`;
  }
  if (PLACEHOLDER.test(reason.trim()))
    return `expected your own reason for accepting ${name}, got the placeholder ${reason.trim()}`;
  return reason.trim() === '' ? `expected a reason for accepting ${name}, got none` : undefined;
}
