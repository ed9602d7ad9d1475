import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../../src/audit/result.js';
import { REPORTS, startCli, succeedWithJson } from '../support/cli.js';
import { sshOptions, startDrill, troubleOf, withLab } from '../support/lab.js';
import { expectFailoverAndBack, LEADER_STOPS } from '../support/short-game-day.js';

const OUT = ['--out', join(REPORTS, 'targets')];

it('one lab is audited over SSH, and drilled as a compose project', () =>
  withLab({ name: 'targets' }, async (lab) => {
    const options = ['--static', '--accept', 'no-watchdog=the lab has none', ...OUT];
    const { cluster } = await succeedWithJson<AuditResult>(['audit', ...sshOptions(lab), ...options]);
    for (const { name } of lab.hosts) expect(JSON.stringify(cluster)).toContain(name);
    await expectFailoverAndBack(startCli([...LEADER_STOPS, '--compose', lab.composeFile, '--allow-faults', ...OUT]));
    await expect.poll(() => troubleOf(lab), { timeout: 30_000, interval: 1000 }).toEqual([]);
  }));

it('Patroni in containers on hosts is drilled over SSH', () =>
  withLab({ name: 'targets', shape: 'containers' }, (lab) => expectFailoverAndBack(startDrill(lab, LEADER_STOPS))));
