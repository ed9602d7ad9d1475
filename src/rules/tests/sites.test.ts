import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { listTableRows } from '../../cluster/topology/cluster-table.js';
import { tabulateCluster } from '../../deployment/input/tabulate-input.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { readConfig } from '../../deployment/input/read-config.js';
import { nodesHit } from '../../scenario/faults/whole-host.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { applyRules } from '../question/apply-rules.js';

const root = mkdtempSync(join(tmpdir(), 'sites-'));
afterAll(() => rmSync(root, { recursive: true }));

const SETUP = new URL('../../../scenarios/tests/ordinary/setups/three-sites/', import.meta.url);
const NODE = readFileSync(new URL('db1.yml', SETUP), 'utf8');
const ETCD = '--site east: 192.0.2.21\n--site west: 192.0.2.22\n--site north: 192.0.2.23\n';
const STRICT = ['synchronous_mode: true', 'synchronous_mode_strict: true'];
const FAILURES = ['replica-kill', 'leader-kill', 'leader-site-loss', 'other-site-loss'];

interface Variation {
  sites: string;
  dynamic?: string[];
  answers?: string;
  hasProxy?: boolean;
}

async function read({ sites, dynamic = [], answers = ETCD, hasProxy }: Variation) {
  const folder = mkdtempSync(join(root, 'cluster-'));
  for (const [index, site] of sites.split(' ').entries()) {
    const text = NODE.replace('name: db1\nsite: east', `name: db${index + 1}${site === '-' ? '' : `\nsite: ${site}`}`)
      .replace(/hosts: .*/, 'hosts: 192.0.2.21:2379,192.0.2.22:2379,192.0.2.23:2379')
      .replaceAll('192.0.2.11', `192.0.2.1${index + 1}`)
      .replace(/( {4}synchronous_.*\n)+/, dynamic.map((line) => `    ${line}\n`).join(''));
    writeFileSync(join(folder, `db${index + 1}.yml`), text);
  }
  if (hasProxy) writeFileSync(join(folder, 'haproxy.cfg'), readFileSync(new URL('haproxy.cfg', SETUP)));
  writeFileSync(join(folder, 'audit-answers.yaml'), answers);
  const nothing = () => Promise.resolve();
  return readConfig([folder], { chosen: {}, provide: nothing, check: nothing, log: () => undefined });
}

async function ask(name: string, input: Awaited<ReturnType<typeof read>>) {
  return loadToRun(await findScenario(name), {
    userStack: input.stack,
    userOptions: { rtoMs: 90_000 },
    consultRules: (scenario) => applyRules(scenario, input),
  });
}

const listRulings = async (name: string, input: Awaited<ReturnType<typeof read>>) =>
  (await ask(name, input)).filesSay?.warnings.filter(({ rulesOut }) => rulesOut === 'rto') ?? [];

describe('the forecast', () => {
  const [CROSS, LEFT, LOCAL, DCS] = [
    'cross-site-no-standby',
    'strict-one-site-left',
    'standby-in-leaders-site',
    'dcs-in-one-site',
  ];
  const cross = (mode: string) => `synchronous_cross_site: ${mode}`;
  const TWO_IN_EAST = '--site east: [192.0.2.21, 192.0.2.22]\n--site west: 192.0.2.23\n';

  // The rules that rule the RTO out in each of FAILURES.
  it.for<[string, Variation, string[]]>([
    ['three sites', { sites: 'east west north', dynamic: [...STRICT, cross('remote_only')] }, ['', '', '', '']],
    [
      'one remote node',
      { sites: 'east east west', dynamic: [...STRICT, cross('remote_only')] },
      [CROSS, CROSS, `${CROSS} ${LEFT}`, `${CROSS} ${LEFT}`],
    ],
    [
      'two and two',
      { sites: 'east east west west', dynamic: [...STRICT, cross('remote_only')] },
      ['', '', CROSS, CROSS],
    ],
    [
      'two and two that prefer',
      { sites: 'east east west west', dynamic: [...STRICT, cross('prefer_remote')] },
      ['', '', '', ''],
    ],
    [
      'two and two in balance',
      { sites: 'east east west west', dynamic: [...STRICT, cross('balanced')] },
      ['', '', '', ''],
    ],
    [
      'local standbys',
      { sites: 'east east west west', dynamic: [...STRICT, cross('local_only')] },
      [CROSS, CROSS, LOCAL, ''],
    ],
    ['any standby', { sites: 'east east west', dynamic: ['synchronous_mode: true'] }, ['', '', LOCAL, '']],
    [
      'two standbys of two',
      { sites: 'east east west', dynamic: ['synchronous_mode: true', 'synchronous_node_count: 2'] },
      ['', '', '', ''],
    ],
    [
      'a balanced quorum',
      { sites: 'east east west', dynamic: ['synchronous_mode: quorum', cross('balanced')] },
      ['', '', LOCAL, ''],
    ],
    [
      'remote standbys without strict mode',
      { sites: 'east east west', dynamic: ['synchronous_mode: true', cross('remote_only')] },
      ['', '', '', ''],
    ],
    ['asynchronous', { sites: 'east east west' }, ['', '', '', '']],
    ['two members of etcd in one site', { sites: 'east east west', answers: TWO_IN_EAST }, ['', '', DCS, DCS]],
    [
      'the proxy beside the nodes',
      { sites: 'east west north', hasProxy: true, answers: ETCD.replace('192.0.2.21', '[192.0.2.21, haproxy]') },
      ['', '', 'proxies-in-one-site', 'proxies-in-one-site'],
    ],
  ])('%s', async ([, variation, expected]) => {
    const input = await read(variation);
    const found = [];
    for (const name of FAILURES) found.push((await listRulings(name, input)).map(({ rule }) => rule).join(' '));
    expect(found).toEqual(expected);
  });

  it.for<[Variation, string]>([
    [
      { sites: 'east east west west', dynamic: [...STRICT, cross('remote_only')] },
      'synchronous_cross_site: remote_only',
    ],
    [{ sites: 'east east west', dynamic: [...STRICT, cross('prefer_remote')] }, 'synchronous_mode_strict: true'],
    [{ sites: 'east east west', answers: TWO_IN_EAST }, 'hosts: '],
    [{ sites: 'east east west', dynamic: ['synchronous_mode: true'] }, 'site: east'],
  ])('names the line %#', async ([variation, text]) => {
    const [{ at = '' } = {}] = await listRulings('leader-site-loss', await read(variation));
    const [path = '', line] = at.split(':');
    expect(readFileSync(path, 'utf8').split('\n')[Number(line) - 1]).toContain(text);
  });

  it('begins with a leader under which the harm shows', async () => {
    const alone = await read({ sites: 'east east west', dynamic: [...STRICT, cross('remote_only')] });
    for (const name of ['leader-kill', 'leader-stop'])
      expect((await ask(name, alone)).stack.firstLeader).toBe('patroni3');
    const input = await read({ sites: 'east east west', answers: TWO_IN_EAST });
    expect((await ask('leader-site-loss', input)).stack.firstLeader).toBe('patroni1');
    expect((await ask('other-site-loss', input)).stack.firstLeader).toBe('patroni3');
  });
});

describe('the hosts of a site', () => {
  const listAsked = async (name: string, variation: Variation) =>
    (await ask(name, await read(variation))).filesSay?.doubts
      .filter(({ affects }) => affects.length > 0)
      .map(({ reason }) => reason);

  it('are asked for where they can turn the verdict, and only there', async () => {
    const unplaced = { sites: 'east west north', answers: '--site east: 192.0.2.21\n' };
    expect(await listAsked('leader-site-loss', unplaced)).toEqual([
      expect.stringMatching(/192\.0\.2\.22 and 192\.0\.2\.23/),
    ]);
    expect(await listAsked('leader-kill', unplaced)).toEqual([]);
    expect(await listAsked('leader-site-loss', { sites: 'east west north' })).toEqual([]);
  });

  it('stand in the table of the cluster, where an unknown one is marked', async () => {
    const input = await read({ sites: 'east east west', answers: '--site west: 192.0.2.23\n' });
    const rows = listTableRows(await tabulateCluster(input)).slice(0, 6);
    expect(rows.map(([, text]) => text.replace(/.*; /, ''))).toEqual([
      'site east',
      'site east',
      'site west',
      'in no site?',
      'in no site?',
      'site west',
    ]);
  });

  it('die with it', async () => {
    const answers = ETCD.replace('192.0.2.22', '[192.0.2.22, haproxy]');
    const topology = await topologyOf((await read({ sites: 'east west west', hasProxy: true, answers })).stack);
    const cluster = { topology, nodes: topology.services };
    const hit = (name: string) =>
      nodesHit(
        cluster.nodes.filter((one) => one.name === name),
        { wholeSite: true },
        cluster,
      ).map((one) => one.name);
    expect(hit('db1')).toEqual(['db1', 'etcd1']);
    expect(hit('db3').toSorted()).toEqual(['db2', 'db3', 'etcd2', 'haproxy']);
  });

  it("can be stated for a Patroni without sites, which then stays Debian's", async () => {
    const input = await read({
      sites: '- - -',
      answers: '--site a: [db1, db2, 192.0.2.21, 192.0.2.22]\n--site b: [db3, 192.0.2.23]\n',
    });
    expect(input.stack.versions).toBeUndefined();
    expect((await listRulings('leader-site-loss', input)).map(({ rule }) => rule)).toEqual(['dcs-in-one-site']);
  });

  it.for([
    ['--site east: 192.0.2.99\n', 'SITES_CONTRADICTED'],
    ['--site west: db1\n', 'SITES_CONTRADICTED'],
    ['--site NAME: [HOSTS]\n', 'ACCEPT'],
  ])('are refused as %j', async ([answers, code]) => {
    await expect(read({ sites: 'east west north', answers })).rejects.toMatchObject({ code });
  });

  it('are needed for the scenarios', async () => {
    const input = await read({ sites: 'east east east', answers: '' });
    expect((await ask('leader-site-loss', input)).missingPremise).toContain('several sites');
  });
});
