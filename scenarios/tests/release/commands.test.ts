import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Diagnosis } from '../../../src/cli/machine/doctor.js';
import type { ExploreResult } from '../../../src/commands/explore/result.js';
import type { HatestSummary } from '../../../src/commands/hatest/summary.js';
import { post } from '../../../src/core/http.js';
import { parseRunLabel } from '../../../src/infra/docker/labels.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { down, REPORTS, said, startCli, succeed, succeedWithJson } from '../support/cli.js';
import { orphans, runningNodes } from '../support/engine.js';
import { withReducedLoad } from '../support/reduced-load.js';

// The plain use of each command that has no short test of its own.

const OUT = join(REPORTS, 'commands');
const readJson = (...path: string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));

interface Up {
  passwordFile: string;
  nodes: { name: string; ports: Partial<Record<string, string>> }[];
}

it('`setup` and `doctor` find the machine ready, and `list`, `samples` and `validate` give scenarios', async () => {
  await succeed(['setup', '--check']);
  expect(await succeedWithJson(['doctor'])).toMatchObject({ ready: true });
  expect(await succeed(['doctor'])).toMatch(/\n\nREADY: .*$/);
  expect(await succeed(['list'])).toContain('leader-kill');
  const samples = join(mkdtempSync(join(tmpdir(), 'commands-')), 'samples');
  await succeed(['samples', samples]);
  expect(await succeed(['validate', join(samples, 'scenario.yaml')])).toContain('scenario.yaml');
});

it('`doctor` does not call the cluster of a live run left over', async () => {
  const running = startCli(['run', withReducedLoad('leader-kill'), '--out', OUT]);
  try {
    await expect.poll(() => runningNodes(running.pid), { timeout: 120_000 }).not.toEqual([]);
    const { leftovers } = JSON.parse((await startCli(['doctor', '--json'])).stdout) as Diagnosis;
    expect(leftovers.map(({ run }) => parseRunLabel(run)?.pid)).not.toContain(running.pid);
  } finally {
    running.kill('SIGINT');
    await running;
  }
});

it('`import` reads the stack of `up`, `hatest` and `watch` see its switchover, and `down` removes it', async ({
  onTestFinished,
}) => {
  onTestFinished(down);
  const { nodes, passwordFile } = await succeedWithJson<Up>(['up']);
  const address = (name: string, port: number) => nodes.find((node) => node.name === name)?.ports[port] ?? '';
  const url = `http://${address('patroni1', 8008)}`;
  expect(parse(await succeed(['import', url]))).toMatchObject({ nodes: 3 });

  const out = join(OUT, 'watch');
  rmSync(out, { recursive: true, force: true });
  const [host = '', port = ''] = address('haproxy', 5000).split(':');
  const start = (...args: string[]) => {
    const child = startCli([...args, '--user', 'app', '--dbname', 'app'], { PGPASSFILE: passwordFile });
    onTestFinished(() => void child.kill('SIGKILL'));
    return child;
  };
  const hatest = start('hatest', port, '--host', host, '--json');
  await said(hatest, /Working with: PRIMARY/);
  const members = ['patroni1', 'patroni2', 'patroni3'].flatMap((name) => [
    '--patroni',
    `http://${address(name, 8008)}`,
  ]);
  const watch = start('watch', ...members, '--route', `app=${host}:${port}`, '--table', 'public.watched', '--out', out);
  let watched = '';
  for (const stream of [watch.stdout, watch.stderr]) stream.on('data', (text: Buffer) => (watched += text.toString()));
  await expect.poll(() => watched, { timeout: 60_000 }).toContain('died now');

  const cluster = (await (await fetch(`${url}/cluster`)).json()) as { members: { name: string; role: string }[] };
  const leader = cluster.members.find(({ role }) => role === 'leader')?.name ?? '';
  const rest = new URL(url);
  await post({ host: rest.hostname, port: Number(rest.port) }, '/switchover', JSON.stringify({ leader }), 30_000);
  await expect.poll(() => watched, { timeout: 120_000 }).toContain('report.html');
  for (const child of [hatest, watch]) child.kill('SIGINT');

  const [page = ''] = /\S+(?=report\.html)/.exec(watched) ?? [];
  expect(readJson(page, 'run.json')).toMatchObject({ leader: { before: leader, timelineAfter: 2 } });
  const { stdout, stderr, exitCode } = await hatest;
  const { outages, writes } = JSON.parse(stdout) as HatestSummary;
  expect([exitCode, writes?.lost], stderr).toEqual([0, 0]);
  expect(outages).toMatchObject([{ before: { node: leader, timeline: 1 }, after: { timeline: 2 } }]);
  await watch;
  await down();
  expect(await orphans()).toEqual([]);
});

it('`matrix` runs on two releases, and `replay` and `report` judge a run in the same way', async () => {
  const out = join(OUT, 'matrix');
  rmSync(out, { recursive: true, force: true });
  const matrix = ['matrix', withReducedLoad('switchover'), '--suites', 'bookworm,trixie', '--out', out];
  expect(await succeedWithJson(matrix)).toMatchObject({
    suites: [{ versions: { patroni: expect.stringMatching(/^3/) as string } }, { suite: 'trixie' }],
    scenarios: [{ runs: [{ verdict: 'pass' }, { verdict: 'pass' }] }],
  });
  const run = join(out, 'trixie', 'switchover', 'latest');
  const { checks, headline } = readJson(run, 'run.json') as RunResult;
  expect(await succeedWithJson(['replay', run])).toMatchObject({ checks, headline });
  rmSync(join(run, 'report.html'));
  await succeed(['report', run]);
  expect(readFileSync(join(run, 'report.html'), 'utf8')).toContain('A planned switchover');
});

it('`explore` finds no failure in a short search of the built-in stack', async () => {
  const search = [
    'explore',
    '--faults',
    'clients-terminated',
    '--for',
    '10s',
    '--workers',
    '1',
    '--seed',
    '6',
    '--out',
    OUT,
  ];
  const { verdict, failures, search: done } = await succeedWithJson<ExploreResult>(search);
  expect([verdict, failures]).toEqual(['pass', []]);
  expect(done?.conclusive).toBeGreaterThan(0);
});
