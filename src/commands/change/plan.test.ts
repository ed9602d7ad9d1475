import { chmodSync, cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatConfigurationChange } from '../../verdict/report/changed-configuration.js';
import type { ChangePlan } from './plan.js';
import { listSevereRisks } from './result.js';
import { findBase } from './revision.js';
import { commit, dropSync, edit, editNodes, enterRepository, git, link, plan, put } from './testing/repository.js';

const slow = (path: string) => edit(path, /inter 1s/g, 'inter 9s');
const listChanges = ({ facts }: ChangePlan) =>
  facts.changed.map((one) => formatConfigurationChange({ ...one, at: [] }));
const SLOWER = ['HAProxy inter 1s → 9s'];

describe.each(['revision', 'folder'])('against a %s', (kind) => {
  const planAfter = (change: () => void) => {
    enterRepository();
    if (kind === 'folder') cpSync('cluster', 'before', { recursive: true });
    change();
    return plan(kind === 'folder' ? 'before' : 'main');
  };

  it('skips the runs after comments, the line ends of Windows, documents, reports and the application', async () => {
    const { isUntouched } = await planAfter(() => {
      edit('cluster/db1.yml', '    ttl: 20', '    # Short.\n    ttl: 20 # seconds');
      edit('cluster/haproxy.cfg', 'mode tcp', '# not http\n\tmode tcp # !');
      edit('cluster/haproxy.cfg', /\n/g, '\r\n');
      edit('cluster/haproxy.service', '[Service]', '# Ask first.\n[Service]');
      put('cluster/README.md', 'Ask first.');
      put('cluster/reports/index.html', '');
      put('app/main.py', 'print(2)\n');
    });
    expect(isUntouched).toBe(true);
  });

  it.each<[string, () => void, string]>([
    ['a timer', () => editNodes('ttl: 20', 'ttl: 25'), 'ttl 20 → 25'],
    ['a password', () => editNodes('secret-replication', 'secret-new'), 'cluster/db1.yml edited'],
    ['a comment in a script', () => edit('cluster/on-start.sh', 'echo', '# Hi.\necho'), 'cluster/on-start.sh edited'],
    ['the line ends of a script', () => edit('cluster/on-start.sh', /\n/g, '\r\n'), 'cluster/on-start.sh edited'],
    ['the mode of a script', () => chmodSync('cluster/on-start.sh', 0o755), 'cluster/on-start.sh edited'],
    ['a line of a unit', () => edit('cluster/haproxy.service', 'Sec=2', 'Sec=9'), 'RestartSec 2 → 9'],
    ['a new file', () => put('cluster/pg_hba.conf', 'local all all peer\n'), 'added cluster/pg_hba.conf'],
    ['a removed file', () => rmSync('cluster/db3.yml'), 'removed db3.yml'],
  ])('runs after %s', async (_what, change, line) => {
    const planned = await planAfter(change);
    expect(planned.isUntouched).toBe(false);
    expect(listChanges(planned)).toContain(line);
  });

  it('refuses a comment that Patroni cannot read', async () => {
    const addComment = () =>
      put('cluster/db1.yml', Buffer.concat([readFileSync('cluster/db1.yml'), Buffer.from('# \xe9\n', 'latin1')]));
    await expect(planAfter(addComment)).rejects.toMatchObject({ code: 'FILE_ENCODING' });
  });
});

describe('with equal files', () => {
  it.each([
    ['a service', { app: 'true', appUrl: 'http://127.0.0.1:1/' }],
    ['a limit that they rule out', { rtoMs: 1000 }],
  ])('runs beside %s', async (_what, question) => {
    enterRepository();
    expect((await plan('main', question)).isUntouched).toBe(false);
  });

  it('runs a scenario only if it has changed, and excuses none of its failures then', async () => {
    enterRepository();
    expect(await plan('main', { scenarios: ['mine.yaml'] })).toMatchObject({ isUntouched: true, canInherit: true });
    edit('mine.yaml', '5s', '6s');
    expect(await plan('main', { scenarios: ['mine.yaml'] })).toMatchObject({ isUntouched: false, canInherit: false });
  });

  it("takes no program of the machine for a file of the user's", async () => {
    enterRepository();
    const vrrp =
      'vrrp_instance a {\n  interface eth0\n  virtual_router_id 1\n  track_script {\n    up\n  }\n  virtual_ipaddress {\n    192.0.2.9\n  }\n}\n';
    put('cluster/keepalived.conf', `vrrp_script up {\n  script "/usr/bin/env killall -0 haproxy"\n}\n${vrrp}`);
    commit();
    expect((await plan()).facts.unversioned).toEqual([]);
  });
});

describe('the base has its own', () => {
  it.each(['main', '../before'])('answers in the working directory, in %s', async (against) => {
    enterRepository();
    put('lb/haproxy.cfg', readFileSync('cluster/haproxy.cfg'));
    put('audit-answers.yaml', '--nodes: 3\n--haproxy: lb/haproxy.cfg\n');
    commit();
    cpSync('.', '../before', { recursive: true });
    const question = { config: ['cluster/db1.yml'] };
    expect((await plan(against, question)).isUntouched).toBe(true);
    renameSync('lb', 'proxy');
    edit('audit-answers.yaml', 'lb/', 'proxy/');
    slow('proxy/haproxy.cfg');
    expect(listChanges(await plan(against, question))).toEqual(expect.arrayContaining(SLOWER));
  });

  it('links', async () => {
    enterRepository();
    for (const name of ['blue', 'green']) cpSync('cluster', `envs/${name}/cluster`, { recursive: true });
    slow('envs/green/cluster/haproxy.cfg');
    link('live', 'envs/blue');
    commit();
    link('live', 'envs/green');
    expect(listChanges(await plan('main', { config: ['live/cluster'] }))).toEqual(SLOWER);
  });

  it('commit of a submodule', async () => {
    enterRepository();
    renameSync('cluster', '../upstream');
    git('init', '--initial-branch', 'main', '../upstream');
    commit('../upstream');
    commit();
    git('submodule', 'add', resolve('../upstream'), 'cluster');
    commit();
    expect((await plan()).isUntouched).toBe(true);
    slow('cluster/haproxy.cfg');
    commit('cluster');
    expect(listChanges(await plan())).toEqual(SLOWER);
  });

  it('files that a Compose project mounts from elsewhere', async () => {
    enterRepository();
    const mount = (name: string) =>
      `  ${name}:\n    image: patroni\n    command: patroni /etc/patroni.yml\n    volumes: [../cluster/${name}.yml:/etc/patroni.yml]\n`;
    put('deploy/compose.yaml', `services:\n${['db1', 'db2', 'db3'].map(mount).join('')}`);
    commit();
    editNodes('ttl: 20', 'ttl: 25');
    expect(listChanges(await plan('main', { config: ['deploy'] }))).toEqual(['ttl 20 → 25']);
  });
});

describe('a file without a version in the base', () => {
  it.each<[string, () => void]>([
    [
      'that git ignores',
      () => {
        put('.gitignore', 'haproxy.cfg\n');
        git('rm', '--cached', 'cluster/haproxy.cfg');
      },
    ],
    [
      'without which the base is not valid',
      () => {
        put('.gitignore', 'haproxy.cfg\n');
        put('cluster/audit-answers.yaml', '--haproxy: haproxy.cfg\n');
        git('rm', '--cached', 'cluster/haproxy.cfg');
      },
    ],
    [
      'behind a link out of the repository',
      () => {
        renameSync('cluster/haproxy.cfg', '../haproxy.cfg');
        link('cluster/haproxy.cfg', resolve('../haproxy.cfg'));
      },
    ],
  ])('%s leaves the base without runs, and still shows the new risks', async (_what, arrange) => {
    enterRepository();
    arrange();
    commit();
    const same = await plan();
    expect(same).toMatchObject({ isUntouched: false, pairs: [{ before: undefined }] });
    expect(same.facts).toMatchObject({ unversioned: ['cluster/haproxy.cfg'], changed: [], newRisks: [] });
    dropSync();
    expect(listSevereRisks((await plan()).facts).map(({ rule }) => rule)).toEqual(['asynchronous']);
  });

  it('that the cluster does not use is named, and both sides run', async () => {
    enterRepository();
    put('cluster/app.env', 'Hello.\n');
    const { facts, pairs, isUntouched } = await plan();
    expect([facts.unversioned, typeof pairs[0]?.before, isUntouched]).toEqual([['cluster/app.env'], 'object', false]);
  });
});

it('compares a branch with the commit at which it left the revision', async () => {
  enterRepository();
  const left = git('rev-parse', 'HEAD').trim();
  slow('cluster/haproxy.cfg');
  commit();
  git('checkout', '-b', 'behind', left);
  expect(await plan()).toMatchObject({ isUntouched: true, facts: { mergeBase: left } });
});

it('checks out only what is read, asks no filter for an unchanged file, and leaves the index alone', async () => {
  enterRepository();
  put('.gitattributes', '*.bin filter=lfs\n');
  for (const path of ['media/a.bin', 'cluster/b.bin']) put(path, 'large');
  commit();
  for (const [name, value] of Object.entries({ clean: 'cat', smudge: 'false', required: 'true' }))
    git('config', `filter.lfs.${name}`, value);
  put('media/a.bin', 'larger');
  const look = () => [readFileSync('.git/index'), git('--no-optional-locks', 'status', '--short', '--ignored')];
  const before = look();
  const { isUntouched, base } = await plan();
  expect(isUntouched).toBe(true);
  expect(['cluster', 'media', 'app'].filter((name) => existsSync(join(base.root ?? '', name)))).toEqual(['cluster']);
  expect(look()).toEqual(before);
});

it('has no base for a first commit, or for a folder that the change adds', async () => {
  enterRepository();
  cpSync('cluster', 'other', { recursive: true });
  const plans = [await plan('HEAD~1'), await plan('0'.repeat(40)), await plan('main', { config: ['other'] })];
  for (const { facts, isUntouched } of plans)
    expect([facts.whyNoBase, isUntouched]).toEqual([expect.stringContaining('does not have'), false]);
});

it('gives copies of single files the answers of the working directory, and says so', async () => {
  enterRepository();
  cpSync('cluster/db1.yml', 'before/db1.yml');
  put('audit-answers.yaml', '--nodes: 3\n');
  const { facts, pairs } = await plan('before', { config: ['cluster/db1.yml'] });
  expect([facts.unversioned, facts.changed, typeof pairs[0]?.before]).toEqual([['audit-answers.yaml'], [], 'object']);
});

it.each(['mian', '--output=x', 'origin/main'])('refuses the unknown revision %s', async (name) => {
  enterRepository();
  await expect(findBase(name, ['cluster'])).rejects.toMatchObject({ code: 'BASE_INVALID' });
});

it.each([
  ['lacks the revision', [], 'fetch --unshallow origin main:refs/remotes/origin/main'],
  ['lacks the merge base', ['--no-single-branch'], 'fetch --unshallow'],
])('tells a shallow clone that %s what to fetch, which then works', async (_what, options, fetch) => {
  enterRepository();
  git('branch', 'change');
  commit();
  git('clone', '--depth', '1', ...options, '--branch', 'change', `file://${resolve()}`, 'clone');
  await expect(findBase('origin/main', ['clone/cluster'])).rejects.toMatchObject({
    hint: expect.stringContaining(`\`git ${fetch}\``) as string,
  });
  git('-C', 'clone', ...fetch.split(' '));
  expect((await findBase('origin/main', ['clone/cluster'])).paths).toHaveLength(1);
});

it('needs no history in a shallow clone if the revision is a parent of HEAD', async () => {
  enterRepository();
  git('checkout', '-b', 'change');
  commit();
  git('clone', '--depth', '1', '--no-single-branch', `file://${resolve()}`, 'clone');
  expect((await findBase('origin/main', ['clone/cluster'])).paths).toHaveLength(1);
});
