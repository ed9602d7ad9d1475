import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { TlsFiles } from '../../../../src/cli/machine/up-tls.js';
import { askPatroni, restEndpoint } from '../../../../src/cluster/components/patroni/rest.js';
import { post, type HttpEndpoint } from '../../../../src/core/http.js';
import { packageRoot } from '../../../../src/core/paths.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { execute } from '../../../../src/infra/docker/exec.js';
import { REPORTS, startCli } from '../../support/cli.js';

const OUT = join(REPORTS, 'tls');
const { docker } = await connectEngine();
let up: { project: string; tls: TlsFiles; nodes: { name: string; ports: Record<number, string> }[] };
let logins: Record<string, string>;

const address = (name: string, port: number): string => up.nodes.find((node) => node.name === name)?.ports[port] ?? '';
const url = (name = 'patroni1', port = 8008): string => `https://${address(name, port)}`;
const verified = (text: string, env = {}): HttpEndpoint => restEndpoint(text, { cacert: up.tls.authorityFile }, env);
const inNode = (name: string, ...command: string[]): Promise<string> =>
  execute(docker, `${up.project}-${name}-1`, command);
const hatest = (sslmode: string) =>
  startCli(
    [
      'hatest',
      '--route',
      `a=${address('haproxy', 5000)}`,
      '--user',
      'app',
      '--duration',
      '3s',
      '--connect-timeout',
      '5s',
      '--sslmode',
      sslmode,
    ],
    logins,
  );

async function leader(): Promise<string> {
  const { members } = (await askPatroni(verified(url()), '/cluster')) as { members: { name: string; role: string }[] };
  return members.find(({ role }) => role === 'leader')?.name ?? '';
}

/** Starts `watch --dcs`, and returns a wait for a text in its output. */
function watch(env: Record<string, string>): (sign: RegExp) => Promise<string> {
  const dcs = `etcd+https://${[1, 2, 3].map((number) => address(`etcd${number}`, 2379)).join(',')}`;
  const options = ['--cacert', up.tls.authorityFile, '--user', 'postgres', '--rate', '5', '--out', OUT];
  const child = startCli(['watch', '--patroni', url(), '--dcs', dcs, ...options], env);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  onTestFinished(() => void child.kill('SIGKILL'));
  return async (sign) => {
    await expect.poll(() => output, { timeout: 90_000, interval: 500 }).toMatch(sign);
    return output;
  };
}

beforeAll(async () => {
  mkdirSync(OUT, { recursive: true });
  const { stdout, stderr, exitCode } = await startCli(['up', '--tls', '--json']);
  if (exitCode !== 0) throw new Error(stderr);
  up = JSON.parse(stdout) as typeof up;
  logins = parseEnv(readFileSync(up.tls.loginFile, 'utf8')) as typeof logins;
}, 600_000);

afterAll(() => startCli(['down']), 120_000);

it('REST and etcd demand a login', async () => {
  expect(statSync(up.tls.loginFile).mode & 0o777).toBe(0o600);
  expect((await post(verified(url()), '/reload', '{}', 5000)).status).toBe(401);
  const { body } = await post(verified(url('etcd2', 2379)), '/v3/kv/range', '{"key":"Lw=="}', 5000);
  expect(body).toContain('user name is empty');
});

it('import verifies the cluster, and gives the twin its TLS and none of its secrets', async () => {
  expect((await startCli(['import', url()])).stderr).toContain('--cacert');
  const command = ['import', url(), '--cacert', up.tls.authorityFile];
  expect(parse((await startCli(command, logins)).stdout)).toMatchObject({ nodes: 3, tls: ['postgresql', 'rest'] });
  const file = join(OUT, 'patroni.yml');
  writeFileSync(file, await inNode('patroni1', 'cat', '/etc/patroni/patroni.yml'));
  const { stdout } = await startCli([...command, '--patroni', file], logins);
  expect(parse(stdout)).toMatchObject({ tls: ['postgresql', 'rest', 'etcd'] });
  for (const name of ['RESTAPI', 'ETCD3']) expect(stdout).not.toContain(logins[`PATRONI_${name}_PASSWORD`]);
});

it('hatest writes with verify-full, and not without TLS', async () => {
  const { exitCode, stdout, stderr } = await hatest('verify-full');
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/Acknowledged [1-9]\d* writes; lost 0/);
  expect((await hatest('disable')).stdout).toContain('no encryption');
});

it('watch names a wrong password of etcd', async () => {
  const says = watch({ ...logins, PATRONI_ETCD3_PASSWORD: 'wrong' });
  expect(await says(/Patroni is asked/)).toMatch(/authentication failed.*PATRONI_ETCD3_PASSWORD/);
});

it('watch --dcs reports a switchover by the key in etcd', async () => {
  const says = watch(logins);
  await says(/died now/);
  const first = await leader();
  const answer = await post(verified(url(first), logins), '/switchover', JSON.stringify({ leader: first }), 60_000);
  expect(answer.status, answer.body).toBe(200);
  const output = await says(/report\.html/);
  expect(output).not.toContain('Patroni is asked');
  const folder = resolve(packageRoot(), dirname(/\S+report\.html/.exec(output)?.[0] ?? ''));
  const history = readFileSync(join(folder, 'history.ndjson'), 'utf8');
  expect(history).toMatch(new RegExp(`"leader-key".*"etcd-watch".*"${await leader()}"`));
  expect(history).not.toContain('the watches are silent');
});

it('hatest and import name an expired certificate', async () => {
  const name = await leader();
  await inNode(name, '/opt/tls/serve', 'expired', 'postgresql');
  const { stdout, stderr } = await hatest('verify-full');
  expect(stdout + stderr).toContain('certificate has expired');
  await inNode(name, '/opt/tls/serve', 'expired', 'rest');
  expect((await startCli(['import', url(name), '--cacert', up.tls.authorityFile])).stderr).toContain(
    'certificate has expired',
  );
});

it('down removes the logins', async () => {
  await startCli(['down']);
  expect(existsSync(up.tls.loginFile)).toBe(false);
});
