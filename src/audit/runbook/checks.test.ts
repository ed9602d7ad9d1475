import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, assert, beforeEach, describe, expect, it } from 'vitest';
import { DRIFT_FILE } from '../../run/rehearsal/script/drift-step.js';
import { writeScript } from '../../run/rehearsal/script/script.js';
import { RUNBOOK_PATCH, type Site } from '../../run/rehearsal/script/site.js';
import { prepareTwinSite } from '../../run/rehearsal/twin-site.js';
import { readInput } from '../../deployment/input/input.js';
import { editFiles } from '../patch/file-edits.js';
import { remediesFor } from '../patch/remedies.js';
import { planAudit } from '../plan/plan.js';
import { CASES } from '../../rules/testing/cases.js';
import { all, OBJECTIVES, writeCluster } from '../../rules/testing/sample.js';
import { planChange, prepareRehearsal } from './change.js';
import { describeUsersSite } from './users-site.js';
import { operationsFor } from './order.js';

const root = mkdtempSync(join(tmpdir(), 'checks-'));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => rmSync(join(root, 'saved'), { recursive: true, force: true }));

const mistakes = all(CASES['rewind-without-hints'].change, CASES['watchdog-default'].change);
const plan = await planAudit(await readInput(writeCluster(root, { change: mistakes })), OBJECTIVES);
const change = await planChange(
  plan,
  plan.warnings.filter(({ isGuess }) => !isGuess),
);
const rollback = operationsFor(plan, change.edits, 'before');
const place = { patchPath: join(root, RUNBOOK_PATCH), version: plan.standard.configuration.version };
const { remedies } = remediesFor(plan.input, change.edits, place);
const site = describeUsersSite(plan, change, editFiles(plan.input, change.edits), {
  ...place,
  ...remedies,
});

/** Every host is this machine, and the cluster is what the variables say. Nothing waits. */
const MOCKS = `send() ( shift; "$@" )
soon() { "$@"; }
sleep() { :; }
live() { echo "$LIVE"; }
status_of() { echo "$STATUS"; }
patronictl() { case $* in *json) printenv LIST ;; *version) echo "patronictl version $VERSION" ;; *) echo '+ Cluster: shop (71) +' ;; esac; }`;

function listMembers(third: object = {}, each: object = {}, ...more: object[]): string {
  const rows = [{ Role: 'Leader', State: 'running' }, {}, third, ...more];
  return JSON.stringify(
    rows.map((own, index) => ({
      Cluster: 'shop',
      Member: `db${index + 1}`,
      Role: 'Replica',
      State: 'streaming',
      TL: 2,
      ...each,
      ...own,
    })),
  );
}

/** Pastes the step with that text, after `first`. Returns its errors. */
function paste(
  text: RegExp,
  variables: object = {},
  { first = '', ...other }: Partial<Site> & { first?: string } = {},
): string {
  const { steps: forth, back } = writeScript({ ...site, ...other }, rollback);
  const [steps, way] = forth.some((step) => text.test(step.text)) ? [forth, ''] : [back, 'back'];
  const index = steps.findIndex((step) => text.test(step.text));
  assert(index > 0);
  const input = [forth[0]?.commands, MOCKS, first, `allow ${way}${index + 1}`, steps[index]?.commands]
    .flat()
    .join('\n');
  const env = {
    PATH: process.env['PATH'],
    LIST: listMembers(),
    VERSION: '4.0.7',
    STATUS: '"scope": "shop"',
    ...variables,
  };
  return spawnSync('sh', { input, env, encoding: 'utf8', timeout: 20_000 }).stderr;
}

describe('the first check', () => {
  const alone: Partial<Site> = {
    operations: [{ do: 'verify-members' }, { do: 'reload-patroni', nodes: ['patroni2'] }],
    copies: [],
  };

  it.for([
    ['passes the audited cluster', {}, /^$/],
    [
      'stops at a Citus group that the audit has not seen',
      { LIST: listMembers({}, { Group: 0 }) },
      /Citus group.*\nSTOPPED/,
    ],
    ['stops at another scope', { LIST: listMembers({}, { Cluster: 'shop2' }) }, /not the cluster shop.\nSTOPPED/],
    ['stops at another member', { LIST: listMembers({ Member: 'db33' }) }, /db3 is missing.\nSTOPPED/],
    ['stops at a further member', { LIST: listMembers({}, {}, {}) }, /only 3 members.\nSTOPPED/],
    ['stops without an answer', { LIST: '' }, /no member.\nSTOPPED/],
    ['stops at a host of another cluster', { STATUS: '"scope": "shop2"' }, /db2 does not say.*\nSTOPPED/],
  ] as const)('%s', ([, variables, errors]) => {
    expect(paste(/audited cluster/, variables, alone)).toMatch(errors);
  });

  it('compares a known system identifier', () => {
    const STATUS = '"database_system_identifier": "71", "scope": "shop"';
    const expecting = (systemId: string): string =>
      paste(/audited cluster/, { STATUS }, { ...alone, identity: { ...site.identity, systemId } });
    expect(expecting('71')).toBe('');
    expect(expecting('7')).toMatch(/another system identifier.\n.*db2 does not say.*\nSTOPPED/);
  });

  it('needs consent for a replica that does not stream', () => {
    const LIST = listMembers({ State: 'running' });
    expect(paste(/audited cluster/, { LIST }, alone)).toMatch(/db3 \nSTOPPED/);
    expect(paste(/audited cluster/, { LIST }, { ...alone, first: 'accept unhealthy' })).toBe('');
  });
});

const PENDING = { 'Pending restart': '*', 'Pending restart reason': 'a: 1->2\nb: 1->2' };

describe('a restart that was pending before', () => {
  const restarting: Partial<Site> = {
    operations: [{ do: 'verify-members' }, { do: 'restart-leader' }],
    copies: [],
    patchCommand: null,
  };
  const check = (LIST: string, first = ''): string => paste(/audited cluster/, { LIST }, { ...restarting, first });

  it('is named, and a consent covers only what was shown', () => {
    expect(check(listMembers(PENDING))).toMatch(
      /^db3 waits for a restart for a: 1->2, b: 1->2\n.*accept pending\nSTOPPED/,
    );
    expect(check(listMembers(PENDING), 'accept pending')).not.toContain('STOPPED');
    expect(check(listMembers({}, PENDING))).toContain('STOPPED');
  });

  it('is named also where an earlier check fails, which `allow` would pass over', () => {
    expect(check(listMembers(PENDING, {}, {}))).toMatch(/only 3 members.*db3 waits for a restart/s);
  });
});

it('verifies a rollback also where `allow` has passed over the first check', () => {
  const LIST = listMembers({ State: 'stopped' });
  expect(paste(/were healthy before/, { LIST })).toBe('');
  expect(paste(/were healthy before/, { LIST }, { first: 'note patch' })).toMatch(/db3 \nSTOPPED/);
});

it('takes a member with two reasons for a restart as up, and stops if it still waits afterwards', () => {
  expect(paste(/PostgreSQL on the replicas/, { LIST: listMembers(PENDING) })).toMatch(
    /^A member waits for a restart.\nSTOPPED/,
  );
});

it('stops at the end if a value is not set, or a restart has become pending', () => {
  const [LIVE, LIST] = ['postgresql.parameters.wal_log_hints="on"', listMembers(PENDING)];
  expect(paste(/new values/, { LIVE: LIVE.replace('"on"', 'null') })).toContain('STOPPED');
  expect(paste(/new values/, { LIVE, LIST })).toContain('STOPPED');
  expect(paste(/new values/, { LIVE, LIST }, { first: 'members > "$saved/members"' })).toBe('');
});

it.for([
  ['4.0.7', 'streaming', 2, /^$/],
  ['4.0.7', 'running', 2, /db2 db3 \nSTOPPED/],
  ['3.0.2', 'running', 2, /^$/],
  ['3.0.2', 'running', 1, /: db3 \nSTOPPED/],
] as const)('judges replicas that Patroni %s lists as %s on timeline %i', ([VERSION, State, TL, errors]) => {
  expect(paste(/all others stream\./, { VERSION, LIST: listMembers({ TL }, { State }) })).toMatch(errors);
});

it('ends a rollback only with the saved values, and with the members that streamed before', () => {
  const key = 'postgresql.parameters.wal_log_hints';
  const first = `note dynamic.${key}; echo ${key}=null > "$saved/dynamic.${key}"; echo db2 > "$saved/healthy"`;
  expect(paste(/old values/, { LIVE: `${key}=null` }, { first })).toBe('');
  expect(paste(/old values/, { LIVE: `${key}="on"` })).toContain('STOPPED');
  expect(paste(/were healthy before/, { LIST: listMembers({ State: 'stopped' }) })).toBe('');
  expect(paste(/were healthy before/, { LIST: listMembers({}, { State: 'stopped' }) })).toMatch(/db2 \nSTOPPED/);
});

describe('hand edits', () => {
  const hba = join(root, 'pg_hba.conf');
  const findOnDb2 = (script: string): void =>
    writeFileSync(join(root, DRIFT_FILE), `[ "$*" != 'shop db2' ] || { ${script}; }`);

  it('are named and copied, and a consent covers only those that were shown', () => {
    writeFileSync(hba, 'by hand');
    findOnDb2(`echo '${hba}: one'; exit 1`);
    expect(paste(/would overwrite/)).toMatch(/^db2:.*pg_hba.conf: one\n.*accept drift\nSTOPPED/);
    const copy = readdirSync(site.saved).find((name) => name.startsWith('db2.')) ?? '';
    expect(readFileSync(join(site.saved, copy), 'utf8')).toBe('by hand');
    expect(paste(/would overwrite/, {}, { first: 'accept drift' })).not.toContain('STOPPED');
    findOnDb2(`echo '${hba}: two'; exit 1`);
    expect(paste(/would overwrite/)).toContain('STOPPED');
  });

  it('may be on a node that cannot be compared', () => {
    findOnDb2('exit 2');
    expect(paste(/would overwrite/)).toMatch(/^db2: not compared.*STOPPED/s);
  });
});

it('gives a twin with the same files the printed text', async () => {
  const { change: stored } = (await prepareRehearsal(plan, change, {})).scenario;
  assert(stored);
  const nodes = site.changed.map(({ path, before: text, after }, index) => {
    const host = { name: `db${index + 1}`, ssh: [], isRoot: true };
    const file = { host, path, label: '', ownPath: site.control.configPath ?? '', modifiedS: 0, text, after };
    const launch = { program: 'patroni' as const, files: [], env: [], fileSystem: { find: () => Promise.resolve([]) } };
    const key = `patroni${index + 1}`;
    return { ...launch, key, host: { ...host, addresses: [] }, file, user: '', python: '', patronictl: [] };
  });
  const versions = { patroni: site.version, postgresql: '17' };
  const cluster = {
    scope: 'shop',
    systemId: '71',
    config: plan.input.imported?.deployment.patroni.dynamic?.values ?? {},
    versions,
  };
  const twin = prepareTwinSite(
    stored,
    { cluster, nodes, proxies: [], hba: undefined },
    { directory: root, logins: [], hasPatch: true },
  );
  const format = (one: Site): string =>
    writeScript({ ...one, logins: [] }, [])
      .steps.flatMap(({ commands }) => commands)
      .join('\n');
  expect(format(twin).replaceAll('rehearsal', change.id)).toBe(format(site));
});
