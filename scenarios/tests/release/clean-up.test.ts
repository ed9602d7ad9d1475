import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readHistory } from '../../../src/history/read.js';
import { lastStarted, startedUntil } from '../support/interrupt.js';
import { leftBy } from '../support/engine.js';
import { withReducedLoad } from '../support/reduced-load.js';

describe('what a run leaves behind', () => {
  it('Ctrl-C in the middle of a fault heals, takes the stack down, writes what there is, and exits 130', async () => {
    const { child } = await startedUntil(/effective/, [withReducedLoad('leader-network-loss')]);
    // As where it is read by a `tee` that dies of the same Ctrl-C.
    child.stderr.destroy();
    child.kill('SIGINT');
    expect((await child).exitCode).toBe(130);
    expect(await leftBy(child.pid)).toEqual([]);
    const run = lastStarted('leader-network-loss');
    for (const file of ['run.json', 'report.html', 'report.md', 'junit.xml'])
      expect(existsSync(join(run, file)), file).toBe(true);
    const events = await readHistory(join(run, 'history.ndjson'));
    expect(events.some((event) => event.kind === 'fault' && event.stage === 'healed')).toBe(true);
    expect(events.find((event) => event.kind === 'aborted')).toMatchObject({ reason: 'interrupted' });
  });
});
