import { describe, expect, it } from 'vitest';
import type { Commits } from '../../cluster/topology/commits.js';
import { readInput } from '../../deployment/input/input.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { expectFixed } from '../testing/make-fix.js';
import { above, writeCluster, type Change } from '../testing/sample.js';
import { warningsOf } from '../weigh/configuration.js';

const OFF = above('max_connections', "synchronous_commit: 'off'");

/** The sample in strict mode, as a running cluster that has told these values. */
async function judge(commits: Partial<Commits>, change: Change = (text) => text) {
  const folder = writeTree({});
  writeCluster(folder, { change });
  const wal = { troubles: [], unread: [], commits: { skipping: [], unread: [], ...commits } };
  const input = { ...(await readInput({ paths: [folder] })), wal };
  const find = async (edits = []) =>
    (await warningsOf(input, { rpoMs: 0 }, edits)).find(({ about }) => about === 'asynchronous');
  const warning = await find();
  return { warning, after: warning && (await find(warning.fix?.edits as never)) };
}

describe('the synchronous_commit in force', () => {
  it.for([
    [{ file: 'postgresql.auto.conf' }, '`ALTER SYSTEM RESET synchronous_commit` and `SELECT pg_reload_conf()` on db2'],
    [{ role: 'a"b', database: 'shop' }, '`ALTER ROLE "a""b" IN DATABASE "shop" RESET synchronous_commit`'],
    [{ database: 'shop' }, '`ALTER DATABASE "shop" RESET synchronous_commit`'],
    [{ role: '' }, '`ALTER ROLE ALL RESET synchronous_commit`'],
  ] as const)('rules out an RPO of 0 against sound files: %j', async ([origin, step]) => {
    const { warning } = await judge({ skipping: [{ member: 'db2', value: 'local', ...origin }] });
    expect(warning?.rulesOut).toBe('rpo');
    expect(warning?.text).toContain('synchronous_commit = local on db2');
    expect(warning?.fix?.edits.map(({ of }) => of)).toEqual(['hand']);
    expect(warning?.fix?.edits[0]?.value).toContain(step);
  });

  it('is mended by one statement for each origin', async () => {
    type Skipping = Commits['skipping'];
    await expectFixed<Skipping>({
      rule: 'asynchronous',
      setup: [
        { member: 'db2', value: 'local', file: 'postgresql.auto.conf' },
        { member: 'db1', value: 'off', database: 'shop' },
      ],
      audit: async (skipping) => [(await judge({ skipping })).warning ?? []].flat(),
      steps: {
        'run `ALTER SYSTEM RESET synchronous_commit` and `SELECT pg_reload_conf()` on db2': (all) =>
          all.filter(({ member, file }) => member !== 'db2' || file === undefined),
        'run `ALTER DATABASE "shop" RESET synchronous_commit` on the leader, and let its sessions connect again': (
          all,
        ) => all.filter(({ database }) => database !== 'shop'),
      },
    });
  });

  it("is mended in Patroni's configuration, if a file has set it", async () => {
    const { warning, after } = await judge(
      { skipping: [{ member: 'db1', value: 'off', file: 'postgresql.conf' }] },
      OFF,
    );
    expect(warning?.fix?.edits).toMatchObject([{ of: 'dynamic', value: 'on' }]);
    expect(after).toBeUndefined();
  });

  it('overrules the files only if every member has told it', async () => {
    expect((await judge({}, OFF)).warning).toBeUndefined();
    expect((await judge({ unread: ['db3'] }, OFF)).warning?.rulesOut).toBe('rpo');
  });
});
