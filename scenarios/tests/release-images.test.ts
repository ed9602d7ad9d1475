import { expect, it } from 'vitest';
import { prepareJob } from '../../src/run/jobs/prepare.js';
import { connectEngine } from '../../src/infra/docker/engine.js';
import { provideImages } from '../../src/infra/setup/stack-images.js';
import { imageNeeds } from '../../src/cluster/topology/resolve-stack.js';
import { REPORTS } from './support/cli.js';
import { publishedBugs } from './support/published-bugs.js';

// The other tests beside this one mostly wait. published-bugs.test.ts needs the images later, with nothing beside it.
it.each(await publishedBugs())('the images for $name are built once', async ({ name, suites }) => {
  const engine = await connectEngine();
  const stacks = await Promise.all(suites.map((suite) => prepareJob(name, { out: REPORTS, suite })));
  const needs = imageNeeds(stacks);
  await provideImages(engine, needs, {});
  const progress: string[] = [];
  await provideImages(engine, needs, { log: (line) => void progress.push(line) });
  expect(progress).toEqual([]);
});
