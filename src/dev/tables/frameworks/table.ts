import type { ClientOutcome } from '../../../verdict/measure/routes/clients.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { FRAMEWORKS, type Framework } from './plan.js';

/** A service that is down for this much longer than the cluster needs its remedy. */
const BAD_EXCESS_MS = 5000;

/** A column for each run, and a row for each framework. */
export function formatTable(results: readonly RunResult[]): string {
  const head = ['outage of', ...results.map(({ title }) => title), 'the setting that mends it'];
  const cluster = ['the cluster', ...results.map(({ timings }) => formatSeconds(timings.writeOutageMs ?? 0)), ''];
  const rows = [head, head.map(() => '---'), cluster, ...FRAMEWORKS.map((one) => formatRow(one, results))];
  return rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function formatRow({ name, title, remedy }: Framework, results: readonly RunResult[]): string[] {
  const cells = results.map((result) => {
    const plain = findClient(result, name);
    if (!isBad(plain)) return formatOutage(plain);
    return `**${formatOutage(plain)}**, mended ${formatOutage(findClient(result, `${name}-mended`))}`;
  });
  const needsRemedy = results.some((result) => isBad(findClient(result, name)));
  return [`[${title}](../../compose/examples/services/${name})`, ...cells, needsRemedy ? remedy : ''];
}

function findClient({ clients, scenario }: RunResult, name: string): ClientOutcome {
  const client = clients?.find((one) => one.name === name && one.state !== 'unknown');
  if (!client) throw new Error(`the run ${scenario} has not measured ${name}: remove its folder`);
  return client;
}

function isBad({ state, excessMs }: ClientOutcome): boolean {
  return state !== 'recovered' || excessMs > BAD_EXCESS_MS;
}

function formatOutage({ state, outageMs, outlastedFault }: ClientOutcome): string {
  if (state === 'broken') return 'exits';
  return `${state === 'not-recovered' || outlastedFault ? '> ' : ''}${formatSeconds(outageMs)}`;
}

function formatSeconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
