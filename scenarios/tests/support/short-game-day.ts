import { expect } from 'vitest';
import type { AuditResult } from '../../../src/audit/result.js';
import type { startCli } from './cli.js';

/** The shortest game day that reads a cluster's files, stops a program there, and starts it again. */
export const LEADER_STOPS = ['drill', '--drills', 'leader-stop', '--json'];

export async function expectFailoverAndBack(gameDay: ReturnType<typeof startCli>): Promise<void> {
  const { stdout, stderr } = await gameDay;
  const { drills, closing, record } = JSON.parse(stdout) as AuditResult;
  expect({ drills, closing }, stderr).toMatchObject({
    drills: [{ name: 'leader-stop', state: 'passed' }],
    closing: { name: 'lead-returns', state: 'passed' },
  });
  expect(record?.leader.after).toBe(record?.leader.before);
}
