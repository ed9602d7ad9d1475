import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { findBase } from './base.js';
import { isClusterUntouched, listEditedFiles } from './edits.js';

/** A repository whose branch main has the sample cluster. */
function createRepository() {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'change-')));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...words], {
      cwd: top,
      stdio: 'pipe',
    }).toString();
  const put = (path: string, text: string) => {
    mkdirSync(dirname(join(top, path)), { recursive: true });
    writeFileSync(join(top, path), text);
  };
  const edit = (path: string, from: string | RegExp, to: string) =>
    put(path, readFileSync(join(top, path), 'utf8').replace(from, to));
  cpSync(join(packageRoot(), 'compose/examples/audit'), join(top, 'cluster'), { recursive: true });
  put('cluster/on-start.sh', '#!/bin/sh\necho started\n');
  put('app/main.py', 'print(1)\n');
  put('.gitignore', '*.env\n');
  git('init', '--initial-branch', 'main');
  git('add', '.');
  git('commit', '--message', 'first');
  return { top, git, put, edit, cluster: join(top, 'cluster') };
}

type Repository = ReturnType<typeof createRepository>;

async function isUntouched({ cluster }: Repository, against: string) {
  const base = await findBase(against, [cluster]);
  return isClusterUntouched(base, [cluster], listEditedFiles(base, [cluster], [join(cluster, 'reports')]));
}

describe.each(['revision', 'folder'])('against a %s', (kind) => {
  it.each<[string, (repository: Repository) => void, boolean]>([
    ['a comment in YAML', ({ edit }) => edit('cluster/db1.yml', 'ttl: 20', 'ttl: 20 # seconds'), true],
    [
      'a comment for HAProxy',
      ({ edit }) => edit('cluster/haproxy.cfg', 'mode tcp', '# not http\n\tmode tcp # !'),
      true,
    ],
    ['the line ends of Windows', ({ edit }) => edit('cluster/haproxy.cfg', /\n/g, '\r\n'), true],
    ['a document', ({ put }) => put('cluster/README.md', 'Ask first.'), true],
    ['our own reports', ({ put }) => put('cluster/reports/index.html', ''), true],
    ['the application', ({ put }) => put('app/main.py', 'print(2)\n'), true],
    ['a timer', ({ edit }) => edit('cluster/db1.yml', 'ttl: 20', 'ttl: 25'), false],
    ['a password', ({ edit }) => edit('cluster/db2.yml', 'secret-replication', 'secret-new'), false],
    ['a script that no test cluster runs', ({ edit }) => edit('cluster/on-start.sh', 'started', 'up'), false],
    ["a script's interpreter", ({ edit }) => edit('cluster/on-start.sh', '/bin/sh', '/bin/bash'), false],
    ['a line of a unit', ({ edit }) => edit('cluster/haproxy.service', '[Service]', '[Service]\nNice=5'), false],
    ['a new file', ({ put }) => put('cluster/pg_hba.conf', 'local all all peer\n'), false],
    ['a removed file', ({ cluster }) => rmSync(join(cluster, 'db3.yml')), false],
  ])('%s leaves the cluster untouched: %s', async (_what, change, expected) => {
    const repository = createRepository();
    const copy = join(repository.top, 'before');
    if (kind === 'folder') cpSync(repository.cluster, copy, { recursive: true });
    change(repository);
    expect(await isUntouched(repository, kind === 'folder' ? copy : 'main')).toBe(expected);
  });
});

it('a file that the cluster reads from elsewhere in the repository touches it', async () => {
  const repository = createRepository();
  const { put, git, edit } = repository;
  put('shared/dynamic.yml', 'ttl: 20\nloop_wait: 2\nretry_timeout: 6\n');
  put('cluster/audit-answers.yaml', '--show-config: ../shared/dynamic.yml\n');
  git('add', '.');
  git('commit', '--message', 'second');
  put('app/main.py', 'print(2)\n');
  expect(await isUntouched(repository, 'main')).toBe(true);
  edit('shared/dynamic.yml', 'ttl: 20', 'ttl: 40');
  expect(await isUntouched(repository, 'main')).toBe(false);
});

it('gives the base its own files and the ignored ones, and leaves the work tree and its index alone', async () => {
  const { top, cluster, edit, put, git } = createRepository();
  edit('cluster/db1.yml', 'ttl: 20', 'ttl: 25');
  put('cluster/secrets.env', 'A=1\n');
  const look = () => [
    readFileSync(join(top, '.git/index')),
    git('--no-optional-locks', 'status', '--short', '--ignored'),
  ];
  const before = look();
  const {
    paths: [folder = ''],
    complete,
  } = await findBase('main', [cluster]);
  await complete();
  expect(readFileSync(join(folder, 'db1.yml'), 'utf8')).toContain('ttl: 20');
  expect(readFileSync(join(folder, 'secrets.env'), 'utf8')).toBe('A=1\n');
  expect(look()).toEqual(before);
});

it('has no base for a first commit, or for a folder that the change adds', async () => {
  const { top, cluster, put } = createRepository();
  put('other/patroni.yml', 'scope: other\n');
  const bases = [
    await findBase('HEAD~1', [cluster]),
    await findBase('0'.repeat(40), [cluster]),
    await findBase('main', [join(top, 'other')]),
  ];
  expect(bases.map(({ paths }) => paths)).toEqual([[], [], []]);
});

it.each(['mian', '--output=x', 'origin/main'])('refuses the unknown revision %s', async (name) => {
  await expect(findBase(name, [createRepository().cluster])).rejects.toMatchObject({ code: 'BASE_INVALID' });
});

it('tells a shallow clone what to fetch, which then works', async () => {
  const { top, git } = createRepository();
  git('branch', 'change');
  git('commit', '--allow-empty', '--message', 'second');
  git('clone', '--depth', '1', '--branch', 'change', `file://${top}`, 'clone');
  const paths = [join(top, 'clone/cluster')];
  const fetch = 'fetch --depth=1 origin main:refs/remotes/origin/main';
  await expect(findBase('origin/main', paths)).rejects.toMatchObject({
    hint: expect.stringContaining(`\`git ${fetch}\``) as string,
  });
  git('-C', 'clone', ...fetch.split(' '));
  expect((await findBase('origin/main', paths)).paths).toHaveLength(1);
});
