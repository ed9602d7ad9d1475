import { describe, expect, it } from 'vitest';
import { plainReporter } from '../../verdict/report/live.js';
import { readStoredRun } from './stored-run.js';

const { events } = readStoredRun('leader-kill');

function print(verbose: boolean): string {
  return events
    .map(plainReporter({ verbose, width: 80 }))
    .filter(Boolean)
    .join('\n');
}

describe('the progress of a real run', () => {
  it('has only the fault and the milestones without --verbose', () => {
    const kinds = print(false).match(/(?<=^\+[\d.]+s +)\w+/gm);
    expect(kinds?.join(' ')).toBe('fault proxy leader wait heal leader log heal proxy log log');
    expect(print(true)).toContain('patroni1 DOWN (Layer4 timeout) (4.1 s earlier)');
  });

  it.each([false, true])('fits 80 columns, and its times never go back (verbose: %s)', (verbose) => {
    const text = print(verbose);
    const times = (text.match(/^\+[\d.]+/gm) ?? []).map(Number);
    expect(times.length).toBeGreaterThan(verbose ? 20 : 5);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(text).not.toMatch(/.{81}/);
  });
});
