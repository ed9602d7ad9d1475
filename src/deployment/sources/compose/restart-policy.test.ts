import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { composeDirectory } from '../../../core/paths.js';
import { withTemporaryFolder } from '../../../core/temporary-folder.js';
import { composeVersionOfCommand } from '../../../infra/setup/compose-plugin.js';
import { findSources } from '../folder/find-sources.js';
import { importStack } from '../import-stack.js';

/** Docker Compose itself reads a project's files. */
const lacksCompose = (await composeVersionOfCommand()) === null;

/** Imports an example with two members and one HAProxy, after adding a line to each of their services. */
function importWith(line: string) {
  return withTemporaryFolder(async (folder) => {
    cpSync(join(composeDirectory(), 'examples', 'lab-c'), folder, { recursive: true });
    const file = join(folder, 'docker-compose.yml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^( +)command: .*$/gm, `$&\n$1${line}`));
    const { sources } = await findSources({ paths: [folder] });
    return (await importStack(sources)).stack.layout;
  });
}

it.skipIf(lacksCompose).each([
  ['', false],
  ['restart: "no"', false],
  ['restart: unless-stopped', true],
  ['restart: on-failure:3', true],
  ['deploy: { restart_policy: { condition: on-failure } }', true],
])('keeps the restart policy "%s" of Patroni and HAProxy', async (line, isRestarted) => {
  expect(await importWith(line)).toMatchObject({
    nodes: { patroni1: { unit: { restart: isRestarted ? 'always' : 'no', killMode: 'mixed' } } },
    proxies: { haproxy: { count: 1, isRestarted } },
  });
});

it.skipIf(lacksCompose).each([
  ['restart: "no"', { count: 1, isRestarted: false }],
  ['restart: always\n    deploy: { replicas: 2 }', { count: 2, isRestarted: true }],
])('keeps "%s" of a service whose haproxy.cfg has to be named', async (lines, haproxy) => {
  const { layout, programs = [] } = await withTemporaryFolder(async (folder) => {
    cpSync(join(composeDirectory(), 'examples', 'lab-c'), folder, { recursive: true });
    const [file, named] = [join(folder, 'docker-compose.yml'), join(folder, 'proxy.cfg')];
    renameSync(join(folder, 'haproxy.cfg'), named);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/volumes: .*haproxy\.cfg.*\n.*ports: .*/, lines));
    const { sources } = await findSources({ paths: [folder, named] });
    return (await importStack(sources)).stack;
  });
  expect(layout?.proxies).toMatchObject({ haproxy });
  expect(programs.filter(({ program }) => program === 'haproxy')).toHaveLength(haproxy.count);
});

it.skipIf(lacksCompose)("does not take Compose's default for the HAProxy of nodes that Swarm places", async () => {
  const placed = "$&\n  deploy: { placement: { constraints: ['node.role == worker'] } }";
  const { layout } = await withTemporaryFolder(async (folder) => {
    cpSync(join(composeDirectory(), 'examples', 'lab-c'), folder, { recursive: true });
    const file = join(folder, 'docker-compose.yml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('  user: postgres', placed));
    return (await importStack((await findSources({ paths: [folder] })).sources)).stack;
  });
  expect(layout?.nodes).toHaveProperty('patroni1');
  expect(layout?.proxies).toBeUndefined();
});
