import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { composeProject, OWN_REWIND } from '../../../../src/rules/testing/compose-project.js';
import { all, replace } from '../../../../src/rules/testing/sample.js';
import { contentHash, imageNames, tagOf } from '../../../../src/infra/images/build-context.js';
import { startCli } from '../../support/cli.js';
import { pasteRunbook } from '../../support/paste.js';

const IMAGES = imageNames(tagOf(contentHash()));
const PROXY = `  proxy:
    image: ${IMAGES.haproxy}
    entrypoint: [haproxy, -W, -db, -f, /etc/proxy.cfg]
    volumes: [./proxy.cfg:/etc/proxy.cfg:ro]
    depends_on: [pg-left, pg-right]
`;
const PROXY_FILE = `defaults
  mode tcp
  timeout connect 3s
  timeout client 30m
  timeout server 30m
listen writes
  bind :5000
  option httpchk GET /health
  default-server inter 1s on-marked-down shutdown-sessions
  server left pg-left:5432 check port 8008
  server right pg-right:5432 check port 8008
`;

it('changes a running Compose project by its runbook, and takes that back', { timeout: 660_000 }, async () => {
  const [project, out] = [mkdtempSync(join(tmpdir(), 'project-')), mkdtempSync(join(tmpdir(), 'audit-'))];
  const files = {
    ...composeProject(all(OWN_REWIND, replace(/^networks:/gm, `${PROXY}$&`))),
    'proxy.cfg': PROXY_FILE,
    '.env': `NODE_IMAGE=${IMAGES.patroni}\nETCD_IMAGE=${IMAGES.etcd}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
  const compose = async (...args: string[]) =>
    (await execa('docker', ['compose', ...args], { cwd: project, stdin: 'ignore', timeout: 120_000 })).stdout;
  onTestFinished(async () => {
    await compose('down', '--volumes', '--timeout', '1');
    for (const folder of [project, out]) rmSync(folder, { recursive: true });
  }, 120_000);
  const patronictl = (...args: string[]) =>
    compose('exec', '-T', 'pg-left', 'patronictl', '-c', '/etc/node.yml', ...args);
  const snapshot = async () => ({
    dynamic: await patronictl('show-config'),
    node: await compose('exec', '-T', 'pg-right', 'cat', '/etc/node.yml'),
    proxy: await compose('exec', '-T', 'proxy', 'cat', '/etc/proxy.cfg'),
    files: readdirSync(project).map((name) => [name, readFileSync(join(project, name), 'utf8')]),
  });
  await compose('up', '--detach');
  const { stdout, stderr } = await startCli(['audit', project, '--static', '--out', out, '--json']);
  expect(stdout, stderr).toContain('"runbook"');
  await expect.poll(() => patronictl('list', '-f', 'tsv'), { timeout: 180_000, interval: 3000 }).toContain('streaming');
  const before = await snapshot();

  const forth = await pasteRunbook(join(out, 'audit', 'latest'), 'forth');
  expect(forth.stoppedAt, forth.output).toBeUndefined();
  expect(await snapshot()).toMatchObject({
    dynamic: expect.stringContaining('failsafe_mode: true') as string,
    node: expect.not.stringContaining('use_pg_rewind: false') as string,
    proxy: expect.stringContaining('GET /primary') as string,
  });
  expect(await compose('logs', 'pg-right')).toContain('Reloading PostgreSQL configuration');
  expect(await compose('logs', 'proxy')).toContain('Reloading HAProxy');

  const back = await pasteRunbook(join(out, 'audit', 'latest'), 'back');
  expect(back.stoppedAt, back.output).toBeUndefined();
  expect(await snapshot()).toEqual(before);
});
