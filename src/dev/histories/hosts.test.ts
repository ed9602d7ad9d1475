import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { judge } from '../../verdict/judge/judge.js';
import { scenarioSchema } from '../../scenario/file/schema.js';

/** Judges a real run on the lab, whose hosts each carry Patroni, etcd and HAProxy. */
function judged(name: string) {
  const file = readFileSync(new URL(`hosts-${name}.json.gz`, import.meta.url));
  const { scenario, events } = JSON.parse(gunzipSync(file).toString()) as { scenario: unknown; events: HistoryEvent[] };
  return judge(scenarioSchema.parse(scenario), events);
}

it('a host that is cut off takes writes through its own HAProxy, and its log shows the rewind', () => {
  const { verdict, headline, faults, rejoin, checks } = judged('leader-network-loss');
  expect([verdict, rejoin.means]).toEqual(['pass', 'rewind']);
  expect(faults.map(({ node, beside }) => `${node} ${beside}`)).toEqual([
    'db2 undefined',
    'db2-etcd db2',
    'db2-haproxy db2',
  ]);
  expect(checks.find(({ name }) => name === 'write-outage')?.expected).toBe('2.50 s … 27.4 s (predicted)');
  expect(headline).toContain(
    '69 acknowledged writes were lost. Clients still reached db2 through db2-haproxy on the same host, and wrote there for 7.07 s',
  );
});

it('the loss of the quorum hits etcd alone, and every PostgreSQL is seen read-only', () => {
  const { verdict, faults, checks } = judged('etcd-quorum-loss');
  expect(verdict).toBe('pass');
  expect(faults.map(({ node }) => node).sort()).toEqual(['db1-etcd', 'db2-etcd']);
  expect(checks.find(({ name }) => name === 'read-only')?.measured).toMatch(/^db1 after 7\.02 s .* db2 .* db3 /);
});
