import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { resolveChoices } from '../../commands/request/choices.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { readStoredRun } from '../../dev/histories/stored-run.js';
import { findScenario } from '../../scenario/file/find.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { judge } from '../../verdict/judge/judge.js';
import { leaderKill } from '../../verdict/judge/testing/cases.js';
import { judgeNamed } from '../../verdict/judge/testing/judge-named.js';
import { timeOutage } from '../../verdict/judge/testing/timed-outage.js';
import { findForegone } from '../../verdict/report/result/before-run.js';
import { above, all, drop, replace, writeCluster, type Change } from '../testing/sample.js';

async function prepare(change: Change, options: object) {
  const folder = writeTree({});
  writeCluster(folder, { change });
  return loadToRun(await findScenario('leader-kill'), await resolveChoices({ config: [folder], ...options }));
}

const listFixes = async (change: Change, options: object) => findForegone(await prepare(change, options))?.fixes ?? [];
const LOCAL_LIMIT = all(drop('max_connections'), above('unix_socket_directories', 'max_connections: 400'));

describe('a fix beside --set', () => {
  it.for([
    ['ttl=60', { rtoMs: 45_000 }, /`ttl: 20` \(.*db1\.yml:19.*--set ttl=60/],
    ['synchronous_mode=off,synchronous_mode_strict=off', { rpoMs: 0 }, /`synchronous_mode: true` \(.*db1\.yml:23/],
  ] as const)('asks nothing of files that only %s makes miss', async ([set, limits, written]) => {
    const [fix, ...others] = await listFixes(all(), { ...limits, set: set.split(',') });
    expect(fix?.changes.join(' ')).toMatch(written);
    expect([fix?.edits, fix?.apply, others]).toEqual([undefined, undefined, []]);
  });

  it('says the same after a run has measured the miss', async () => {
    const events = timeOutage({ config: { patroni: { ttlMs: 60_000 } }, keyGone: 60_000 }).events();
    const [cause] = judgeNamed(await prepare(all(), { rtoMs: 45_000, set: ['ttl=60'] }), events).causes ?? [];
    expect(cause?.explanation).toContain('in place of your 20');
    expect(cause?.fixes?.map(({ edits, apply, set }) => [edits, apply, set])).toEqual([
      [undefined, undefined, ['ttl=20']],
    ]);
  });

  it('still changes files that miss the limit by themselves', async () => {
    const [fix] = await listFixes(replace('ttl: 20', 'ttl: 90'), { rtoMs: 45_000, set: ['ttl=60'] });
    expect(fix?.edits).toMatchObject([{ path: ['ttl'] }]);
  });

  it('never makes a timer of the files longer', async () => {
    const timers = fc.record({ ttl: fc.integer({ min: 20, max: 70 }), loop_wait: fc.integer({ min: 1, max: 2 }) });
    const set = fc.record({ ttl: fc.integer({ min: 45, max: 90 }), loop_wait: fc.integer({ min: 1, max: 20 }) });
    const property = fc.property(timers, set, async (written: Record<string, number>, chosen) => {
      const change = replace(/ttl: 20\n.*/g, `ttl: ${written['ttl']}\n    loop_wait: ${written['loop_wait']}`);
      const pairs = Object.entries(chosen).map(([name, value]) => `${name}=${value}`);
      const fixes = await listFixes(change, { rtoMs: 45_000, set: pairs });
      expect(fixes).not.toEqual([]);
      for (const edit of fixes.flatMap(({ edits = [] }) => edits))
        expect(edit.of === 'dynamic' && Number(edit.value) >= (written[edit.path.join()] ?? Infinity)).toBe(false);
    });
    await fc.assert(property, { seed: 5, numRuns: 10 });
  });
});

it('asks for no three members of etcd in a cluster that has them', () => {
  const { scenario, events } = readStoredRun('causes/two-of-three-hosts-off');
  const { remedy } = judge(scenarioSchema.parse(scenario), events).causes?.[0] ?? {};
  expect(remedy).toMatch(/^(?!.*three).*Bring members/);
});

describe('a setting that Patroni ignores', () => {
  it('is named by a pass, with its line', async () => {
    const { notTested } = judgeNamed(await prepare(LOCAL_LIMIT, {}), leaderKill().events());
    expect(notTested).toContainEqual(
      expect.objectContaining({
        text: expect.stringContaining('max_connections') as string,
        at: [expect.stringMatching(/db1.yml:\d+/)],
      }),
    );
  });

  it('is named by the fix that asks for it', async () => {
    const change = all(drop('synchronous_mode'), above('scope', 'synchronous_mode: true'));
    const [fix] = await listFixes(change, { rpoMs: 0 });
    expect(fix?.changes.at(-1)).toMatch(/only in the dynamic configuration.*db1\.yml:2,/);
  });

  it('is the cause of an outage that its default has caused, and the fix moves it', async () => {
    const { filesSay } = await prepare(LOCAL_LIMIT, {});
    const { scenario, events } = readStoredRun('causes/ignored-max-connections');
    const stored = scenarioSchema.parse({ ...scenario, filesSay: { ...filesSay, warnings: [], doubts: [] } });
    const [cause] = judge(stored, events).causes ?? [];
    expect(cause?.mistake).toMatchObject({ rule: 'ignored-settings', at: { length: 3 } });
    expect(cause?.fixes).toMatchObject([
      {
        changes: [expect.stringContaining('under bootstrap.dcs.postgresql.parameters in')],
        set: ['postgresql.parameters.max_connections=400'],
        apply: [expect.stringContaining('edit-config'), expect.stringContaining('restart PostgreSQL')],
      },
    ]);
  });
});
