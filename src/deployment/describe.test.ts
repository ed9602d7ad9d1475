import { expect, it } from 'vitest';
import { formatWarning } from './describe.js';
import { requirement } from './fix.js';
import { setDynamic } from '../cluster/source/edit.js';

it('prints advice only with its precondition and cost', () => {
  const fix = {
    edits: [setDynamic('pause', false)],
    preconditions: [requirement('The work is over.')],
    cost: 'It acts.',
  } as const;
  expect(formatWarning({ text: 'paused' })).toBe('paused');
  expect(formatWarning({ text: 'paused', fix })).toBe(
    'paused. Fix: `patronictl resume`. Check first: The work is over. Cost: It acts.',
  );
});
