import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { topologyOf } from '../../cluster/topology/topology.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { readInput } from '../../deployment/input/input.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { all, readPort, replace, writeCluster, type Change } from '../testing/sample.js';
import { warningsOf } from '../weigh/configuration.js';

function write(files: Record<string, string>, change: Change = (text) => text): string {
  const folder = writeTree({});
  writeCluster(folder, { change });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

async function prepare(folder: string) {
  return loadToRun(await findScenario('leader-kill'), await resolveChoices({ config: [folder], rtoMs: 60_000 }));
}

const KEEPS_SESSIONS = replace(/ on-marked-down shutdown-sessions/g, '');

describe("our filter against HAProxy's frozen connections", () => {
  it.for([
    ['an unknown release', undefined, undefined, { isNamed: true, isAdded: true }],
    ['a release with the bug', '3.0.11', undefined, { isNamed: false, isAdded: false }],
    ['no shutdown-sessions', undefined, KEEPS_SESSIONS, { isNamed: false, isAdded: true }],
  ] as const)('with %s', async ([, release, change, expected]) => {
    const answers = release && { 'audit-answers.yaml': `--running haproxy: ${release}\n` };
    const { filesSay, stack } = await prepare(write({ ...answers }, change));
    expect({
      isNamed: filesSay?.cluster?.assumedHaproxy !== undefined,
      isAdded: stack.settings.haproxyWorkaround !== false,
    }).toEqual(expected);
  });
});

describe('reads behind a PgBouncer', () => {
  const pooler = (...entries: string[]) => ({
    'pgbouncer.ini': `[databases]\n${entries.join('\n')}\n[pgbouncer]\nlisten_addr = *\nauth_file = /etc/users\n`,
  });
  const ENDS = readPort('option httpchk GET /replica');
  const KEEPS = all(ENDS, KEEPS_SESSIONS);
  const [WRITES, READS] = ['shop = host=127.0.0.1 port=5000', 'shop_ro = host=127.0.0.1 port=5001'];

  it("go to HAProxy's own port where no entry leads there", async () => {
    const { stack } = await prepare(write(pooler(WRITES), KEEPS));
    expect(stack.programs?.find(({ program }) => program === 'pgbouncer')?.file).not.toContain('5001');
    expect((await topologyOf(stack)).routes['pgbouncer']).toMatchObject({ readsVia: 'haproxy' });
  });

  it("take the user's entry", async () => {
    const { routes } = await topologyOf((await prepare(write(pooler(WRITES, READS), ENDS))).stack);
    expect([routes['pgbouncer']?.readsVia, routes['pgbouncer']?.read.database]).toEqual([undefined, 'app_read']);
  });

  it.for([
    [[WRITES, READS], KEEPS, true],
    [[WRITES, READS], ENDS, false],
    [[WRITES], KEEPS, false],
  ] as const)('are warned of only if they can stay on a promoted node: %#', async ([entries, change, warns]) => {
    const folder = write(pooler(...entries), change);
    const { filesSay } = await prepare(folder);
    expect(filesSay?.untested?.some(({ rule }) => rule === 'pooled-reads')).toBe(warns);
    const input = await readInput({ paths: [folder] });
    const find = async (edits = []) =>
      (await warningsOf(input, {}, edits)).find(({ about }) => about === 'pooled-reads');
    expect(await find((await find())?.fix?.edits as never)).toBeUndefined();
  });
});
