import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HARMLESS_KINDS } from '../../cluster/topology/changes.js';
import { UsageError } from '../../core/errors.js';
import { pick, seededRandom, shuffled } from '../../core/random.js';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { undecidedBy } from '../findings/objectives.js';
import { planAudit } from '../plan/plan.js';
import { program, sampleHosts } from '../../rules/testing/hosts.js';
import { OBJECTIVES, sampleText } from '../../rules/testing/sample.js';
import { WAYS, type Texts } from '../../rules/testing/ways.js';

const SEED = Number(process.env['PATRONI_CHAOS_SEED'] ?? 98);
const HOSTS = ['db1', 'db2', 'db3'];

/** The virtual IP leads to an HAProxy, and that to the leader's PgBouncer. Each host runs all of them. */
const SOUND: Texts = Object.fromEntries(
  HOSTS.flatMap((host) => [
    [`${host}/patroni.yml`, sampleText(`${host}.yml`)],
    [`${host}/haproxy.cfg`, sampleText('haproxy.cfg').replaceAll(':5432', ':6432')],
    [`${host}/pgbouncer.ini`, WAYS.pooled['p.ini']],
    [`${host}/keepalived.conf`, (WAYS.balancedPoolers as Texts)['k1-db1.conf']],
  ]),
) as Texts;

function writeFolder(texts: Texts): string {
  const folder = mkdtempSync(join(tmpdir(), 'deployment-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const SOURCES = {
  folder: (texts: Texts) => readInput({ paths: [writeFolder(texts)] }),
  options: (texts: Texts) => {
    const folder = writeFolder(texts);
    const each = (name: string) => HOSTS.map((host) => join(folder, host, name));
    return readInput({
      patroni: each('patroni.yml'),
      haproxy: each('haproxy.cfg'),
      pgbouncer: each('pgbouncer.ini'),
      keepalived: each('keepalived.conf'),
    });
  },
  hosts: async (texts: Texts): Promise<Input> => {
    const { hosts } = await sampleHosts({
      change: (text, file) => texts[file.replace('.yml', '/patroni.yml')] ?? text,
      programs: (usual, host, root) => {
        for (const name of ['haproxy.cfg', 'pgbouncer.ini', 'keepalived.conf'])
          writeFileSync(join(root, name), texts[`${host}/${name}`] ?? '');
        return [
          ...usual,
          program(root, 'pgbouncer', ['pgbouncer', 'pgbouncer.ini'], 6432),
          program(root, 'keepalived', ['keepalived', '-f', join(root, 'keepalived.conf')], 0),
        ];
      },
    });
    const imported = await importWithDefaults({ hosts: await readHosts(hosts, {}) });
    return { imported, stack: await parseImported(imported, {}), running: imported.running };
  },
};

/** `OTHER` stands for the address of another host. */
const MISTAKES = [
  ['writes-to-replicas', 'haproxy.cfg', '/primary', '/health'],
  ['no-shutdown-sessions', 'haproxy.cfg', ' on-marked-down shutdown-sessions', ''],
  ['write-servers', 'haproxy.cfg', /.*server db2.*\n/, ''],
  ['virtual-ip', 'haproxy.cfg', '*:5000', '127.0.0.1:5000'],
  ['slow-failover', 'haproxy.cfg', 'inter 1s', 'inter 30s'],
  ['pooler-fixed-node', 'pgbouncer.ini', '127.0.0.1', 'OTHER'],
  ['pooler-address', 'pgbouncer.ini', 'listen_addr = *', 'listen_addr = OTHER'],
  ['pooler-address', 'pgbouncer.ini', 'port=5432', 'port=5433'],
  ['virtual-ip', 'keepalived.conf', 'virtual_router_id 51', 'virtual_router_id 52'],
  ['no-watchdog', 'patroni.yml', 'mode: required', "mode: 'off'"],
] as const;

describe('a mistake gives the same warning on any host, through any source', () => {
  const listWarnings = async (input: Promise<Input>) => {
    const { warnings } = await planAudit(await input, OBJECTIVES);
    // Only hosts tell their releases, and with them the known bugs.
    const shown = warnings.filter(({ isGuess, about }) => !isGuess && !/bug|frozen-connections/.test(about));
    return shown.map(({ about, severity, rulesOut }) => ({ about, severity, rulesOut }));
  };

  it.each(Object.entries(SOURCES))('the control has none through %s', async (_name, read) => {
    expect(await listWarnings(read(SOUND))).toEqual([]);
  });

  it.each(MISTAKES)('%s: in %s, %s', async (rule, file, from, to) => {
    const random = seededRandom(SEED + MISTAKES.findIndex((one) => one[2] === from));
    const hosts = shuffled(random, HOSTS);
    const found = [];
    for (const [index, read] of Object.values(SOURCES).entries()) {
      const path = `${hosts[index]}/${file}`;
      const other = pick(random, hosts.toSpliced(index, 1))?.replace('db', '192.0.2.1') ?? '';
      found.push(
        await listWarnings(read({ ...SOUND, [path]: SOUND[path]?.replace(from, to.replace('OTHER', other)) ?? '' })),
      );
    }
    expect(found[0]?.map(({ about }) => about)).toContain(rule);
    expect(found).toEqual([found[0], found[0], found[0]]);
  });
});

/** Settings that the control leaves at their defaults, by the line that they follow. None of them is harmless. */
const ADDED: Record<string, Record<string, string[]>> = {
  'patroni.yml': {
    '  data_dir': [
      '  pre_promote: /bin/false',
      '  before_stop: /bin/sleep 600',
      '  custom_conf: /etc/more.conf',
      '  pg_ctl_timeout: 1',
    ],
    '    unix_socket_directories': ['    default_transaction_read_only: on', '    fsync: off'],
  },
  'haproxy.cfg': {
    '    http-check': [
      '    default-server send-proxy',
      '    default-server check-send-proxy',
      '    default-server ssl verify none',
      '    default-server agent-check agent-port 99',
      '    tcp-request connection reject',
    ],
  },
  'pgbouncer.ini': { auth_type: ['query_timeout = 1', 'server_check_query = SELECT fail()'] },
  'keepalived.conf': { '  advert_int': ['  nopreempt', '  notify_master /usr/local/bin/unknown'] },
};

describe('a changed setting changes the twin, leaves an objective undecided, or is of a harmless kind', () => {
  const random = seededRandom(SEED);
  const changes = Object.keys(ADDED).flatMap((file) => {
    const path = `${pick(random, HOSTS)}/${file}`;
    const lines = SOUND[path]?.split('\n') ?? [];
    const changed = lines.flatMap((line, index) => {
      const last = /(?<=\S.*[^\w])(\w+)\W*$/.exec(line);
      if (!last?.[1] || /^\s*[#[]|[:{]$/.test(line)) return [];
      const word =
        { true: 'false', false: 'true', on: 'off' }[last[1]] ??
        (/^\d/.test(last[1]) ? last[1].replace(/\d+/, (digits) => `${Number(digits) + 1}`) : `${last[1]}x`);
      const text = line.slice(0, last.index) + last[0].replace(last[1], word);
      return { path, text, lines: lines.with(index, text), harmlessAt: listEnclosingLines(lines, index) };
    });
    const added = Object.entries(ADDED[file] ?? {}).flatMap(([start, texts]) => {
      const index = lines.findIndex((line) => line.startsWith(start)) + 1;
      return texts.map((text) => ({ path, text, lines: lines.toSpliced(index, 0, text), harmlessAt: [] as number[] }));
    });
    return [...changed, ...added];
  });
  let control: Input | undefined;
  const printTwin = ({ stack }: Input) => JSON.stringify({ ...stack, changes: undefined });

  it('the control has nothing undecided', async () => {
    expect(undecidedBy(await planAudit(await SOURCES.folder(SOUND), OBJECTIVES))).toEqual([]);
  });

  it.each(changes)('$path: $text', async ({ path, lines, harmlessAt }) => {
    control ??= await SOURCES.folder(SOUND);
    const input = await SOURCES.folder({ ...SOUND, [path]: lines.join('\n') }).catch((error: unknown) => {
      if (error instanceof UsageError && error.message.includes(`${path}:`)) return undefined;
      throw error;
    });
    const isHarmless = input?.stack.changes?.some(
      ({ at, kind }) => kind in HARMLESS_KINDS && harmlessAt.some((line) => at.endsWith(`${basename(path)}:${line}`)),
    );
    const isSameTwin = input !== undefined && printTwin(input) === printTwin(control);
    const isUnnoticed = isSameTwin && !isHarmless && undecidedBy(await planAudit(input, OBJECTIVES)).length === 0;
    expect(isUnnoticed).toBe(false);
  });
});

/** Returns the numbers of a line and of the headers of the sections that it is in. */
function listEnclosingLines(lines: readonly string[], index: number): number[] {
  const depth = lines[index]?.search(/\S/) ?? 0;
  const parent = lines.findLastIndex((line, at) => at < index && /\S/.test(line) && line.search(/\S/) < depth);
  return [index + 1, ...(parent < 0 ? [] : listEnclosingLines(lines, parent))];
}
