import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { makeRunDirectory } from './directory.js';
import { noteCellNames } from './find-round.js';
import { foundRun } from './find-runs.js';
import { writeReports } from './reports.js';
import { writeIndex } from './write-index.js';

const { result, events } = exampleRun();

/** The targets of a page's links, as paths. */
function listTargets(page: string): string[] {
  const links = readFileSync(page, 'utf8').match(/(?<=<a href=")[^"#]+/g) ?? [];
  return links.map((link) => join(dirname(page), decodeURIComponent(link)));
}

it.for([
  ['rounds/03', 'round 3'],
  ['rounds/2-stack=new.yml/11-repeat-1', 'round 11 with new.yml, repeat 1'],
] as const)('the page in %s names its round, and links to its campaign', async ([path, name]) => {
  const cells = [{ name: 'stack=now.yml' }, { name: 'stack=new.yml' }];
  const campaign = writeTree({ 'report.html': '' });
  await noteCellNames(campaign, cells);
  const directory = makeRunDirectory(join(campaign, path));
  await writeReports(directory, result, events);
  expect(readFileSync(directory.file('report.html'), 'utf8')).toContain(
    `${result.scenario}, ${name} – patroni-chaos</title>`,
  );
  expect(listTargets(directory.file('report.html'))).toContain(join(campaign, 'report.html'));
});

it('a run links to its index once, and to nothing outside that folder', async () => {
  const folder = writeTree({});
  const directory = makeRunDirectory(join(folder, 'leader-kill', 'first'));
  await writeReports(directory, result, events);
  for (let time = 0; time < 2; time++) await writeIndex(folder, [foundRun(result, directory.path, folder)]);
  const targets = listTargets(directory.file('report.html'));
  expect(targets.filter((path) => path === join(folder, 'index.html'))).toHaveLength(1);
  expect(targets.filter((path) => !path.startsWith(folder) || !existsSync(path))).toEqual([]);
});
