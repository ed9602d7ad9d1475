import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import type { Objectives, Warning } from '../rule.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput, type Input, type InputOptions } from '../../deployment/input/input.js';
import { objectivesOf } from '../../audit/findings/objectives.js';
import { combineFixes, type CombinedFixes } from '../../audit/patch/combine-fixes.js';
import { overwritesOf } from '../../audit/patch/live-values.js';
import { remediesFor } from '../../audit/patch/remedies.js';
import { listAddedLines } from '../../audit/testing/added-lines.js';
import { describeEdit, versionOf } from '../../deployment/input/places.js';
import { planAudit } from '../../audit/plan/plan.js';
import { CASES, type Case } from '../testing/cases.js';
import { essenceOf } from '../../audit/testing/static-audit.js';
import { PLANTS } from '../../audit/testing/plants.js';
import {
  all,
  drop,
  OBJECTIVES,
  replace,
  SECRET,
  writeCluster,
  type Change,
  type Variation,
} from '../testing/sample.js';

const root = mkdtempSync(join(tmpdir(), 'cases-'));
afterAll(() => rmSync(root, { recursive: true }));

const cases = Object.entries<Case>(CASES);
const fixable = cases.filter(([, { rules, isByHand }]) => rules.length > 0 && !isByHand);
const rulesOf = (warnings: readonly Warning[]): string[] => warnings.map(({ about }) => about);

interface Audited {
  input: Input;
  warnings: Warning[];
}

async function audited(options: InputOptions, objectives: Objectives = OBJECTIVES): Promise<Audited> {
  const input = await readInput(options);
  return { input, warnings: (await warningsOf(input, objectives)).filter(({ isGuess }) => !isGuess) };
}

/** Makes all fixes in the files, and audits them again. */
async function fixed(
  variation: Variation,
  options: InputOptions = {},
): Promise<CombinedFixes & { before: Audited; after: Audited; patch: string; byHand: string[] }> {
  const directory = mkdtempSync(join(root, 'fixed-'));
  const files = { ...writeCluster(directory, variation), ...options };
  const { objectives = OBJECTIVES } = variation;
  const before = await audited(files, objectives);
  const combined = await combineFixes(before.input, objectives, before.warnings);
  const where = { patchPath: 'audit.patch', version: versionOf(before.input) };
  const { patch, remedies } = remediesFor(before.input, combined.edits, where);
  if (patch !== null) execFileSync('patch', ['--binary', '-p1', '-d', directory], { input: patch });
  expect(JSON.stringify([patch, before.warnings, combined])).not.toContain(SECRET);
  const { input, warnings } = await audited(files, objectives);
  // No setting gives two nodes both a second copy of each write and writes without one of them.
  const after = { input, warnings: warnings.filter(({ about, fix }) => about !== 'not-strict' || fix) };
  return { ...combined, before, after, patch: patch ?? '', byHand: remedies.byHand };
}

function timers(ttl: number, loop: number, retry: number): Change {
  return replace(
    /ttl: 20\n.*\n.*retry_timeout: 9/g,
    `ttl: ${ttl}\n    loop_wait: ${loop}\n    retry_timeout: ${retry}`,
  );
}

describe('the rules', () => {
  it.for(cases.filter(([, { rulesOut, objectives }]) => rulesOut && rulesOut !== 'rpo' && !objectives))(
    'fail %s also without an objective, unless it only makes a failover long',
    async ([name, one]) => {
      const plan = await planAudit(await readInput(writeCluster(mkdtempSync(join(root, 'case-')), one)), {});
      const missed = objectivesOf(plan, []).filter(({ state }) => state === 'missed');
      expect(missed.map((objective) => objective.name)).toEqual(name === 'rise-slow' ? [] : [one.rulesOut]);
    },
  );

  it('assert no missing watchdog where no file is given', async () => {
    expect(rulesOf((await audited({}, {})).warnings)).toEqual(['no-failsafe', 'no-rewind']);
  });

  it('know that allowlist_include_members alone blocks failsafe mode before Patroni 4', async () => {
    const { before, after } = await fixed(CASES['allowlist-of-members'], { suite: 'bookworm' });
    expect([rulesOf(before.warnings), after.warnings]).toEqual([['failsafe-refused'], []]);
  });
});

describe('the fixes', () => {
  const plants = PLANTS.filter(({ rule }) => rule !== 'small-dcs').map((one): [string, Variation] => [one.rule, one]);

  it.for(plants)('of %s give files without a warning, and their twin', async ([, one]) => {
    const { after, stack, leftOut, byHand } = await fixed(one);
    expect([leftOut, byHand, rulesOf(after.warnings)]).toEqual([[], [], []]);
    expect(essenceOf(after.input.stack)).toEqual(essenceOf(stack));
  });

  it('of several mistakes give the twin of the patched files, and cause no warning', { timeout: 120_000 }, async () => {
    const changes = fixable.flatMap(([name, { change }]) => (change && !name.startsWith('standby') ? name : []));
    const property = fc.property(fc.subarray(changes, { minLength: 2, maxLength: 6 }), async (names) => {
      const chosen = cases.flatMap(([name, { change }]) => (change && names.includes(name) ? change : []));
      // Two ports for reads would have the same name.
      fc.pre(all(...chosen)('', 'haproxy.cfg').split('listen').length <= 2);
      const { before, after, stack, leftOut, byHand } = await fixed({ change: all(...chosen) });
      expect(byHand).toEqual([]);
      expect(rulesOf(before.warnings)).toEqual(expect.arrayContaining(rulesOf(after.warnings)));
      expect(leftOut.map(({ warning }) => warning.about)).toEqual(expect.arrayContaining(rulesOf(after.warnings)));
      expect(essenceOf(after.input.stack)).toEqual(essenceOf(stack));
    });
    await fc.assert(property, {
      seed: 7,
      numRuns: 25,
      examples: [
        [['advice-http-check-send', 'haproxy-tcp-check-only']],
        [['haproxy-checks-postgres', 'haproxy-reads-sync']],
      ],
    });
  });

  it(
    'leave timers that Patroni runs as written, with room for a third retry unless they only make them fit',
    { timeout: 120_000 },
    async () => {
      const [ttl, short] = [fc.integer({ min: 10, max: 90 }), fc.integer({ min: 1, max: 20 })];
      const rto = fc.integer({ min: 30, max: 60 });
      const property = fc.property(fc.tuple(ttl, short, short), rto, async (times, seconds) => {
        const change = all(timers(...times), drop('failsafe_mode'));
        const { after, made } = await fixed({ change, objectives: { rtoMs: seconds * 1000 } });
        const { ttlMs, loopWaitMs, retryTimeoutMs } = (await configurationOf(after.input)).patroni;
        // An objective can lie below the bound of the shortest ttl.
        expect(rulesOf(after.warnings).filter((rule) => rule !== 'slow-failover' || ttlMs > 20_000)).toEqual([]);
        const chosen = made.flatMap(({ about, fix }) => (about === 'timing' ? [] : (fix?.edits ?? [])));
        expect(
          loopWaitMs + (/ttl|loop_wait|retry/.test(JSON.stringify(chosen)) ? 3 : 2) * retryTimeoutMs,
        ).toBeLessThanOrEqual(ttlMs);
      });
      await fc.assert(property, {
        seed: 7,
        numRuns: 15,
        examples: [
          [[30, 10, 5], 30],
          [[40, 10, 3], 35],
        ],
      });
    },
  );

  it("keep retry_timeout above the DCS's election, and leave out strict mode if the RTO has no room for it", async () => {
    const change = all(timers(30, 10, 10), drop('synchronous_mode'));
    const { patch, leftOut } = await fixed({
      change,
      env: 'ETCD_HEARTBEAT_INTERVAL=1000\nETCD_ELECTION_TIMEOUT=5000\n',
    });
    expect(listAddedLines(patch)).toEqual(['synchronous_mode: true']);
    expect(leftOut.map(({ warning }) => warning.about)).toEqual(['not-strict']);
  });

  it('count the election of an etcd on the same hosts to a failover, and make that no longer', async () => {
    const change = all(timers(30, 10, 10), drop('synchronous_mode'), CASES['etcd-beside-postgres'].change);
    const { before, leftOut } = await fixed({
      change,
      env: 'ETCD_HEARTBEAT_INTERVAL=1000\nETCD_ELECTION_TIMEOUT=5000\n',
    });
    expect(before.warnings.find(({ about }) => about === 'slow-failover')).toMatchObject({
      text: expect.stringMatching(/estimated 50 s .*, 15 s of them/) as string,
      fix: { edits: [{ of: 'hand', value: expect.stringContaining('election timeout') as string }] },
    });
    expect(leftOut.map(({ warning }) => warning.about)).toEqual(['slow-failover', 'not-strict']);
  });

  it('have the names of Patroni 2 for it', async () => {
    const change = drop('primary_start_timeout|failsafe_mode');
    const { patch, before, edits } = await fixed({ change }, { suite: 'bullseye' });
    expect(patch).toContain('+    master_start_timeout: 0');
    expect(edits.map((edit) => describeEdit(before.input, edit))).toEqual(['`master_start_timeout: 0`']);
  });

  it('set a dynamic pg_hba as one list, beside the audited one', async () => {
    const { before, edits } = await fixed(CASES['hba-dynamic']);
    const old = ['host all all all md5', 'host replication all 127.0.0.1/32 md5'];
    const added = [13, 12, 11].map((host) => `host replication repl 192.0.2.${host}/32 md5`);
    expect(overwritesOf(before.input, versionOf(before.input), edits)).toEqual([
      { key: 'postgresql.pg_hba', audited: old, wanted: [...added, ...old] },
    ]);
  });

  it('bring the login and the hints that pg_rewind needs', async () => {
    const change = all(drop('use_pg_rewind'), CASES['hba-lacks-rewind'].change, CASES['rewind-without-hints'].change);
    const { before, made, after } = await fixed({ change });
    expect([before.warnings, made, after.warnings].map(rulesOf)).toEqual([
      ['no-rewind'],
      ['no-rewind', 'hba-rewind'],
      [],
    ]);
  });

  it('leave out one that causes a mistake which only a person can fix', async () => {
    const { change: delayed } = CASES['apply-delay'];
    const { leftOut, edits } = await fixed({ change: all(CASES['asynchronous-all-nosync'].change, delayed) });
    expect(edits).toEqual([]);
    expect(leftOut.at(-1)?.why).toContain('would cause the warning `no-successor`');
  });
});

describe('the example', () => {
  it.for([
    ['autobase', 'no-watchdog no-failsafe unbounded-slots'],
    ['edb', 'no-watchdog no-failsafe no-lag-limit unbounded-slots'],
    ['lab-a', 'no-watchdog no-failsafe unbounded-slots'],
    ['lab-b', 'strict-two-nodes pooler-fixed-node no-watchdog no-lag-limit unbounded-slots'],
    ['lab-c', 'no-watchdog small-dcs no-failsafe socket-in-data-dir unbounded-slots'],
    ['patroni', 'no-watchdog no-failsafe unbounded-slots'],
    ['patroni-routing-bench', 'no-watchdog no-failsafe no-lag-limit short-proxy-timeouts unbounded-slots'],
    ['percona', 'no-watchdog no-failsafe no-lag-limit unbounded-slots'],
    ['pigsty', 'no-watchdog small-dcs no-lag-limit unbounded-slots'],
    // It has only a haproxy.cfg.
    ['spilo', 'single-read-replica no-lag-limit'],
  ] as const)('%s gets only the warnings that its files bear out, and takes their fixes', async ([name, rules]) => {
    const directory = join('compose/examples', name);
    const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((file) => join(directory, file));
    const named = (pattern: RegExp): string[] => paths.filter((path) => pattern.test(path));
    const [[haproxy], [pgbouncer]] = [named(/\.cfg$/), named(/\.ini$/)];
    const files = { patroni: named(/(?<!compose)\.yml$/), envFile: named(/\.env$/), haproxy, pgbouncer };
    const { input, warnings } = await audited(files, {});
    expect(rulesOf(warnings).join(' ')).toBe(rules);
    const { leftOut } = await combineFixes(input, {}, warnings);
    expect(leftOut.filter(({ why }) => !why.includes('by hand'))).toEqual([]);
  });
});
