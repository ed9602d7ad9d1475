import { distance } from 'fastest-levenshtein';
import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { refusal } from '../../core/yaml/source.js';
import { isFact, readAnswersFile } from '../../deployment/input/answers.js';
import { SINGLE_PROXY } from '../kinds/single-proxy.js';
import { PROBLEMS } from '../registry.js';
import type { Warning } from '../rule.js';

/** The reason for which the user accepts a warning or an untested part, by its name. */
export type Acceptances = Readonly<Record<string, string>>;

/** Gives each warning the user's reason. The crash of an accepted single proxy is not run, and so rules nothing out. */
export function markAccepted(warnings: readonly Warning[], acceptances: Acceptances = {}): Warning[] {
  return warnings.map((warning) => {
    const accepted = acceptances[warning.about];
    if (accepted === undefined || warning.about !== SINGLE_PROXY) return { ...warning, accepted };
    const { rulesOut: _rulesOut, rulesOutIn: _rulesOutIn, ...advice } = warning;
    return { ...advice, accepted };
  });
}

export interface AcceptOptions {
  /** NAME=REASON */
  accept?: readonly string[] | undefined;
  acceptFile?: readonly string[] | undefined;
}

type Entry = [name: string, reason: string];

const code = 'ACCEPT';
const NAMES = PROBLEMS.flatMap(({ name, warn }) => (warn ? name : []));

/** A name within this many letters of a warning's is a typo. Any other may be that of a part which is settled by now. */
const MOST_SLIPS = 2;

/** What a user copies from an example, or writes to come back to later. */
const PLACEHOLDER = /^((your |my |the |a )?reason( here)?|why|todo|tbd|fixme|x{3,}|[.…?_-]+|<.*>)\.?$/i;

/** Facts that a user may write without the dashes of their options. */
const BARE_FACT = /^(watchdog|nodes|entry|running|extra-vars|show-config)( |$)/;

/**
 * Of two reasons for one name, that of `--accept` or of the later file counts. `parts` are the names of the twin's
 * untested parts. @throws UsageError
 */
export async function readAcceptances(
  { accept = [], acceptFile = [] }: AcceptOptions,
  parts: readonly string[] = [],
): Promise<Acceptances> {
  const inFiles = await Promise.all(acceptFile.map((file) => inFile(file, parts)));
  const entries = [...inFiles.flat(), ...accept.map((text) => inOption(text, parts))];
  return Object.fromEntries(entries.map(([name, reason]) => [name, reason.trim().replaceAll(/[\s\p{Cc}]+/gu, ' ')]));
}

function inOption(text: string, parts: readonly string[]): Entry {
  const [name = '', ...rest] = text.split('=');
  const entry: Entry = [name.trim(), rest.join('=')];
  const mistake = describeMistake(entry, parts);
  if (mistake === undefined) return entry;
  throw new UsageError(`--accept: ${mistake}`, {
    code,
    hint: "For example: --accept 'no-lag-limit=reports may be old'",
  });
}

async function inFile(file: string, parts: readonly string[]): Promise<Entry[]> {
  const { entries: all, source } = await readAnswersFile(file);
  const own = all.filter((entry) => !isFact(entry));
  const entries = own.map(([name, reason]): Entry => [name, typeof reason === 'string' ? reason : '']);
  const problems = entries.flatMap((entry, index) => {
    const [name, written] = own[index] ?? entry;
    if (BARE_FACT.test(name) && ![...NAMES, ...parts].includes(name))
      return {
        ...source.atKey([name]),
        message: `expected a fact with the dashes of its option, --${name}, got ${name}`,
      };
    const message = describeMistake(entry, parts);
    const isOfValue = written !== null && typeof written !== 'string';
    return message === undefined ? [] : { ...(isOfValue ? source.at([name]) : source.atKey([name])), message };
  });
  if (problems.length > 0) throw refusal(file, problems, code);
  return entries;
}

function describeMistake([name, reason]: Entry, parts: readonly string[]): string | undefined {
  if (name === '') return 'expected the name of a warning, got none: docs/reference/rules.md lists the warnings';
  const near = NAMES.filter((one) => distance(one, name) <= MOST_SLIPS);
  const meant = [...NAMES, ...parts].includes(name) ? '' : didYouMean(name, near);
  if (meant) return `expected the name of a warning, got ${name}${meant}`;
  if (PLACEHOLDER.test(reason.trim()))
    return `expected your own reason for accepting ${name}, got the placeholder ${reason.trim()}`;
  return reason.trim() === '' ? `expected a reason for accepting ${name}, got none` : undefined;
}
