import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readInput, type InputOptions } from '../../deployment/input/input.js';
import { above, all, OBJECTIVES, replace, writeCluster, type Change } from '../testing/sample.js';
import { warningsOf } from '../weigh/configuration.js';
import { listOpenParts } from '../weigh/untested.js';

const root = mkdtempSync(join(tmpdir(), 'other-keys-'));
afterAll(() => rmSync(root, { recursive: true }));

async function read(change: Change, options: InputOptions = {}) {
  const input = await readInput({ ...writeCluster(mkdtempSync(join(root, 'cluster-')), { change }), ...options });
  const ignored = (await warningsOf(input, OBJECTIVES)).find(({ about }) => about === 'ignored-settings');
  return { stack: input.stack, asked: [...new Set(listOpenParts(input).map(({ name }) => name))], ignored };
}

const inDcs = (line: string) => above('loop_wait', line);
const atTop = (line: string) => above('scope', line);
const parameter = (line: string) => above('wal_log_hints', line);
const running = (patroni: string) => ({ running: { patroni } });
const chosen = (patroni: string) => ({ versions: { patroni } });

describe('a key that our tables lack', () => {
  const NEW = all(
    inDcs('synchronous_zones: two_at_least'),
    atTop('rack: r7'),
    above('listen: .*8008', 'wakeup_timeout: 5s'),
    above('data_dir', 'promote_retries: { count: 3, eager: true }'),
    above('mode: required', 'early: true'),
    above('hosts', 'prefer_near: true'),
  );

  it('reaches the twin wherever it stands', async () => {
    const { stack } = await read(NEW, chosen('5.1.0'));
    expect(stack.patroni).toMatchObject({
      synchronous_zones: 'two_at_least',
      postgresql: { promote_retries: { count: 3, eager: true } },
    });
    expect(stack.layout?.nodes['patroni2']?.otherKeys).toEqual({
      rack: 'r7',
      restapi: { wakeup_timeout: '5s' },
      watchdog: { early: true },
      etcd3: { prefer_near: true },
    });
  });

  it.for<[string, InputOptions, boolean, boolean]>([
    ['a release that we know', running('5.0.0'), true, false],
    ['a later one that is chosen', chosen('5.1.0'), false, false],
    ['a later one that runs', running('5.0.1'), false, false],
    ['a later one that the twin lacks', { ...running('5.1.0'), ...chosen('5.0.0') }, false, true],
    ['no named release', {}, false, false],
  ])('with %s', async ([, options, isCalledUnknown, isAsked]) => {
    const { stack, ignored, asked } = await read(inDcs('synchronous_mode_remote: true'), options);
    expect(stack.patroni).toMatchObject({ synchronous_mode_remote: true });
    expect([ignored !== undefined, asked]).toEqual([isCalledUnknown, isAsked ? ['synchronous_mode_remote'] : []]);
  });

  it.for([
    'witness: 192.0.2.77',
    'witness: arbiter.example.org',
    'witness_host: arbiter',
    'journal: /var/lib/journal',
    'on_fence: reboot -f now',
    'fence_command: reboot',
    'join_token: letmein',
    'joins_with: sample-secret-api',
    'joins_with: xK93jfLq02mZ',
    'joins_with: hunter2',
    'cluster_key: letmein',
    'fencing: { agent: ipmi, password: letmein }',
  ])('is withheld and asked about as %s', async (line) => {
    const { stack, asked } = await read(all(inDcs(line), atTop(line)), chosen('5.1.0'));
    expect(JSON.stringify(stack)).not.toContain(line.replace(/.*: | }/g, ''));
    expect(asked).toEqual([line.split(':')[0]]);
  });

  it('is a slip if it is near a known one, and then asks nothing', async () => {
    const { ignored, asked } = await read(inDcs('synchronous_node_cuont: 2'));
    expect([ignored?.cause, asked]).toMatchObject([{ path: ['synchronous_node_cuont'] }, []]);
  });
});

describe('a key that needs a newer Patroni', () => {
  const BY_ROLE = above('data_dir', 'parameters_primary: { work_mem: 8MB }');

  it.for<[string, Change, string | undefined]>([
    ['site', atTop('site: east'), '5.0.0'],
    ['synchronous_cross_site', inDcs('synchronous_cross_site: prefer_remote'), '5.0.0'],
    ['primary_race_backoff', inDcs('primary_race_backoff: 10'), '5.0.0'],
    ['parameters_primary', BY_ROLE, '5.0.0'],
    ['sync_priority', replace('nosync: false', 'sync_priority: 2'), '4.1.6'],
    ['a default', all(inDcs('primary_race_backoff: 0'), inDcs('synchronous_cross_site: any')), undefined],
  ])('chooses the release for %s', async ([, change, release]) => {
    const { stack, asked, ignored } = await read(change);
    expect([stack.versions?.['patroni'], asked, ignored]).toEqual([release, [], undefined]);
  });

  it('asks nothing if an option chooses a release that has it', async () => {
    expect((await read(inDcs('primary_race_backoff: 10'), chosen('5.0.0'))).asked).toEqual([]);
  });

  it('asks if that release cannot be had, or an option chooses an older one', async () => {
    const substitute = () => Promise.resolve({ patroni: { why: 'it could not be fetched' } });
    const lacking = await read(atTop('site: east'), { substitute });
    expect([lacking.stack.versions, lacking.asked]).toEqual([undefined, ['site']]);
    expect((await read(atTop('site: east'), chosen('4.1.6'))).asked).toEqual(['site']);
  });

  it("is named with its release if the user's is older", async () => {
    const { asked, ignored } = await read(BY_ROLE, running('4.1.6'));
    expect(asked).toEqual([]);
    expect(ignored?.text).toContain('needs Patroni 5.0,');
    expect(JSON.stringify(ignored?.fix?.edits)).not.toContain('remove');
  });

  it('keeps parameters by role in their own section', async () => {
    const { stack } = await read(BY_ROLE);
    expect(stack.patroni).toMatchObject({ postgresql: { parameters_primary: { work_mem: '8MB' } } });
    expect(stack.postgresql).not.toHaveProperty('work_mem');
  });
});

describe('a parameter of PostgreSQL', () => {
  const major = (postgresql: string) => ({ running: { postgresql } });

  it.for<[string, InputOptions, boolean, boolean]>([
    ['wal_sender_shutdown_timeout: 10s', major('19'), true, false],
    ['wal_sender_shutdown_timeout: 10s', { versions: { postgresql: '19' } }, true, false],
    ['wal_sender_shutdown_timeout: 10s', major('17'), true, false],
    ['wal_sender_shutdown_timeout: 10s', { ...major('19'), versions: { postgresql: 'trixie' } }, true, true],
    ['wal_sender_shutdown_timeout: 10s', {}, true, true],
    ['idle_replication_slot_timeout: 1h', {}, false, true],
    ['idle_replication_slot_timeout: 1h', major('17'), false, false],
    ['idle_replication_slot_timeout: 1h', { versions: { postgresql: '18' } }, true, false],
    ['old_snapshot_threshold: 60', {}, false, false],
  ])('%s with %j', async ([line, options, isKept, isAsked]) => {
    const [name = ''] = line.split(':');
    const { stack, asked } = await read(parameter(line), options);
    expect([name in (stack.postgresql ?? {}), asked]).toEqual([isKept, isAsked ? [name] : []]);
  });
});
