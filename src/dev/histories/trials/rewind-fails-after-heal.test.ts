import { expect, it } from 'vitest';
import { scenarioSchema } from '../../../scenario/file/schema.js';
import { judge } from '../../../verdict/judge/judge.js';
import { readStoredRun } from '../stored-run.js';

// One host had all nodes, so only the heal ended the outage. Then pg_rewind failed at the socket in the data directory.
const { scenario, events } = readStoredRun('trials/rewind-fails-after-heal');
const { causes = [], nodeErrors, seen = [], notTested = [] } = judge(scenarioSchema.parse(scenario), events);

it('does not explain an outage by an error that began after it', () => {
  expect(nodeErrors).toMatchObject([{ node: 'db1', cannotStart: true }]);
  expect(causes[0]).toMatchObject({ check: 'write-outage', mistake: { rule: 'nodes-on-one-host' } });
  expect(causes[0]?.errors).toBeUndefined();
});

it('lists a weakness as seen if a node has logged it, although the wait for that node was cut short', () => {
  expect({ seen: seen.map(({ at }) => at), notTested: notTested.flatMap(({ at }) => at ?? []) }).toEqual({
    seen: [['patroni.yml:26']],
    notTested: [],
  });
});

it('does not blame the ttl for the time in which the only member of the DCS was dead', () => {
  expect(causes[0]?.timeSpent).toBeUndefined();
});
