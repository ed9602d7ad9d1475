import { describeErased } from '../../../verdict/measure/writes/erased-writes.js';
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { formatStamp } from '../../../core/harness-version.js';
import { formatTally, type Tally } from '../../bisect/sequential.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { formatLeaders, formatTimelines, formatVersions, formatWriteOutages } from '../../../verdict/report/format.js';
import { toMarkdown } from '../../../verdict/report/document/markdown.js';
import { coded, type Section } from '../../../verdict/report/document/model.js';
import { oneLine } from '../../../verdict/report/terminal/text.js';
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
  const { acknowledged, lost, erased } = result.writes;
  const seen = [
    `Leader: ${formatLeaders(result)}; timeline: ${formatTimelines(result)}`,
    `Writes were down: ${formatWriteOutages(result)}`,
    `Acknowledged writes: ${acknowledged}, of which lost: ${lost}${erased ? `; ${describeErased(erased)}` : ''}`,
  ];
  const command = `patroni-chaos run bug.yaml --seed ${result.seed} --setup`;
  const steps = [
    'On a healthy cluster that takes writes:',
    { columns: ['time (UTC)', 'node', 'what', 'seen'], cells: eventsOf(result) },
    coded(`${formatTally(tally)} in this way. Save this as \`bug.yaml\`, and run \`${command}\`:`),
    { code: text.trimEnd().split('\n'), language: 'yaml' },
  ];
  const suspects = suspectsOf([result], check).map((bug) => `Possibly a duplicate: ${bug}`);
  const settings = Object.entries(result.settings).map(([name, value]) => `${name}: ${value}`);
  const shortened = 'From the first fault on. A line that differs from an earlier one only in its numbers is left out.';
  const blocks = [
    { title: 'What happened?', blocks: [own?.reason ?? result.cause ?? '', { list: seen }] },
    { title: 'How can we reproduce it?', blocks: steps },
    { title: 'What did you expect to happen?', blocks: EXPECTED[check] ?? `${check}: ${own?.expected ?? ''}` },
    { title: 'Versions', blocks: [formatVersions(result.versions), formatStamp(result), suspects] },
    { title: 'Configuration', blocks: { code: settings } },
    { title: 'Logs', blocks: [shortened, await logsOf(directory, result)] },
  ];
  return toMarkdown({ headline: result.title, blocks });
}

const EXPECTED: Readonly<Partial<Record<string, string>>> = {
  convergence: 'Once the faults are over, one node is the primary, and all others stream from it and have its rows.',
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
  return events.sort((a, b) => a.ms - b.ms).map(({ ms, node, what, seen }) => [time(ms), node, what, seen]);
}

/** Patroni and its PostgreSQL write to the same log. */
async function logsOf(directory: string, { startedAt, faults }: RunResult): Promise<Section[]> {
  const folder = join(directory, 'logs');
  const files = existsSync(folder) ? (await readdir(folder)).sort() : [];
  const sinceMs = Date.parse(startedAt) + (faults[0]?.effectiveAtMs ?? 0) - 1000;
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  return files.flatMap((file, index) => {
    const text = texts[index] ?? '';
    if (!/Lock owner: |no action\. I am /.test(text)) return [];
    return { title: basename(file, '.log'), foldedIn: ['markdown'], blocks: { code: excerptOf(text, sinceMs) } };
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
    return oneLine(text).slice(0, LINE_LENGTH);
  });
  if (lines.length <= LOG_LINES) return lines;
  const half = LOG_LINES / 2;
  return [...lines.slice(0, half), `… ${lines.length - LOG_LINES} more lines …`, ...lines.slice(-half)];
}
