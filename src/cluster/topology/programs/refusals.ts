import { stripVTControlCharacters } from 'node:util';
import { EnvironmentError } from '../../../core/errors.js';
import type { ClusterProblem } from '../../../history/no-cluster.js';
import type { Program, ProgramName } from './program.js';
import { placeKey } from './stand-ins.js';

/** What the programs of a twin say against their files, with the line that each complaint is about. */

interface Complaints {
  title: string;
  /** A line that may tell why it ends. */
  error: RegExp;
  /** A line with which it goes on without a setting. */
  ignores?: RegExp;
  /** A line that says more than the one with the line number. */
  reason?: RegExp;
  /** Its first group is a line of the file. */
  lineNumber?: RegExp;
}

/** HAProxy's refusal is among the looks at its ports (stack/no-route.ts). */
const COMPLAINTS: Partial<Record<ProgramName, Complaints>> = {
  etcd: {
    title: 'etcd',
    error:
      /"level":"(fatal|panic)"|failed to (verify flags|start)|^(flag |invalid |panic: |unexpected error)|error verifying flags| [CE] \| /,
    ignores: /unrecognized environment variable/,
    lineNumber: /yaml: line (\d+)/,
  },
  pgbouncer: {
    title: 'PgBouncer',
    error: /\b(ERROR|FATAL)\b/,
    reason: /\bERROR (unknown|unrecognized \w+) parameter/,
    lineNumber: /\.ini:(\d+)\)/,
  },
  keepalived: {
    title: 'keepalived',
    error: /Line \d+\)|\b(error|cannot|unable|invalid|missing|must be|permanent)\b|doesn't exist/i,
    // lib/parser.c numbers each error in the file. keepalived's own sample has intervals of 0, which change nothing.
    ignores:
      /Line \d+\) (?!WARNING|Truncating auth_pass|vrrp_g\w+_interval '0')|not found, ignoring|ignoring tracked script|Disabling track script/,
    lineNumber: /Line (\d+)\)/,
  },
  'vip-manager': {
    title: 'vip-manager',
    error: /fatal|panic|error|mandatory|fail|invalid/i,
    lineNumber: /line (\d+):/,
  },
};

/** The supervisor logs it at each end of a program. */
const EXIT = /^exited with code \d+$/;
/** The shell cannot start the program, or Debian has built it without a feature. */
const IMAGE_LACKS =
  /^exited with code 12[67]$|exec: .*not found|error while loading shared lib|(built|compiled) without|not (built|compiled) with/;
const MOST_COLUMNS = 300;

/** A program of the user with the node that runs it, and what it has logged there. */
export interface ProgramLog extends Program {
  node: string;
  lines: readonly string[];
}

/** A supervised program has its name before each of its lines. The main one of a container has all lines. */
export function linesOf(program: ProgramName, isMain: boolean, lines: readonly string[]): string[] {
  const own = lines.flatMap((line) => (line.startsWith(`${program}: `) ? line.slice(program.length + 2) : []));
  return (isMain && own.length === 0 ? lines : own).map((line) => line.trim());
}

export function countExits({ lines }: ProgramLog): number {
  return lines.filter((line) => EXIT.test(line)).length;
}

/**
 * Why a program has ended, from its last whole attempt.
 * @throws EnvironmentError `IMAGE_INCOMPLETE` if the twin's image is to blame, and not the user's file.
 */
export function refusalOf(log: ProgramLog): ClusterProblem | undefined {
  const complaints = COMPLAINTS[log.program];
  const lacking = log.lines.find((line) => IMAGE_LACKS.test(line));
  if (lacking !== undefined)
    throw new EnvironmentError(`the twin's image cannot run this ${log.program}: ${wordsOf(lacking)}`, {
      code: 'IMAGE_INCOMPLETE',
      hint: 'That says nothing about your files. `audit --static` judges them without a twin.',
    });
  if (!complaints) return undefined;
  const exits = log.lines.flatMap((line, index) => (EXIT.test(line) ? index : []));
  const attempt = log.lines.slice((exits.at(-2) ?? -1) + 1, exits.at(-1));
  const errors = attempt.filter((line) => complaints.error.test(line));
  const said = errors.length > 0 ? errors : attempt.slice(-1);
  const numbered = said.find((line) => complaints.lineNumber?.test(line));
  const line = numbered ?? said.find((one) => lineOf(one, log) !== undefined) ?? said[0] ?? '';
  const reason = log.lines.findLast((one) => complaints.reason?.test(one)) ?? line;
  const problem = problemOf(reason, log, `${complaints.title} on ${log.host} does not start`);
  return { ...problem, setting: placeKey(log, lineOf(line, log) ?? 1), sign: 'program-refuses' };
}

/** One for each line of the file that the program goes on without. */
export function ignoredBy(log: ProgramLog): ClusterProblem[] {
  const { title = '', ignores } = COMPLAINTS[log.program] ?? {};
  const problems = log.lines
    .filter((line) => ignores?.test(line))
    .map((line) => problemOf(line, log, `${title} on ${log.host} ignores a line`));
  const keyOf = ({ setting, text }: ClusterProblem): string => setting ?? text;
  return problems.filter((one) => problems.find((other) => keyOf(other) === keyOf(one)) === one);
}

function problemOf(line: string, log: ProgramLog, what: string): ClusterProblem {
  const words = wordsOf(line);
  const number = lineOf(line, log);
  return {
    node: log.node,
    text: words === '' ? what : `${what}: ${words}`,
    ...(words !== '' && { logLine: words }),
    setting: placeKey(log, number ?? 1),
  };
}

/** A log line without its time and its fields for machines. A line number in it is the twin's, not the user's. */
export function wordsOf(line: string): string {
  const fields = [...line.matchAll(/"(?:msg|error|environment-variable)":"((?:\\.|[^"\\])*)"/g)];
  const text =
    fields.length > 0 ? fields.map(([, value = '']) => value.replaceAll(/\\(["\\])/g, '$1')).join(': ') : line;
  // vip-manager colours its levels.
  return stripVTControlCharacters(text)
    .replaceAll('\t', ' ')
    .replace(/^(\w{3} \w{3} +\d+ [\d:]+ \d{4}: |\d{4}[-/]\d\d[-/]\d\d[ T][\d:.]+\S*( UTC)?( \[\d+\])?\s+)/, '')
    .replaceAll(/\((\S+: )?Line \d+\) | \(\S+\.ini:\d+\)/g, '')
    .slice(0, MOST_COLUMNS);
}

/** The line that a complaint numbers, or else the one whose name, or failing that whose value, it has first. */
function lineOf(complaint: string, { program, file = '' }: ProgramLog): number | undefined {
  const numbered = COMPLAINTS[program]?.lineNumber?.exec(complaint)?.[1];
  if (numbered !== undefined) return Number(numbered);
  const plain = (text: string): string =>
    ` ${text
      .toLowerCase()
      .replaceAll(/\b(etcd|vip)_/g, '')
      .replaceAll('_', '-')
      .replaceAll(/[^\w-]+-*|^-+/g, ' ')
      .trim()} `;
  const said = plain(wordsOf(complaint));
  const settings = file.split('\n').map((line) => (/^\s*[#;!]/.test(line) ? [] : plain(line).trim().split(' ')));
  const firstOf = (part: (words: string[]) => string[]): number | undefined =>
    settings
      .map((words, index) => ({ line: index + 1, words: part(words).join(' ') }))
      .map(({ line, words }) => ({ line, at: words.length > 2 ? said.indexOf(` ${words} `) : -1 }))
      .filter(({ at }) => at >= 0)
      .toSorted((a, b) => a.at - b.at)[0]?.line;
  return firstOf((words) => words.slice(0, 1)) ?? firstOf((words) => words.slice(1));
}
