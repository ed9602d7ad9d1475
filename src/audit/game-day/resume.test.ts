import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { StateReading } from '../../cluster/state/reading.js';
import { configurationOf, readingOf, serverOf } from '../../cluster/state/testing/reading.js';
import { compareAcross, loadReadings, mergePlans, storeReading } from './resume.js';

it('finds what was lost between two commands, and stores no secret', async () => {
  const config = { postgresql: { parameters: { archive_command: 'CANARY' } } };
  const read = (alterSystem: Record<string, string>, statisticsSince: number): StateReading =>
    readingOf(
      { db2: { configuration: configurationOf({ alterSystem }), server: serverOf({ statisticsSince }) } },
      { config },
    );
  const directory = mkdtempSync(join(tmpdir(), 'drill-'));
  await storeReading(directory, read({ work_mem: '9MB', 'app.key': '(hidden 0a0a0a)' }, 1));
  expect(readFileSync(join(directory, 'readings.json'), 'utf8')).not.toContain('CANARY');
  const seen = [
    { kind: 'slots', text: 'A slot is gone.' },
    { kind: 'replicas', text: 'db2 does not stream.' },
  ];
  const now = read({ 'app.key': '(hidden 1b1b1b)' }, 2);
  expect(compareAcross(loadReadings(directory), now, seen).map(({ text }) => text)).toEqual([
    'The ALTER SYSTEM of work_mem on db2 was 9MB, and is not set.',
    expect.stringContaining('were reset on db2.'),
    'A slot is gone.',
  ]);
  expect(compareAcross([], now, seen)).toEqual(seen);
});

it('keeps what an earlier plan has announced', () => {
  const table = { text: 'A table.', consent: 'table:a', lacksConsent: false, drills: ['a'] };
  const slot = { text: 'A slot.', consent: 'slot:b', lacksConsent: false, drills: ['b'] };
  expect(mergePlans([table, { ...slot, lacksConsent: true }], [slot])).toEqual([table, slot]);
});
