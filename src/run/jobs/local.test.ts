import { describe, expect, it } from 'vitest';
import { BaselineError, EnvironmentError, InterruptedError, type ChaosError } from '../../core/errors.js';
import type { RunOutcome } from '../run.js';
import { StackPool } from '../stack/stack-pool.js';
import type { Job } from './job.js';
import { LocalExecutor, type LocalOptions, type LocalOutcome } from './local.js';
import { prepareJob } from './prepare.js';
import { describeRepeats } from './repeats.js';

const usual = await prepareJob('leader-stop', { out: 'unused' });
const withDisk = await prepareJob('disk-full', { out: 'unused' });
const fresh = await prepareJob('bootstrap', { out: 'unused' });

function ended(verdict: string, checks: Record<string, string> = {}, failure: ChaosError | null = null): RunOutcome {
  const listed = Object.entries(checks).map(([name, own]) => ({ name, verdict: own }));
  const events = [{ kind: 'waited', what: 'recovered', reached: true }];
  return { result: { verdict, cause: 'why', checks: listed, faults: [{}] }, events, failure } as unknown as RunOutcome;
}

const busy = ended('inconclusive', { machine: 'inconclusive' });

/** Runs jobs whose runs end as `script` says, and pass after that. */
async function execute(jobs: Job[], script: RunOutcome[] = [], options: LocalOptions = {}, project?: object) {
  const context = { signal: new AbortController().signal, log: () => undefined, project } as never;
  let [up, runs] = [0, 0];
  const pool = new StackPool(
    context,
    () => undefined,
    (_options, cleanup) => {
      up += 1;
      cleanup.add('the stack', () => void (up -= 1));
      return Promise.resolve({} as never);
    },
  );
  const executor = new LocalExecutor(context, options, pool, async (run) => {
    await run.stacks?.get({ ...run, fresh: run.scenario.stack.fresh });
    return script[runs++] ?? ended('pass');
  });
  const outcomes: LocalOutcome[] = [];
  await executor.runAll(jobs, { onEnd: (_job, outcome) => void outcomes.push(outcome) });
  await executor.close();
  expect(up).toBe(0);
  const [verdicts, stacks] = [outcomes.map(({ result }) => result.verdict), outcomes.map(({ stack }) => stack)];
  return { runs, verdicts, stacks, repeats: describeRepeats(outcomes) };
}

describe('repeats', () => {
  it('repeats what the machine made inconclusive once, and counts it', async () => {
    const thin = ended('inconclusive', {}, new BaselineError('too thin'));
    expect(await execute([usual, usual], [busy, busy, thin])).toMatchObject({
      runs: 4,
      verdicts: ['inconclusive', 'pass'],
      repeats: ['Repeated 2 runs that a busy machine had made inconclusive.'],
    });
  });

  it.each([
    ['a failure on a busy machine', ended('fail', { machine: 'inconclusive', 'lost-writes': 'fail' })],
    ['an error on a busy machine', ended('error', { machine: 'inconclusive' }, new EnvironmentError('no leader'))],
    ['another doubt', ended('inconclusive', { machine: 'pass', observation: 'inconclusive' })],
    ['an interruption', ended('inconclusive', { machine: 'inconclusive' }, new InterruptedError('SIGINT'))],
    ['a split-brain before a late fault', ended('inconclusive', { 'stale-writes': 'fail' }, new BaselineError('late'))],
  ])('lets %s stand', async (_what, outcome) => {
    expect(await execute([usual], [outcome])).toMatchObject({ runs: 1, repeats: [] });
  });

  it("repeats nothing on a kept stack or on the user's project", async () => {
    expect((await execute([usual], [busy], { keep: true })).runs).toBe(1);
    expect((await execute([usual], [busy], {}, { findFor: () => ({}), close: () => undefined })).runs).toBe(1);
  });
});

describe('stacks', () => {
  const stacksOf = async (jobs: Job[], script: RunOutcome[] = []) =>
    (await execute(jobs, script, { reuseStacks: true })).stacks;

  it('keeps loaded data across cells and after a slow round, but not after a loss or for other data', async () => {
    const loaded = await prepareJob('leader-stop', { out: 'unused', data: '1GB' });
    const other = await prepareJob('leader-stop', { out: 'unused', data: '2GB' });
    const script = [ended('fail', { 'write-outage': 'fail' }), ended('fail', { 'lost-writes': 'fail' })];
    expect(await stacksOf([loaded, { ...loaded, stackGroup: 'ttl=30' }])).toEqual([1, 1]);
    expect(await stacksOf([loaded, loaded, loaded, other], script)).toEqual([1, 1, 2, 3]);
  });

  it('keeps a twin after a drill that was only slow', async () => {
    const drill = { ...usual, scenario: { ...usual.scenario, isBuiltIn: true } };
    const script = [ended('fail', { 'write-outage': 'fail' }), ended('fail', { 'lost-writes': 'fail' })];
    expect(await stacksOf([drill, drill, drill], script)).toEqual([1, 1, 2]);
  });

  it('are shared on request, by jobs that need the same one', async () => {
    expect(await stacksOf([usual, withDisk, fresh, usual])).toEqual([1, 1, 1, 2]);
    expect((await execute([usual, usual])).stacks).toEqual([0, 0]);
  });

  it('are replaced after a failure or an error, for a fresh one, and between groups', async () => {
    const script = [ended('fail'), ended('error', {}, new EnvironmentError('no leader'))];
    expect(await stacksOf([usual, usual, usual, usual], script)).toEqual([1, 2, 3, 3]);
    expect(await stacksOf([fresh, fresh])).toEqual([1, 2]);
    expect(await stacksOf(['a', 'a', 'b'].map((stackGroup) => ({ ...usual, stackGroup })))).toEqual([1, 1, 2]);
  });
});

it('stops at the first job that does not pass, on request', async () => {
  const { verdicts } = await execute([usual, usual, usual], [ended('pass'), ended('fail')], { bail: true });
  expect(verdicts).toEqual(['pass', 'fail']);
});
