import { expect, it } from 'vitest';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import { readStoredRun } from '../stored-run.js';

// Two switchovers with inter 3s and fall 3. The old leader is back as a replica before HAProxy has dropped it.
// The limit is 8 s in the first, whose writers fail for 7.8 s, and 7 s in the second.
it.each([
  ['old-leader-refuses-briefly', 10.3],
  ['old-leader-refuses', 10.4],
])("%s counts HAProxy's checks at their worst, and shortens them", (name, worstS) => {
  const { scenario, events } = readStoredRun(`trials/${name}`);
  const { checks, outages, causes } = judge(scenarioSchema.parse(scenario), events);
  expect(checks.find((check) => check.name === 'write-outage')?.verdict).toBe('fail');
  expect((outages.find(({ kind }) => kind === 'route')?.worstMs ?? 0) / 1000).toBeCloseTo(worstS, 1);
  const edits = causes?.flatMap(({ fixes = [] }) => fixes.flatMap((fix) => fix.edits ?? []));
  expect(edits).toContainEqual(expect.objectContaining({ of: 'proxy', option: 'fastinter' }));
});

// Whether the old leader is back before HAProxy drops it, and gets a session then, is luck.
it.each([
  [8000, 'fail'],
  [15_000, 'pass'],
])('a run without such a writer has the same verdict under an RTO of %i ms: %s', (rtoMs, verdict) => {
  const { scenario, events } = readStoredRun('trials/old-leader-refuses-briefly');
  const asked = scenarioSchema.parse({ ...scenario, userOptions: { rtoMs } });
  const lucky = events.filter((one) => one.kind !== 'write' || !one.inRecovery);
  const judgeOutage = (kept: typeof events) => judge(asked, kept).checks.find(({ name }) => name === 'write-outage');
  expect([judgeOutage(lucky)?.verdict, judgeOutage(events)?.verdict]).toEqual([verdict, verdict]);
});
