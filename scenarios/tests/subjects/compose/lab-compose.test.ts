import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { onHost, withLab } from '../../support/lab.js';

const OUT = join(REPORTS, 'lab-compose');

it('judges the faults of a cluster whose hosts carry several programs', { timeout: 900_000 }, () =>
  withLab({ name: 'compose' }, async (lab) => {
    const run = async (name: string) => {
      const target = ['--compose', lab.composeFile, '--allow-faults'];
      const { exitCode, stdout, stderr } = await startCli(['run', name, ...target, '--out', OUT]);
      expect(exitCode, `${name}: ${stdout}\n${stderr}`).toBe(0);
      const result = JSON.parse(readFileSync(join(OUT, name, 'latest', 'run.json'), 'utf8')) as RunResult;
      return { ...result, hit: result.faults.map(({ node }) => node) };
    };
    const killed = await run('leader-kill');
    const host = killed.leader.before ?? '';
    expect(killed.hit).toEqual([host, `${host}-etcd`, `${host}-haproxy`]);
    expect(['rewind', 'restart']).toContain(killed.rejoin.means);
    expect((await run('leader-network-loss')).rejoin.means).toBe('rewind');
    const stopped = await run('leader-stop');
    expect(stopped.hit).toEqual([stopped.leader.before]);
    await run('patroni-kill');
    expect((await run('etcd-quorum-loss')).hit).toEqual(['db1-etcd', 'db2-etcd']);
    for (const { name } of lab.hosts) expect(await onHost(lab, name, 'pgrep -x journalctl || true')).toBe('');
  }),
);
