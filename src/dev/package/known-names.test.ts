import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findFurtherPath } from '../../cluster/components/patroni/further-settings.js';
import { isMatrixName } from '../../commands/request/matrix-option.js';
import { formatKnownNames, KNOWN_NAMES_FILE, listSettingKeys } from './known-names.js';

it('the types know every scenario and setting: npm run tool -- schema', () => {
  expect(readFileSync(KNOWN_NAMES_FILE, 'utf8')).toBe(formatKnownNames());
});

it('`set` takes every key that the types allow', () => {
  expect(listSettingKeys()).toEqual(expect.arrayContaining(['loop_wait', 'loopWait', 'postgresql.use_pg_rewind']));
  expect(listSettingKeys().filter((key) => !isMatrixName(key) && !findFurtherPath(key))).toEqual([]);
});
