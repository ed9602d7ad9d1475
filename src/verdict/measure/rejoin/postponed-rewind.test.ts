import { expect, it } from 'vitest';
import { tagOf } from '../../../run/observe/log-tags.js';
import { isRewindPostponed } from './postponed-rewind.js';

const FAILED = 'INFO: pg_rewind exit code=1';
const UNREACHABLE = 'WARNING: Failed to rewind because primary db2 become unreachable';

it.each([
  [[FAILED, 'ERROR: Failed to rewind from healthy primary: db2'], false],
  [[FAILED, UNREACHABLE], true],
  [[FAILED, UNREACHABLE.replace('primary', 'master')], true],
  [[FAILED, UNREACHABLE, FAILED], false],
])('after %j, Patroni tries pg_rewind again: %s', (lines, isPostponed) => {
  expect(isRewindPostponed(lines.map((line) => ({ tag: tagOf(line) })))).toBe(isPostponed);
});
