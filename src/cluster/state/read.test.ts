import { expect, it } from 'vitest';
import { compareWithFiles, type FileRow, type SettingRow } from './configuration.js';
import { readState, type SqlSession } from './read.js';
import { simulateTime } from '../../core/testing/simulate-time.js';

it('lists what did not answer in time as unread, and ends every session', async () => {
  simulateTime();
  const open = new Set<SqlSession>();
  const connect = (member: string) => (database?: string) => {
    if (database === 'closed') return Promise.reject(new Error('no pg_hba.conf entry'));
    const session: SqlSession = {
      query: (text) => {
        if (member === 'frozen') return new Promise(() => undefined);
        if (text.includes('server_version_num')) return Promise.resolve({ rows: [{ inRecovery: false }] });
        return Promise.resolve({
          rows: text.includes('datistemplate') ? [{ datname: 'closed' }, { datname: 'open' }] : [],
        });
      },
      end: () => Promise.resolve(void open.delete(session)),
    };
    open.add(session);
    return Promise.resolve(session);
  };
  const members = ['db1', 'frozen'].map((name) => ({ name, connect: connect(name) }));
  const state = await readState(members, { parts: ['slots', 'unlogged'], timeoutMs: 200 });
  expect(state.members).toEqual([expect.objectContaining({ slots: [], unlogged: [] }), { name: 'frozen' }]);
  expect(state.unread.map(({ part, member, database }) => [part, database ?? member])).toEqual([
    ['dcs', undefined],
    ['unlogged', 'closed'],
    ['slots', 'frozen'],
    ['unlogged', 'frozen'],
  ]);
  await expect.poll(() => open.size).toBe(0);
});

const FILE = '/data/postgresql.auto.conf';
const setting = (name: string, value: string, more: Partial<SettingRow> = {}): SettingRow => ({
  ...{ name, setting: value, shown: value, unit: null, vartype: 'string', context: 'sighup' },
  ...{ source: 'configuration file', file: FILE, isPending: false, ...more },
});
const entry = (name: string, value: string): FileRow => ({
  name,
  value,
  file: FILE,
  line: 3,
  error: null,
  isNewer: true,
});

it('finds entries that were changed or removed, but not those that PostgreSQL only spells otherwise', () => {
  const memory = { vartype: 'integer', unit: 'kB', shown: '4MB' };
  const { pending } = compareWithFiles(
    [
      ...[setting('work_mem', '4096', memory), setting('temp_buffers', '4096', memory)],
      ...[setting('datestyle', 'ISO, MDY'), setting('log_line_prefix', '%m'), setting('primary_conninfo', 'a')],
    ],
    [
      entry('work_mem', '9MB'),
      entry('temp_buffers', '4096kB'),
      entry('datestyle', 'iso,mdy'),
      entry('primary_conninfo', 'b'),
    ],
  );
  expect(pending.map(({ name, value }) => [name, value])).toEqual([
    ['work_mem', '9MB'],
    ['log_line_prefix', null],
  ]);
});

it('keeps no secret of a setting', () => {
  const entries = [entry('archive_command', 'push CANARY2'), entry('app.key', 'CANARY3')];
  const found = compareWithFiles([setting('archive_command', 'push CANARY1')], entries);
  expect([found.pending.length, JSON.stringify(found).includes('CANARY')]).toEqual([1, false]);
});
