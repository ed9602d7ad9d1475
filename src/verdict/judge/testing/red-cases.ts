import type { Scenario } from '../../../scenario/file/schema.js';
import type { CheckVerdict } from '../../checks/result.js';
import { leaderKill } from './cases.js';
import { type HistoryBuilder } from './history.js';
import { AMCHECK } from './red-amcheck.js';
import { ANSWERS } from './red-answers.js';
import { LEFTOVERS } from './red-leftovers.js';
import { ROUTES } from './red-routes.js';
import { TWO_HOLDERS } from './red-two-holders.js';
import { SUBSCRIBER } from './red-subscriber.js';
import { WRITE_OUTAGE } from './red-write-outage.js';
import { READS } from './red-reads.js';
import { STALE_READS } from './red-stale-reads.js';
import { WRITES } from './red-writes.js';
import { CLUSTER } from './red-cluster.js';
import { MEASUREMENT } from './red-measurement.js';
import { MACHINE } from './red-machine.js';
import { ARCHIVE, ARCHIVING } from './red-archive.js';
import { WATCHDOG_RESETS } from './red-watchdog.js';
import { STEPS } from './red-steps.js';
import { DRILLS } from './red-drills.js';
import { CLIENTS } from './red-clients.js';
import { CONFIGURATION } from './red-configuration.js';

/** A history and what a check has to find in it. */
export interface RedCase {
  what: string;
  scenario?: Scenario;
  history: () => HistoryBuilder;
  verdict: CheckVerdict;
  reason?: RegExp;
}

/**
 * By check: histories that it must fail, and histories that it must find inconclusive. The passing cases are whole
 * runs, in judge.test.ts.
 */
const ORDINARY: Record<string, RedCase[]> = {
  ...WRITE_OUTAGE,
  ...READS,
  ...WRITES,
  ...CLUSTER,
  ...MEASUREMENT,
  ...MACHINE,
  assertions: [
    {
      what: 'a test that failed on a sound cluster',
      history: () =>
        leaderKill().add({ kind: 'test-failed', t: 9000, unc: 0, src: 'test', errors: [{ message: 'charged twice' }] }),
      verdict: 'fail',
      reason: /The test failed: charged twice/,
    },
  ],
  answers: ANSWERS,
  configuration: CONFIGURATION,
  steps: STEPS,
  'nothing-left-behind': LEFTOVERS,
  'stale-reads': STALE_READS,
  routes: ROUTES,
  clients: CLIENTS,
  'two-holders': TWO_HOLDERS,
  amcheck: AMCHECK,
  archive: ARCHIVE,
  archiving: ARCHIVING,
  'watchdog-resets': WATCHDOG_RESETS,
  subscriber: SUBSCRIBER,
};

/** Those of all checks, with the cases for the limits that drills write. */
export const RED_CASES: Record<string, RedCase[]> = Object.fromEntries(
  Object.keys({ ...ORDINARY, ...DRILLS }).map((name) => [name, [...(ORDINARY[name] ?? []), ...(DRILLS[name] ?? [])]]),
);
