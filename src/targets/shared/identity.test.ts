import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import { formatFlags } from '../../core/shell.js';
import { requireSameCluster } from './identity.js';
import { withoutConsent } from './upgrade-project.js';

const STAGE = { systemId: '71', places: ['192.0.2.1', '192.0.2.2'] };

function onHosts(hosts: string[], identity?: ProjectDescription['identity'], more = ''): ProjectDescription {
  const options = `--ssh ${hosts.join()}${more}`;
  return { name: 'main', file: '', hosts, options, identity } as ProjectDescription;
}

function resume(project: ProjectDescription, now: ProjectDescription, history: object[] = []): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'identity-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'runs', 'switchover'), { recursive: true });
  const lines = history.map((event, id) => `${JSON.stringify({ id, t: 0, unc: 0, src: 'runner', ...event })}\n`);
  writeFileSync(join(directory, 'runs', 'switchover', 'history.ndjson'), lines.join(''));
  return requireSameCluster({ directory, project }, now);
}

const HISTORY = [
  { kind: 'run-start', nodes: STAGE.places.map((ip) => ({ name: ip, role: 'patroni', ip })) },
  { kind: 'bootstrap', initialize: ['71'], systems: { db1: '71' }, slots: [] },
];

describe.each([
  ['with a stored identity', onHosts(['db1', 'db2'], STAGE), []],
  ['of a release that stored none', onHosts(['db1', 'db2'], undefined, ' --allow-faults main'), HISTORY],
])('work %s', (_name, begun, history) => {
  it('resumes on its cluster, also by other names', async () => {
    await expect(resume(begun, onHosts(['a', 'b', 'lb'], STAGE), history)).resolves.toBeUndefined();
  });

  it('does not resume on another cluster of the same names, and repeats no consent', async () => {
    await expect(resume(begun, onHosts(['db1', 'db2'], { ...STAGE, systemId: '72' }), history)).rejects.toMatchObject({
      exitCode: 64,
      message: expect.stringContaining('system identifier is 72, not 71') as string,
      hint: expect.stringMatching(/^It began with --ssh db1,db2\. /) as string,
    });
  });

  it('does not resume on a copy from a backup', async () => {
    const copy = onHosts(['db1', 'db2'], { ...STAGE, places: ['198.51.100.1'] });
    await expect(resume(begun, copy, history)).rejects.toThrow('it may be a copy');
  });
});

it('work without an identity or a run resumes only under the same names', async () => {
  const begun = onHosts(['db1', 'db2'], undefined, ' --allow-faults main');
  await expect(resume(begun, onHosts(['db2', 'db1'], STAGE))).resolves.toBeUndefined();
  for (const other of [onHosts(['prod1', 'prod2'], STAGE), onHosts(['db1', 'db2'], STAGE, ' --ssh-config prod')])
    await expect(resume(begun, other)).rejects.toThrow('only its options identify it');
});

it('a compose project that the harness starts may have new data', async () => {
  const started = (systemId: string) =>
    ({ name: 'shop', file: 'shop.yml', options: '', identity: { systemId, places: ['shop'], wasDown: true } }) as never;
  await expect(resume(started('71'), started('72'))).resolves.toBeUndefined();
});

it.each([true, 'main', 'main,etcd', "it's mine"])('takes the consent %j out of stored options', (allowFaults) => {
  const power = ' --power-off "$POWER_OFF"';
  expect(withoutConsent(formatFlags({ compose: 'a b', allowFaults, allowCommands: true }) + power)).toBe(
    `--compose 'a b'${power}`,
  );
});
