import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { shownPath } from '../../core/shown-path.js';
import { addKeptOptions } from './kept-options.js';

const FILES = join(packageRoot(), 'compose/examples/lab-c');

it.each([
  [
    {},
    { config: [FILES], tls: true, for: 'x' },
    { config: [shownPath(FILES)], tls: true, userOptions: { needsAttach: true } },
  ],
  [
    { profile: undefined },
    { topology: 'consul', profile: 'production' },
    { set: ['topology=consul'], profile: 'production' },
  ],
  [{ stack: 'own.yaml' }, { config: ['/gone'] }, { stack: 'own.yaml' }],
  [{ set: ['loopWait=3'] }, { set: ['ttl=30,loop_wait=5'] }, { set: ['ttl=30', 'loopWait=3'] }],
  [{ set: ['replication=async'] }, { replication: 'sync' as const }, { set: ['replication=async'] }],
  [{ replication: 'async' as const }, { set: ['synchronous_mode=on'] }, { replication: 'async' }],
])('%j on a cluster of %j is %j', (given, kept, all) => {
  expect(addKeptOptions(given, kept)).toEqual(all);
});

it('says that a file of `up` is gone', () => {
  expect(() => addKeptOptions({}, { config: ['/gone'] })).toThrow(expect.objectContaining({ code: 'FILE_MISSING' }));
});
