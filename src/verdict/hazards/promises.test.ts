import { describe, expect, it } from 'vitest';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { PATRONI } from '../../rules/testing/cluster.js';
import { promisesOf, type Configuration, type Promises } from './promises.js';

const SYNC = { ...PATRONI, synchronousMode: true };
const STRICT = { ...SYNC, synchronousModeStrict: true };
const NOFAILOVER = { nofailover: true };

function nodes(...tags: object[]): Configuration['nodes'] {
  return tags.map((one, index) => ({ name: `db${index + 1}`, label: `db${index + 1}`, tags: readTags(one) }));
}

function promised(given: Partial<Configuration>): Promises {
  return promisesOf({ patroni: PATRONI, version: '4.0.7', nodes: nodes({}, {}, {}), ...given });
}

describe('promisesOf', () => {
  it.for<[string, Partial<Configuration>, Partial<Promises>]>([
    ['what is not known', {}, { fences: undefined, rejoins: undefined, dcsSurvivesMember: undefined }],
    ['asynchronous replication', { hasWatchdog: false }, { keepsWrites: false, fences: false, failsOver: true }],
    ['synchronous mode', { patroni: SYNC, hasWatchdog: false }, { keepsWrites: true, fencesKilledPatroni: true }],
    ['commits that do not wait', { patroni: SYNC, commitsWait: false }, { keepsWrites: false }],
    ['strict mode with three nodes', { patroni: STRICT }, { writesWithoutNode: true }],
    ['strict mode with two', { patroni: STRICT, nodes: nodes({}, {}) }, { writesWithoutNode: false }],
    ['nofailover on all nodes', { nodes: nodes(NOFAILOVER, NOFAILOVER) }, { failsOver: false }],
    ['a replica of priority 0', { nodes: nodes({}, { failover_priority: 0 }) }, { failsOver: false }],
    ['nosync in synchronous mode', { patroni: SYNC, nodes: nodes({}, { nosync: true }) }, { failsOver: false }],
    ['nosync without it', { nodes: nodes({}, { nosync: true }) }, { failsOver: true }],
    [
      'a margin of one loop',
      { hasWatchdog: true, watchdogMarginMs: PATRONI.loopWaitMs },
      { fences: true, fencesKilledPatroni: false },
    ],
    ['a wider one', { hasWatchdog: true, watchdogMarginMs: PATRONI.loopWaitMs + 1000 }, { fencesKilledPatroni: true }],
    ['a DCS of two', { dcsMembers: 2 }, { dcsSurvivesMember: false }],
    ['a DCS of three', { dcsMembers: 3 }, { dcsSurvivesMember: true }],
    ['a rewind without hints', { rewind: 'no-hints' }, { rejoins: false }],
    ['a new copy in its place', { rewind: 'clones' }, { rejoins: true }],
  ])('judges %s', ([, given, expected]) => {
    expect(promised(given)).toMatchObject(expected);
  });

  it.for<[string, number | undefined]>([
    ['/replica', Infinity],
    ['/replica?tag_zone=a&lag=10kB', 10_240],
    ['/sync?lag=1MB', 1024 ** 2],
    ['/read-only-quorum?lag=100', 100],
    ['/replica?lag=1mb', Infinity],
    ['/health?lag=1MB', Infinity],
    ['/primary', undefined],
  ])('finds the limit of lag in %s', ([path, bytes]) => {
    const proxy = { rwCheck: 'GET /primary', roCheck: `GET ${path}` } as Configuration['proxy'];
    expect(promised({ proxy }).readLagBytes).toBe(bytes);
  });
});
