import { expect, it } from 'vitest';
import { describeRoute } from '../measure/routes/describe-route.js';
import { renderMarkdown } from './run-document.js';
import { staleCell } from './run-index/cells.js';
import { failingRun } from './testing/example.js';

const route = (router: string) => ({ name: 'any', router, write: 'read-write', read: 'any' });

it.each([
  ['from before routes were recorded', undefined, 'through HAProxy'],
  ['of a client with a list of hosts', route('libpq'), 'through libpq'],
  ['of a later version', route('teleport'), 'through teleport'],
])('the words for a route %s', (_what, given, words) => expect(describeRoute({ route: given })).toBe(words));

it('a run without a proxy speaks of none', () => {
  const result = { ...failingRun().result, route: route('libpq') };
  expect(renderMarkdown(result, [])).toContain('| of these through libpq | 3 |');
  expect(staleCell(result).note).toBe('of which 3 went through libpq');
});
