import { expect, it } from 'vitest';
import { PROJECT } from '../../../targets/compose/testing/description.js';
import { indexFacts } from '../events/facts.js';
import { harnessLoadOf } from './harness-load.js';
import { scenario } from '../../judge/testing/cases.js';
import { withSessions } from '../../judge/testing/red-server-sessions.js';

const own = scenario();
const facts = indexFacts(withSessions(416).events(), own.load);
const mostAtServer = (change: Partial<Parameters<typeof harnessLoadOf>[0]>) =>
  harnessLoadOf({ facts, scenario: own, ...change })?.maxServerSessions;

it('judges the sessions at a server where all of them are those of a load with the usual time-out', () => {
  expect(mostAtServer({})).toBe(54);
  const shorter = `${own.load.statementTimeout.ms - 1}ms`;
  expect(mostAtServer({ scenario: scenario({ load: { statementTimeout: shorter } }) })).toBeNull();
});

it('does not judge them where other clients are counted, or those of PgBouncer', () => {
  expect(mostAtServer({ scenario: { ...own, stack: { ...own.stack, project: PROJECT } } })).toBeNull();
  const pgbouncer = {
    host: 'haproxy',
    poolMode: 'session',
    serverConnectTimeoutMs: 2_000,
    serverLoginRetryMs: 1_000,
    queryWaitTimeoutMs: 120_000,
  };
  const config = facts.config && { ...facts.config, pgbouncer };
  expect(mostAtServer({ facts: { ...facts, config } })).toBeNull();
});
