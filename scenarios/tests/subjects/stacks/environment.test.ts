import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { COMPOSE_PROJECT } from '../../../../src/infra/docker/labels.js';
import { withLabels } from '../../../../src/infra/docker/sweep.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { leftBy } from '../../support/engine.js';

/** With a bad machine or command line, users get an exit code and a hint what to do. */
describe('a bad environment', () => {
  it('no engine: exit 3 and what to type', async () => {
    const { exitCode, stderr, stdout } = await startCli(['run', 'steady'], {
      DOCKER_HOST: 'unix:///nowhere/docker.sock',
    });
    expect(exitCode).toBe(3);
    expect(stdout).toBe('');
    expect(stderr).toContain('no Docker engine answers at unix:///nowhere/docker.sock');
    expect(stderr).toContain('DOCKER_HOST');
  });

  it('--json says the same as one document', async () => {
    const { exitCode, stdout } = await startCli(['run', 'steady', '--json'], {
      DOCKER_HOST: 'unix:///nowhere/docker.sock',
    });
    expect(exitCode).toBe(3);
    expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'ENGINE_UNREACHABLE' } });
  });

  it('a run directory that cannot be made: exit 3, and nothing was started', async () => {
    const child = startCli(['run', 'steady', '--out', '/dev/null/reports']);
    const { exitCode, stderr } = await child;
    expect(exitCode).toBe(3);
    expect(stderr).toContain('--out');
    expect(await leftBy(child.pid)).toEqual([]);
  });

  it('a node that never comes up: exit 3 with its error and its log, and nothing is left', async () => {
    // etcd refuses an election timeout above 50 s and exits.
    const file = join(mkdtempSync(join(tmpdir(), 'patroni-chaos-test-')), 'broken-etcd.yaml');
    const settings = 'stack: { settings: { etcdElectionMs: 60000 } }';
    writeFileSync(
      file,
      `name: broken-etcd\ntitle: etcd cannot start\n${settings}\nexpect: { leader: stays, writeOutage: none }\n`,
    );
    const child = startCli(['run', file, '--out', REPORTS]);
    const { exitCode, stderr } = await child;
    expect(exitCode, stderr).toBe(3);
    expect(stderr).toMatch(/error: etcd\d exited with code \d+, after it logged/);
    expect(stderr).toContain('election-timeout');
    expect(readFileSync(join(REPORTS, 'broken-etcd', 'latest', 'logs', 'etcd1.log'), 'utf8')).toContain(
      'election-timeout',
    );
    expect(await leftBy(child.pid)).toEqual([]);
  });

  it('a compose project without Patroni: exit 64 with what runs there, and nothing of it is left', async () => {
    const file = join(mkdtempSync(join(tmpdir(), 'patroni-chaos-test-')), 'docker-compose.yml');
    const project = `without-patroni-${process.pid}`;
    const web = { image: 'patroni-chaos/tools:${PATRONI_CHAOS_TAG}', command: 'sleep 600', stop_signal: 'SIGKILL' };
    writeFileSync(file, JSON.stringify({ name: project, services: { web } }));
    const args = ['run', 'leader-kill', '--compose', file];
    const refused = await startCli(args);
    expect([refused.exitCode, refused.stderr]).toEqual([
      64,
      expect.stringMatching(/permission .*none for web\n.*--allow/),
    ]);
    const { exitCode, stderr } = await startCli([...args, '--allow-faults'], { PATRONI_CHAOS_TIMEOUT_FACTOR: '0.1' });
    expect(exitCode, stderr).toBe(64);
    expect(stderr).toMatch(/got without-patroni-\d+: no such process in web \(patroni-chaos\/tools:/);
    expect(stderr).toContain('--map patroni=SERVICE');
    const { docker } = await connectEngine();
    const { containers, networks } = await withLabels(docker, [`${COMPOSE_PROJECT}=${project}`]);
    expect([containers, networks]).toEqual([[], []]);
  });

  it('unknown scenario: exit 64 with the nearest name', async () => {
    const { exitCode, stderr } = await startCli(['run', 'leader-kil']);
    expect(exitCode).toBe(64);
    expect(stderr).toContain('did you mean leader-kill?');
  });
});
