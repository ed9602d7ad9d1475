import { describe, expect, it } from 'vitest';
import { judge } from '../judge/judge.js';
import { askWorstCase, FAULT_MS, timeOutage } from '../judge/testing/timed-outage.js';
import { findCheck } from './index.js';

interface Given {
  rtoMs: number;
  /** That of the load. */
  timeoutMs?: number;
  /** That of `--client-timeout`. */
  statedMs?: number;
  /** For how long one writer waited at the dead leader. */
  hangMs?: number;
  router?: string;
}

/** Writes are back after 30.6 s, and after 33.1 s at worst. */
function ask({ rtoMs, timeoutMs, statedMs, hangMs, router = 'libpq' }: Given) {
  const route = { name: router, router, write: '', read: '', connectTimeoutMs: 2000, writeTimeoutMs: timeoutMs };
  const timing = { config: { route, patroni: { synchronousMode: true } }, firstWrite: 30_600, healing: 70_000 };
  const run = timeOutage(timing);
  const write = { kind: 'write', src: 'writer-0', unc: 0, writer: 0, seq: 99_999, startMs: FAULT_MS, stage: 'execute' };
  if (hangMs) run.add({ ...write, t: FAULT_MS + hangMs, outcome: 'indeterminate', code: 'TIMEOUT' });
  const events = run.events().map((event) => {
    if (event.kind === 'run-start') return { ...event, load: { ...event.load, writers: 4 } };
    return event.kind === 'config' ? { ...event, haproxy: undefined } : event;
  });
  return judge(askWorstCase(rtoMs, timing, { userOptions: { rtoMs, clientTimeoutMs: statedMs } }), events);
}

const listEdits = ({ causes = [] }: ReturnType<typeof ask>) =>
  causes.flatMap(({ fixes = [] }) => fixes.flatMap(({ edits = [] }) => edits));

describe.each([
  ['a list of hosts', { router: 'libpq', isHanging: true }],
  ['a list of hosts, where no session happened to hang', { router: 'libpq', isHanging: false }],
  ['a Service', { router: 'kube-service', isHanging: true }],
])('with %s', (_what, { router, isHanging }) => {
  const askWith = (rtoMs: number, timeoutMs: number, statedMs?: number) =>
    ask({ rtoMs, timeoutMs, statedMs, router, hangMs: isHanging ? timeoutMs : undefined });
  const findVerdict = (result: ReturnType<typeof ask>) => findCheck(result.checks, 'hung-sessions')?.verdict ?? 'pass';

  it('our timeout within the limit is only named', () => {
    const result = askWith(45_000, 41_000);
    expect([findVerdict(result), result.questions]).toEqual(['pass', undefined]);
    expect(result.notTested?.map(({ text }) => text)).toEqual([expect.stringContaining('41 s')]);
  });

  it('our timeout beyond the limit is a question, and gets no fix of the timers', () => {
    const result = askWith(40_000, 41_000);
    expect([findCheck(result.checks, 'write-outage')?.verdict, findVerdict(result)]).toEqual(['pass', 'inconclusive']);
    expect(result.questions?.map(({ ifSo }) => ifSo?.line)).toEqual(['--client-timeout 20s']);
    expect(listEdits(result)).toEqual([]);
  });

  it("the user's own timeout decides", () => {
    const [long, short] = [askWith(40_000, 41_000, 41_000), askWith(40_000, 35_000, 35_000)];
    expect([findVerdict(long), findVerdict(short)]).toEqual(['fail', 'pass']);
    expect([long.questions, short.notTested, listEdits(long)]).toEqual([undefined, undefined, []]);
  });
});

it('fails clients without a timeout at a Service, and names it beside the outage of the cluster', () => {
  const { checks, remedy } = ask({ rtoMs: 40_000, statedMs: 0, hangMs: 42_000, router: 'kube-service' });
  expect(findCheck(checks, 'hung-sessions')).toMatchObject({
    verdict: 'fail',
    reason: expect.stringMatching(/30\.6 s.*Service/) as string,
  });
  expect(remedy).toContain('timeout');
});

it.for([
  [undefined, 5000, 'pass'],
  [0, undefined, 'fail'],
] as const)('a connection that hangs at a Service, with --client-timeout %s', ([statedMs, writeTimeoutMs, verdict]) => {
  const route = { name: 'service', router: 'kube-service', write: '', read: '', writeTimeoutMs };
  const timing = { config: { route }, firstWrite: 30_600, healing: 70_000 };
  const hang = { kind: 'untimed-connect', unc: 0, src: 'untimed', port: 'write', outcome: 'failed' };
  const run = timeOutage(timing).add({ ...hang, startMs: FAULT_MS + 300, t: FAULT_MS + 53_000 });
  const scenario = askWorstCase(45_000, timing, { userOptions: { rtoMs: 45_000, clientTimeoutMs: statedMs } });
  expect(findCheck(judge(scenario, run.events()).checks, 'never-answered')?.verdict).toBe(verdict);
});
