import { z } from 'zod';
import { Duration } from '../../../core/duration.js';
import { parsed } from '../../../core/parsed.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

const UNIT_S: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3600, d: 86_400 };
const LONGEST_S = 3650 * 86_400;

/** Parses "-5min", "+1.5h" or "30s" to a signed length of whole seconds; null for anything else. */
export function jumpFrom(text: string): Duration | null {
  const [, number, unit = ''] = /^([+-]?\d+(?:\.\d+)?)\s*(s|min|h|d)$/.exec(text.trim()) ?? [];
  const ms = Math.round(Number(number) * (UNIT_S[unit] ?? Number.NaN) * 1000);
  return ms !== 0 && ms % 1000 === 0 && Math.abs(ms) <= LONGEST_S * 1000 ? new Duration(ms, text) : null;
}

export const clockJump = defineFault({
  name: 'clock-jump',
  description:
    'Moves the wall clock of Patroni and PostgreSQL. When the fault is healed, the clock is corrected and ' +
    'Patroni is restarted.',
  parameters: z.strictObject({
    by: parsed(jumpFrom, 'expected whole seconds from 1s to 3650d, forward or back: +30s, -5min, +2h, -1d').describe(
      'How far the clock jumps: +2h is forward, and -5min is back.',
    ),
  }),
  // Programs in Go, such as etcd, read the clock past the C library.
  targets: ['patroni'],
  peers: [],
  needs: [
    {
      name: 'clock-jump (LD_PRELOAD, /dev/shm)',
      how: { script: 'LD_PRELOAD=libm.so.6 grep -q "/libm[.-]" /proc/self/maps && touch /dev/shm/trial' },
    },
  ],
  addOns: { clock: true },
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: { by: '+5min' } }, { with: { by: '-5min' } }],
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: true,
    stackable: true,
    exclusiveKey: 'clock',
    answer: null,
    failureMode: notPredicted,
  }),
});
