import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';

/** HAProxy checks patroni1 last on port 5000, long after the stack is up. The tag keeps that node a replica. */
const SCENARIO = `
name: slow-checks
title: HAProxy checks its servers every 20 s
stack:
  profile: fast
  settings: { haproxyInter: 20s }
  tags: { patroni1: { nofailover: true } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - wait: 1s
expect: { leader: stays, writeOutage: any, misroutes: 0 }
`;

it('the load begins only when a proxy with slow checks has checked every server', async () => {
  mkdirSync(REPORTS, { recursive: true });
  const file = join(REPORTS, 'slow-checks.yaml');
  writeFileSync(file, SCENARIO);
  const { stdout, stderr } = await startCli(['run', file, '--out', join(REPORTS, 'slow-checks'), '--json']);
  const { checks } = JSON.parse(stdout) as RunResult;
  expect(
    checks.find(({ name }) => name === 'misroutes'),
    stderr,
  ).toMatchObject({ verdict: 'pass' });
});
