import { Comparison, exactly } from '../../../core/comparison.js';
import { formatDuration } from '../../../core/units.js';
import type { HarmKind } from '../../hazards/harms.js';
import type { Analysis } from '../analysis.js';
import { describeClient, type ClientOutcome } from '../routes/clients.js';
import { defineCheck, fail, inconclusive, leaderUnread, pass, plural } from './check.js';
import { expectedOf as expectedLoss } from './lost-writes.js';
import { isCutShort } from '../outage/downtime.js';
import { failsPromptly, quoteLastErrors, staysDown } from '../routes/services.js';

const EXPECTED = 'each client as expected';

interface Violation {
  client: ClientOutcome;
  /** The rest of a sentence that begins with the client's name. */
  text: string;
  /** A busy machine cannot explain it. */
  isProof: boolean;
  /** Absent where the client itself is broken. */
  harm?: HarmKind | undefined;
  /** By how much it missed a limit of time. */
  excessMs?: number;
}

/** Whether each client kept running, recovered, and stayed within `expect.clients`. */
export const clients = defineCheck({
  name: 'clients',
  rank: 210,
  failureSummary: 'a driver failed',
  machineCanExplain: (analysis) => !violationsOf(analysis).some(({ isProof, client }) => isProof || client.cause?.bug),
  during: (analysis) => violationsOf(analysis).flatMap(({ client }) => client.outages),
  endless: (analysis) =>
    violationsOf(analysis)
      .flatMap(({ client }) => client.outages)
      .find(({ isOpen }) => isOpen) ?? null,
  abortCanExplain: (analysis, { harms = [] }) => isCutShort(analysis) && harms.every((harm) => harm === 'hang'),
  judge: (analysis) => {
    const all = analysis.clients;
    if (all.length === 0) return null;
    const violations = violationsOf(analysis);
    const bad = [...new Set(violations.map(({ client }) => client))];
    const measured = `${all.length - bad.length} of ${all.length}`;
    const evidence = bad.flatMap((client) => client.evidence);
    const reason = violations.map(describeViolation).join('; ');
    const harms = [...new Set(violations.flatMap(({ harm }) => harm ?? []))];
    const excessMs = Math.max(...violations.map((one) => one.excessMs ?? 0));
    if (bad.length > 0)
      return { ...fail(EXPECTED, measured, reason, evidence), harms, ...(excessMs > 0 && { excessMs }) };
    const unknown = all.find(({ state }) => state === 'unknown');
    if (unknown) return inconclusive(EXPECTED, '–', `the client ${unknown.name} ${describeClient(unknown)}`);
    const unread = all.find(({ service }) => service?.unread !== undefined);
    if (unread)
      return inconclusive(EXPECTED, '–', `the stored ids of ${unread.name} are unknown: ${unread.service?.unread}`);
    return analysis.ledger.truth ? pass(EXPECTED, measured) : inconclusive(EXPECTED, '–', leaderUnread(analysis));
  },
});

function describeViolation({ client, text, isProof }: Violation): string {
  const { name, cause, service, state } = client;
  if (service) return `the service ${name} ${text}${state === 'recovered' ? '' : quoteLastErrors(client)}`;
  return `the client ${name} ${text}${cause && !isProof ? `: ${cause.text}` : ''}`;
}

function violationsOf(analysis: Analysis): Violation[] {
  return analysis.clients.flatMap((client) => violationOf(client, analysis) ?? []);
}

/** The gravest one. */
function violationOf(client: ClientOutcome, analysis: Analysis): Violation | null {
  const { state, lastLines = [], lost, acknowledged } = client;
  const found = (text: string, isProof: boolean, harm: HarmKind | undefined = isProof ? undefined : 'hang') => ({
    client,
    text,
    isProof,
    harm,
  });
  if (state === 'unknown') return null;
  if (state === 'broken' && client.service) return found(describeClient(client), true);
  if (state === 'broken') return found(`${describeClient(client)}; its last line: ${lastLines.at(-1) ?? 'none'}`, true);
  if (lost === acknowledged) return found(`reported ${acknowledged} writes, but the final leader has none`, true);
  const written = analysis.scenario.expect.clients;
  const expected = { ...written?.['all'], ...written?.[client.name] };
  const loss = miss('lost', lost, expected.lost ?? usualLoss(analysis));
  if (loss) return found(loss, true, 'loss');
  const { neverStored = 0 } = client.service ?? {};
  if (neverStored > 0 && expected.lost === undefined)
    return found(`acknowledged ${plural(neverStored, 'write')} while no node took any, and lost them`, true, 'loss');
  const doubled = miss('doubled', client.doubled, expected.doubled ?? exactly(0));
  if (doubled) return found(doubled, true, 'failed-check');
  const mayHang = analysis.scenario.expect.drill?.hungSessions === 'any' && !staysDown(client);
  const { recovers = mayHang ? 'any' : true } = expected;
  if (recovers === true && state !== 'recovered')
    return found(describeClient(client), failsPromptly(client, analysis), 'hang');
  if (recovers === false && state === 'recovered') return found('recovered, which the scenario does not expect', false);
  // An outage without an end keeps no upper limit.
  const isLimited = [expected.outage, expected.excess].some((one) => one instanceof Comparison && !one.holds(Infinity));
  if (state !== 'recovered' && isLimited) return found(describeClient(client), false);
  const text =
    miss('outage', client.outageMs, expected.outage, formatDuration) ??
    miss('excess', client.excessMs, expected.excess, formatDuration) ??
    miss('longestHang', client.longestHangMs, expected.longestHang, formatDuration) ??
    miss('errors', client.errors, expected.errors) ??
    miss('inDoubt', client.inDoubt, expected.inDoubt);
  const excessMs = Math.max(
    measureExcess(client.outageMs, expected.outage),
    measureExcess(client.excessMs, expected.excess),
    measureExcess(client.longestHangMs, expected.longestHang),
  );
  return text ? { ...found(text, false), excessMs } : null;
}

function measureExcess(ms: number, limit: Comparison | 'any' | undefined): number {
  return limit instanceof Comparison && !limit.holds(ms) ? ms - limit.value : 0;
}

/** Where the load may lose nothing, neither may a client. */
function usualLoss(analysis: Analysis): Comparison | 'any' {
  const ofLoad = expectedLoss(analysis);
  return ofLoad instanceof Comparison && ofLoad.holds(0) ? ofLoad : 'any';
}

function miss(
  key: string,
  measured: number | null,
  limit: Comparison | 'any' | undefined,
  format: (value: number) => string = String,
): string | null {
  if (measured === null || !(limit instanceof Comparison) || limit.holds(measured)) return null;
  return `has ${key}: ${format(measured)}, but the scenario expects ${limit.toString()}`;
}
