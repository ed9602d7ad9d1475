import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { stateDirectory } from '../../core/paths.js';
import { openEntries } from '../../scenario/faults/journal.js';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import { undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import { filesOf, forgetLab, isOfRemovedLab } from '../../targets/lab/files.js';
import type { Remote } from '../../infra/remote/remote.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { storedPath } from './releases.js';
import { UNDO_OF_TARGETS } from '../../targets/registry.js';

ownState();

const stored = (file: string): string => storedPath('3b7a5029', `hosts/${file}`);

/** Runs the stored scripts in a shell whose tools answer as on a host with or without the fault. */
function hosts(hasFault: boolean): Remotes & { scripts: string[] } {
  const bin = join(stateDirectory(), 'bin');
  const tools = { nft: hasFault ? 'true' : 'false', systemctl: `echo MainPID=${hasFault ? 0 : 7}`, pgrep: 'echo 1' };
  mkdirSync(bin, { recursive: true });
  const ofProcess = {
    cat: 'false',
    sed: `echo ${hasFault ? 'T' : 'S'}`,
    grep: '[ "$1" = -qsF ] || command -p grep "$@"',
  };
  for (const [name, script] of Object.entries({ ...tools, ...ofProcess }))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const scripts: string[] = [];
  const exec: Remote['exec'] = (argv) => {
    scripts.push(argv.at(-1) ?? '');
    const { status, stdout, stderr } = spawnSync('/bin/sh', argv.slice(1), { env: { PATH: bin }, encoding: 'utf8' });
    return Promise.resolve({ exitCode: status, stdout, stderr });
  };
  return { scripts, remoteOf: () => ({ exec, state: () => Promise.resolve({ is: 'up' }) }) as Remote };
}

describe('what 3b7a5029 stored of hosts', () => {
  it("a lab's files are found, and removed by its run label", () => {
    const { folder, composeFile, sshConfig, passwordFile } = filesOf('patroni-chaos_pin');
    cpSync(stored('lab'), folder, { recursive: true });
    renameSync(join(folder, 'env'), join(folder, '.env'));
    const ref = { via: 'ssh', id: 'db1', config: sshConfig } as const;
    expect([composeFile, sshConfig, passwordFile].filter((file) => !existsSync(file))).toEqual([]);
    expect(isOfRemovedLab(ref)).toBe(false);
    forgetLab('9a4e029a.h00000000.p10429.t24750.kept');
    expect(isOfRemovedLab(ref)).toBe(true);
  });

  it.each([
    ['patroni-freeze', 'patroni is stopped'],
    ['leader-kill', /the table inet patroni_chaos_.*etcd.service does not run/],
  ])('the journal of a killed %s is healed, but not while its fault is left', async (name, left) => {
    vi.stubEnv('PATRONI_CHAOS_TIMEOUT_FACTOR', '0.001');
    cpSync(stored(`journal/${name}.ndjson`), join(stateDirectory(), 'journal', 'killed.ndjson'));
    const [{ records, isOfHosts } = { records: [] }] = openEntries();
    const onHosts = records.filter(({ undo }) => undo === 'host-script');
    expect([isOfHosts, records.length, onHosts.length]).toEqual([true, 5, 4]);
    const healAll = (remotes: Remotes) =>
      Promise.all(onHosts.map((record) => undoOfEndedRun(remotes, record, UNDO_OF_TARGETS)));
    await expect(healAll(hosts(true))).rejects.toThrow(left);
    const whole = hosts(false);
    expect(new Set(await healAll(whole))).toEqual(new Set(['nothing is left']));
    expect(whole.scripts.filter((script) => script.includes('sh "$d/release"'))).toHaveLength(4);
  });
});
