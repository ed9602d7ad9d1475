import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { formatTally, type Tally } from '../../bisect/sequential.js';
import type { RunResult } from '../../judge/run-result.js';
import { formatLeaders, formatTimelines, formatVersions, formatWriteOutages } from '../../report/format.js';
import { details, escape, table } from '../../report/document/markdown.js';
import { oneLine, printable } from '../../report/terminal/text.js';
import { suspectsOf } from '../result.js';

interface Shown {
  /** A run of the shrunk scenario that failed, and its directory. */
  result: RunResult;
  directory: string;
  check: string;
  tally: Tally;
  /** The scenario file. */
  text: string;
}

/** GitHub takes 65,536 characters. */
const LOG_LINES = 60;
const LINE_LENGTH = 220;
/** Of Patroni, PostgreSQL or one of its tools, or the end of a traceback; not what a client that has left causes. */
const MESSAGE =
  /^(?!.*(Traceback|STATEMENT:|processing of request|BrokenPipe|ConnectionReset))(\d{4}-|pg_|[\w.]+Error)/;

/** A page with the questions of Patroni's form for bugs. It can be read without knowing this harness. */
export async function renderBugReport({ result, directory, check, tally, text }: Shown): Promise<string> {
  const own = result.checks.find(({ name }) => name === check);
  const { acknowledged, lost } = result.writes;
  const parts = [
    `# ${escape(result.title)}`,
    '### What happened?',
    escape(own?.reason ?? result.cause ?? ''),
    [
      `- Leader: ${escape(formatLeaders(result))}; timeline: ${escape(formatTimelines(result))}`,
      `- Writes were down: ${escape(formatWriteOutages(result))}`,
      `- Acknowledged writes: ${acknowledged}, of which lost: ${lost}`,
    ].join('\n'),
    '### How can we reproduce it?',
    'On a healthy cluster that takes writes:',
    table(['time (UTC)', 'node', 'what', 'seen'], eventsOf(result)),
    `${formatTally(tally)} in this way. Save this as \`bug.yaml\`, and run \`patroni-chaos run bug.yaml --seed ${result.seed} --setup\`:`,
    fenced(text, 'yaml'),
    '### What did you expect to happen?',
    escape(EXPECTED[check] ?? `${check}: ${own?.expected ?? ''}`),
    '### Versions',
    escape(formatVersions(result.versions)),
    ...suspectsOf([result], check).map((text) => `Possibly a duplicate: ${escape(text)}`),
    '### Configuration',
    fenced(
      Object.entries(result.settings)
        .map(([name, value]) => `${name}: ${value}`)
        .join('\n'),
    ),
    '### Logs',
    'From the first fault on. A line that differs from an earlier one only in its numbers is left out.',
    ...(await logsOf(directory, result)),
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

const EXPECTED: Readonly<Partial<Record<string, string>>> = {
  convergence: 'Once the faults are over, one node leads, and all others stream from it and have its rows.',
  'stale-writes': 'No node acknowledges a write once a newer timeline has taken one.',
};

function eventsOf({ faults, steps = [], startedAt }: RunResult): string[][] {
  const events = [
    ...faults.flatMap(({ fault, target, node, effectiveAtMs, healedAtMs, proof }) =>
      effectiveAtMs === null
        ? []
        : [
            { ms: effectiveAtMs, node, what: `fault: ${fault} (${target})`, seen: proof },
            ...(healedAtMs === null ? [] : [{ ms: healedAtMs, node, what: `${fault} is healed`, seen: '' }]),
          ],
    ),
    ...steps.map(({ endedAtMs, beganAtMs, node = '', name, outcome }) => ({
      ms: endedAtMs ?? beganAtMs,
      node,
      what: name,
      seen: outcome ?? '',
    })),
  ];
  const time = (ms: number): string => new Date(Date.parse(startedAt) + ms).toISOString().slice(11, 21);
  return events
    .sort((a, b) => a.ms - b.ms)
    .map(({ ms, node, what, seen }) => [time(ms), ...[node, what, seen].map(escape)]);
}

/** Patroni and its PostgreSQL write to the same log. */
async function logsOf(directory: string, { startedAt, faults }: RunResult): Promise<string[]> {
  const folder = join(directory, 'logs');
  const files = existsSync(folder) ? (await readdir(folder)).sort() : [];
  const sinceMs = Date.parse(startedAt) + (faults[0]?.effectiveAtMs ?? 0) - 1000;
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  return files.flatMap((file, index) => {
    const text = texts[index] ?? '';
    if (!/Lock owner: |no action\. I am /.test(text)) return [];
    return details(escape(basename(file, '.log')), fenced(excerptOf(text, sinceMs).join('\n')));
  });
}

/** Each line begins with the time at which the engine got it. */
function excerptOf(log: string, sinceMs: number): string[] {
  const seen = new Set<string>();
  const lines = log.split('\n').flatMap((line) => {
    const [, stamp = '', text = ''] = /^(\S+) (.*)$/.exec(line) ?? [];
    const shape = text.replace(/[\dA-F]*\d[\dA-F]*\b(?<![a-z]\d)/g, '');
    if (!(Date.parse(stamp) >= sinceMs) || !MESSAGE.test(text) || seen.has(shape)) return [];
    seen.add(shape);
    return oneLine(printable(text)).slice(0, LINE_LENGTH);
  });
  if (lines.length <= LOG_LINES) return lines;
  const half = LOG_LINES / 2;
  return [...lines.slice(0, half), `… ${lines.length - LOG_LINES} more lines …`, ...lines.slice(-half)];
}

/** The fence is longer than any in the text. */
function fenced(text: string, language = ''): string {
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return `${fence}${language}\n${text.trimEnd()}\n${fence}`;
}
