import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { parse, parseDocument } from 'yaml';
import type { AuditResult } from '../../../../src/audit/result.js';
import { shellQuoted } from '../../../../src/core/shell.js';
import type { Lab } from '../../../../src/targets/lab/lab.js';
import { startCli } from '../../support/cli.js';
import { labDown, labUp, onHost, patronictl, sshOptions } from '../../support/lab.js';
import { pasteRunbook } from '../../support/paste.js';

const HOSTS = ['db1', 'db2', 'db3'];
const YML = '/etc/patroni/config.yml';
/** An ordinary file: the lab shares its kernel, and must not get a real watchdog. */
const DEVICE = '/var/lib/watchdog-stand-in';
const ADDED_CLIENT = 'host all reports 198.51.100.0/24 scram-sha-256';

const root = mkdtempSync(join(tmpdir(), 'runbook-drift-'));
const LATEST = join(root, 'audit', 'latest');
const copyOf = (host: string): string => join(root, host, YML);
let lab: Lab;

interface Dynamic {
  postgresql: { pg_hba: string[]; parameters: Record<string, unknown> };
}

const asRoot = (host: string, script: string) => onHost(lab, host, `sudo -n sh -c ${shellQuoted(script)}`);
const onAll = (script: string) => Promise.all(HOSTS.map((host) => asRoot(host, script)));
const dynamic = async () => parse(await patronictl(lab, 'show-config')) as Dynamic;
const set = (...pairs: string[]) =>
  patronictl(lab, `edit-config --force ${pairs.map((pair) => `-s ${shellQuoted(pair)}`).join(' ')}`);
const shown = (name: string) => onAll(`runuser -u postgres -- psql -Atc 'SHOW ${name}'`);
const ON_HOST = `cat ${YML}; ls /etc/patroni; systemctl cat patroni; stat -c %U:%G ${DEVICE}`;
const snapshot = async () => ({ dynamic: await dynamic(), hosts: await onAll(ON_HOST) });

async function audit(...options: string[]): Promise<AuditResult> {
  const { stdout, stderr } = await startCli(['audit', ...options, '--static', '--out', root, '--json']);
  expect(stdout, stderr).toContain('"runbook"');
  return JSON.parse(stdout) as AuditResult;
}

const FILES = [...HOSTS.flatMap((host) => ['--patroni', copyOf(host)]), '--accept', 'no-watchdog=the lab has none'];

/** An audit of files takes each member's name for a login as root. */
const pasteAsRoot = (way: 'forth' | 'back') =>
  pasteRunbook(LATEST, way, { PATH: `${root}/bin:${process.env['PATH']}` });

// The files lack a line of pg_hba and the hints for pg_rewind. The cluster has since got a client and slots.
beforeAll(async () => {
  lab = await labUp({ name: 'drift' });
  const { stdout: ssh } = await execa('sh', ['-c', 'command -v ssh']);
  const login = `while [ "$1" != -- ]; do shift; done; host=$2; shift 2; exec ${ssh} -F ${shellQuoted(lab.sshConfig)} "$host" sudo -n "$@"`;
  mkdirSync(join(root, 'bin'));
  writeFileSync(join(root, 'bin/ssh'), `#!/bin/sh\n${login}\n`, { mode: 0o755 });
  let hba: string[] = [];
  for (const host of HOSTS) {
    const file = parseDocument(await asRoot(host, `cat ${YML}`));
    hba = (file.toJS() as Dynamic).postgresql.pg_hba.filter((line) => !line.includes('replicator 127.'));
    file.setIn(['bootstrap', 'dcs', 'postgresql', 'pg_hba'], hba);
    file.setIn(['bootstrap', 'dcs', 'postgresql', 'parameters', 'wal_log_hints'], 'off');
    file.deleteIn(['postgresql', 'pg_hba']);
    file.setIn(['bootstrap', 'initdb'], [{ encoding: 'UTF8' }]);
    file.set('watchdog', { mode: 'automatic', device: DEVICE });
    mkdirSync(dirname(copyOf(host)), { recursive: true });
    writeFileSync(copyOf(host), String(file));
    await asRoot(host, `touch ${DEVICE}; printf %s ${shellQuoted(String(file))} > ${YML}`);
  }
  await set(
    `postgresql.pg_hba=${JSON.stringify([...hba, ADDED_CLIENT])}`,
    'postgresql.parameters.wal_log_hints="off"',
    'slots.backup.type=physical',
    'ignore_slots=[{"name": "by_hand"}]',
  );
  await onAll('systemctl kill -s HUP --kill-who=main patroni');
  const pending = async () => (await patronictl(lab, 'list -f tsv')).match(/\t\*/g);
  await vi.waitFor(async () => expect(await pending()).toHaveLength(3), { timeout: 60_000, interval: 1000 });
}, 600_000);

afterAll(async () => {
  await labDown('drift');
  rmSync(root, { recursive: true });
}, 120_000);

it('changes nothing, forth or back, where pg_hba is not that of the files', async () => {
  const before = await snapshot();
  await audit(...FILES);
  const { output, stoppedAt } = await pasteAsRoot('forth');
  expect((await dynamic()).postgresql.pg_hba).toContain(ADDED_CLIENT);
  expect(stoppedAt, output).toContain('as audited');
  expect(output).toMatch(/^> postgresql.pg_hba=.*reports/m);
  expect(await snapshot()).toEqual(before);
  expect((await pasteAsRoot('back')).stoppedAt).toBeUndefined();
  expect(await snapshot()).toEqual(before);
});

it('keeps what was added before, between and after its steps, and waits for no restart of another', async () => {
  writeFileSync(join(root, 'shown.yml'), await patronictl(lab, 'show-config'));
  await audit(...FILES, '--show-config', join(root, 'shown.yml'));
  expect((await pasteAsRoot('forth')).output).toMatch(/db1 waits for a restart.*accept pending/s);
  await patronictl(lab, `restart ${lab.cluster} --force`);
  await expect
    .poll(() => patronictl(lab, 'list -f tsv'), { timeout: 60_000, interval: 1000 })
    .not.toMatch(/\*|starting|stopped/);

  await set('slots.later.type=physical');
  const before = await snapshot();
  const [, hbaFile] = await shown('hba_file');
  await asRoot('db2', `echo 'host all by_hand all md5' >> ${hbaFile}`);
  const warned = await pasteAsRoot('forth');
  expect(warned.output).toMatch(/db2:\S+pg_hba.conf: Patroni would remove 'host all by_hand/);
  expect(await snapshot()).toEqual(before);
  const copy = readdirSync(join(LATEST, 'saved')).find((name) => name.endsWith('pg_hba.conf')) ?? '';
  expect(readFileSync(join(LATEST, 'saved', copy), 'utf8')).toContain('by_hand');
  await asRoot('db2', `sed -i /by_hand/d ${hbaFile}`);
  // As `allow 2` does. Step 3 is due, so step 2 would refuse to run again.
  writeFileSync(join(LATEST, 'saved', 'due'), '2\n');
  const forth = await pasteAsRoot('forth');
  expect(forth.stoppedAt, forth.output).toBeUndefined();
  expect(await dynamic()).toMatchObject({
    slots: { backup: { type: 'physical' }, later: { type: 'physical' } },
    ignore_slots: [{ name: 'by_hand' }],
    failsafe_mode: true,
    postgresql: { pg_hba: [expect.stringContaining('replicator 127.0.0.1'), ...before.dynamic.postgresql.pg_hba] },
  });
  expect(await shown('wal_log_hints')).toEqual(['on', 'on', 'on']);

  await set('maximum_lag_on_syncnode=4096');
  const back = await pasteAsRoot('back');
  expect(back.stoppedAt, back.output).toBeUndefined();
  expect(await snapshot()).toEqual({ ...before, dynamic: { ...before.dynamic, maximum_lag_on_syncnode: 4096 } });
  expect(await shown('wal_log_hints')).toEqual(['off', 'off', 'off']);
}, 600_000);

it('stops at a changed unit, and before the resume where another process holds the watchdog', async () => {
  const stopTimeout = (seconds: number) =>
    asRoot(
      'db2',
      `mkdir -p /etc/systemd/system/patroni.service.d && cd /etc/systemd/system/patroni.service.d &&
      printf '[Service]\\nTimeoutStopSec=${seconds}\\n' > override.conf && systemctl daemon-reload`,
    );
  await stopTimeout(9);
  await audit(...sshOptions(lab), '--accept', 'no-rewind=it has checksums', '--with-fix', 'no-watchdog');
  await stopTimeout(300);
  expect((await pasteRunbook(LATEST, 'forth')).output).toMatch(/Expected TimeoutStopUSec=9s, got \w+=5min/);
  await stopTimeout(9);

  await asRoot('db3', `systemd-run sh -c 'exec sleep 900 < ${DEVICE}'`);
  const leader = async () =>
    /\t(db\d)\t.*\tLeader\trunning\t(\d+)/.exec(await patronictl(lab, 'list -f tsv'))?.slice(1);
  const before = { ...(await snapshot()), leader: await leader() };
  const forth = await pasteRunbook(LATEST, 'forth');
  expect(forth.stoppedAt, forth.output).toContain('no process holds its device');
  expect(await dynamic()).toMatchObject({ pause: true });
  expect((await onAll(ON_HOST))[1]).toMatch(/mode: required.*TimeoutStopSec=90.*postgres:root$/s);

  const back = await pasteRunbook(LATEST, 'back');
  expect(back.stoppedAt, back.output).toBeUndefined();
  expect({ ...(await snapshot()), leader: await leader() }).toEqual(before);
}, 600_000);

it('has a command for the dynamic settings alone, which checks and saves them too', async () => {
  const { editConfig } = (await audit(...FILES)).remedies;
  const run = () => asRoot('db1', `cd /root; export PATRONICTL_CONFIG_FILE=${YML}; echo y | { ${editConfig}; }`);
  await set('failsafe_mode=false');
  await expect(run()).rejects.toThrow(/^The live values are not the audited ones/m);
  expect(await dynamic()).toMatchObject({ failsafe_mode: false });
  await set('failsafe_mode=null');
  const before = await dynamic();
  await run();
  expect(await dynamic()).toMatchObject({ failsafe_mode: true });
  expect(parse(await asRoot('db1', 'cat /root/dynamic.before-*'))).toEqual(before);
});
