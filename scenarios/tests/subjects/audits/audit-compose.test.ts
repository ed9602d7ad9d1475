import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { writeTree } from '../../../../src/deployment/sources/testing/write-tree.js';
import { composeProject } from '../../../../src/rules/testing/compose-project.js';
import { all, replace, SECRET } from '../../../../src/rules/testing/sample.js';
import { auditFolder } from '../../../../src/cli/audit/testing/follow-steps.js';
import { contentHash, imageNames, tagOf } from '../../../../src/infra/images/build-context.js';
import { startCli } from '../../support/cli.js';

const IMAGES = imageNames(tagOf(contentHash()));
const PROXY = `  proxy:
    image: ${IMAGES.haproxy}
    entrypoint: [haproxy, -W, -db, -f, /etc/proxy.cfg]
    volumes: [./proxy.cfg:/etc/proxy.cfg:ro]
    depends_on: [pg-left, pg-right]
`;
const PROXY_FILE = `defaults
  mode tcp
listen writes
  bind :5000
  option httpchk GET /primary
  default-server inter 1s on-marked-down shutdown-sessions
  server one pg-left:5432 check port 8008
  server two pg-right:5432 check port 8008
`;
const ADDRESSES = 'PATRONI_POSTGRESQL_CONNECT_ADDRESS=$$me:5432 PATRONI_RESTAPI_CONNECT_ADDRESS=$$me:8008';
/** Only the processes have the nodes' addresses, and etcd has no shell, as in its own image. */
const CHANGES = all(
  replace(/^networks:/gm, `${PROXY}$&`),
  replace(/ {2}connect_address: .*\n/g, ''),
  replace('ttl: 30', '$&\n    failsafe_mode: true'),
  replace('  dcs:\n    image', '  dcs:\n    volumes: [./empty:/usr/bin/dash:ro]\n    image'),
  (text) =>
    text.replace(
      '[patroni, /etc/node.yml]',
      () => `[sh, -c, 'me=$$(hostname -i); ${ADDRESSES} exec patroni /etc/node.yml']`,
    ),
);

it('reads a running Compose project without consent, and starts nothing', { timeout: 400_000 }, async () => {
  const project = writeTree({
    ...composeProject(CHANGES),
    empty: '',
    'proxy.cfg': PROXY_FILE,
    '.env': `NODE_IMAGE=${IMAGES.patroni}\nETCD_IMAGE=${IMAGES.etcd}\n`,
  });
  const compose = async (...args: string[]): Promise<string> =>
    (await execa('docker', ['compose', ...args], { cwd: project, stdin: 'ignore', timeout: 120_000 })).stdout;
  onTestFinished(async () => {
    await compose('down', '--volumes', '--timeout', '1');
  }, 120_000);
  const place = ['--compose', join(project, 'compose.yaml')];
  await expect(auditFolder(place)).rejects.toThrow('is not running');
  expect((await startCli(['drill', ...place])).stderr).toMatch(/is not running[^]*up -d/);

  await compose('up', '--detach');
  const list = (): Promise<string> => compose('exec', '-T', 'pg-left', 'patronictl', '-c', '/etc/node.yml', 'list');
  await expect.poll(list, { timeout: 180_000, interval: 5000 }).toContain('streaming');
  const sound = await auditFolder(place);
  expect(sound.exitCode, sound.stdout).toBe(0);
  expect(sound.result.warnings.map(({ rule }) => rule)).toEqual(
    expect.arrayContaining(['small-dcs', 'etcd-never-compacts']),
  );
  expect(JSON.stringify(sound.result)).not.toContain(SECRET);

  await compose('kill', 'proxy');
  const partial = await auditFolder(place);
  expect([partial.exitCode, partial.result.questions?.options]).toEqual([2, ['--accept proxy=REASON']]);

  writeFileSync(join(project, 'proxy.cfg'), PROXY_FILE.replace('/primary', '/health'));
  await compose('start', 'proxy');
  const broken = await auditFolder(place);
  expect([broken.exitCode, broken.result.objectives[0]?.ruledOutBy]).toEqual([1, ['writes-to-replicas']]);

  const before = await compose('ps', '--format', '{{.ID}} {{.State}}');
  const drills = ['--drills', 'switchover', '--out', join(project, 'reports'), '--json'];
  const { stdout, stderr } = await startCli(['audit', ...place, ...drills]);
  expect(JSON.parse(stdout), stderr).not.toHaveProperty('record');
  expect(await compose('ps', '--format', '{{.ID}} {{.State}}')).toBe(before);
  expect(await compose('exec', '-T', 'pg-left', 'patronictl', '-c', '/etc/node.yml', 'history', '-f', 'json')).toBe(
    '[]',
  );
});
