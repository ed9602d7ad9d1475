import { chmodSync, readFileSync, renameSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { UsageError } from '../../core/errors.js';
import type { FileJob } from '../../run/jobs/prepare.js';
import { describeTwin } from './delta.js';
import type { Pair } from './plan.js';
import { commit, enterRepository, git, link, plan, prepare, put } from './testing/repository.js';

const QUESTION = { config: ['live'], scenarios: ['mine.yaml'] };
const OF_CLUSTER = ['cluster/db1.yml', 'cluster/haproxy.service', 'lb/fast.cfg', 'cluster/audit-answers.yaml'];
/** No reader takes these for configuration, so any edit of one has to run. */
const OPAQUE = ['cluster/on-start.sh', 'mine.yaml'];

interface Edit {
  text: string;
  apply: () => void;
  mustRun?: boolean;
}

const editOfByte = fc
  .tuple(
    fc.constantFrom(...OF_CLUSTER, ...OPAQUE),
    fc.constantFrom('insert', 'replace', 'remove'),
    fc.noBias(fc.nat(5000)),
    fc.constantFrom(...'# \n\r\t9a"\\\0\xe9'.split('')),
  )
  .map(([path, how, place, byte]): Edit => {
    const apply = () => {
      const text = readFileSync(path, 'latin1');
      const at = place % text.length;
      const written = how === 'remove' ? '' : byte === text[at] ? 'x' : byte;
      put(path, Buffer.from(text.slice(0, at) + written + text.slice(how === 'insert' ? at : at + 1), 'latin1'));
    };
    return { text: `${how} ${JSON.stringify(byte)} at ${place} of ${path}`, apply, mustRun: OPAQUE.includes(path) };
  });

const editOfEntry = fc.constantFrom<Edit>(
  ...[...OF_CLUSTER, ...OPAQUE].flatMap((path) => [
    { text: `mode of ${path}`, apply: () => chmodSync(path, 0o755), mustRun: true },
    { text: `name of ${path}`, apply: () => renameSync(path, `${path}.old`), mustRun: true },
  ]),
);

/** Each of these is always tried. After the first three, the base needs a file that the change does not read. */
const EXAMPLES: Edit[] = [
  { text: 'link to a file', apply: () => link('lb/haproxy.cfg', 'slow.cfg'), mustRun: true },
  { text: 'link to a folder', apply: () => link('live', 'other'), mustRun: true },
  { text: 'answer', apply: () => put('cluster/audit-answers.yaml', '--haproxy: ../lb/slow.cfg\n'), mustRun: true },
  { text: 'application', apply: () => put('app/main.py', 'print(2)\n') },
];

/** What is started, and what is done to it. */
function describeRun(job: Pair['before']): string | undefined {
  if (typeof job !== 'object') return job;
  const { stack, steps, expect: expected } = job.scenario;
  return describeTwin(stack) + JSON.stringify([steps, expected, job.settings]);
}

/** What the rules say, without the lines that a comment moves. */
function describeRules(job: FileJob | undefined): string {
  return JSON.stringify(job?.scenario.filesSay).replaceAll(/:\d+/g, '');
}

it('each edit is refused, is run, or leaves the prepared run equal; and none reaches the base', async () => {
  enterRepository();
  const proxy = readFileSync('cluster/haproxy.cfg', 'utf8');
  put('lb/fast.cfg', proxy);
  put('lb/slow.cfg', proxy.replaceAll('inter 1s', 'inter 9s'));
  git('rm', 'cluster/haproxy.cfg');
  link('lb/haproxy.cfg', 'fast.cfg');
  put('cluster/audit-answers.yaml', '# The proxy has a folder of its own.\n--haproxy: ../lb/haproxy.cfg\n');
  put('other/db1.yml', readFileSync('cluster/db1.yml'));
  link('live', 'cluster');
  commit();
  // The long way: the whole revision, read as `run` reads it.
  const [original] = (await prepare(QUESTION)).jobs;
  const outcomes = new Set<string>();
  const law = async ({ text, apply, mustRun }: Edit): Promise<void> => {
    git('reset', '--hard');
    git('clean', '--force');
    apply();
    const planned = await plan('main', QUESTION).catch((error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
    });
    outcomes.add(planned ? (planned.isUntouched ? 'skipped' : 'run') : 'refused');
    if (!planned) return;
    const [before, now] = [planned.pairs[0]?.before, planned.pairs[0]?.now];
    // An edited scenario is that of both sides.
    if (!text.endsWith('mine.yaml')) expect(describeRun(before)).toBe(describeRun(original));
    if (!planned.isUntouched) return;
    expect(mustRun).toBeFalsy();
    expect([describeRun(now), describeRules(now)]).toEqual([describeRun(original), describeRules(original)]);
  };
  const edits = fc.oneof({ arbitrary: editOfByte, weight: 3 }, editOfEntry);
  const examples = EXAMPLES.map((one): [Edit] => [one]);
  await fc.assert(fc.property(edits, law), { seed: 1, numRuns: 40, examples, endOnFailure: true });
  expect([...outcomes].toSorted()).toEqual(['refused', 'run', 'skipped']);
}, 120_000);
