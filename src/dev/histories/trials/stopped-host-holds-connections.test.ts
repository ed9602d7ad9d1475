import { expect, it } from 'vitest';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import { readStoredRun } from '../stored-run.js';

/** Writes were down for 2.1 s, but three connections waited for 5.1 s, until HAProxy dropped the stopped host. */
function findFix(rtoMs: number) {
  const { scenario, events } = readStoredRun('trials/stopped-host-holds-connections');
  const expected = { ...scenario.expect, writeOutage: `<= ${rtoMs}ms` };
  const { causes } = judge(scenarioSchema.parse({ ...scenario, expect: expected, userOptions: { rtoMs } }), events);
  return causes?.flatMap(({ fixes = [] }) => fixes)[0];
}

it.for([
  [2000, 5000],
  [4000, undefined],
] as const)("shortens HAProxy's checks of a silent server for an RTO of %i ms", ([rtoMs, raisedMs]) => {
  const { edits, outage, rtoMs: advisedMs } = findFix(rtoMs) ?? {};
  expect({ outage, advisedMs }).toEqual({ outage: { nowMs: 8000, worstMs: 4000 }, advisedMs: raisedMs });
  expect(edits).toContainEqual({ of: 'proxy', port: 'write', option: 'inter', value: '1s' });
});

// HAProxy can need 8 s to drop the stopped host. Whether a connection arrives before that is luck.
it.for([
  [4000, 'fail'],
  [9000, 'pass'],
] as const)('a run that met no such connection has the same verdict under an RTO of %i ms: %s', ([rtoMs, verdict]) => {
  const { scenario, events } = readStoredRun('trials/stopped-host-holds-connections');
  const expected = { ...scenario.expect, writeOutage: `<= ${rtoMs}ms` };
  const asked = scenarioSchema.parse({ ...scenario, expect: expected, userOptions: { rtoMs } });
  const lucky = events.filter((one) => one.kind !== 'untimed-connect' || one.t - one.startMs < 1000);
  const judgeOutage = (kept: typeof events) => judge(asked, kept).checks.find(({ name }) => name === 'write-outage');
  expect([judgeOutage(lucky)?.verdict, judgeOutage(events)?.verdict]).toEqual([verdict, verdict]);
});
