import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withTemporaryFolder } from '../../../core/temporary-folder.js';
import { composeVersionOfCommand } from '../../../infra/setup/compose-plugin.js';
import { readInput } from '../../input/input.js';
import { listLines } from '../../input/list-lines.js';
import { findSources } from '../folder/find-sources.js';

/** Docker Compose itself reads a project's files. */
const lacksCompose = (await composeVersionOfCommand()) === null;

const CONFIGURATION = ['scope: demo', 'name: pg1', 'etcd3: { host: etcd }', 'bootstrap:', '  dcs:', '    ttl: 50'];

it.skipIf(lacksCompose).each([
  ['a literal block', ['|', ...CONFIGURATION].join('\n        '), 12],
  ['one quoted line', JSON.stringify(CONFIGURATION.join('\n')), 6],
])('names the line of a setting in PATRONI_CONFIGURATION, written as %s', (_form, value, line) =>
  withTemporaryFolder(async (folder) => {
    const service = ['pg1:', 'image: patroni', 'entrypoint: [patroni]', 'environment:'].join('\n    ');
    writeFileSync(join(folder, 'compose.yml'), `services:\n  ${service}\n      PATRONI_CONFIGURATION: ${value}\n`);
    const input = await readInput((await findSources({ paths: [folder] })).sources);
    expect(listLines(input, { of: 'dynamic', path: ['ttl'] })).toEqual([expect.stringMatching(`compose.yml:${line}$`)]);
  }),
);
