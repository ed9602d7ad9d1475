import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { resolveChoices } from '../../commands/request/choices.js';
import { distinctBy } from '../../core/distinct-by.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import { applyRules } from '../../rules/question/apply-rules.js';
import type { Objectives } from '../../rules/rule.js';
import { findScenario } from '../../scenario/file/find.js';
import { scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { analyse } from '../../verdict/checks/analyse.js';
import { configuration } from '../../verdict/checks/kinds/configuration.js';
import { judgeNamed as judge } from '../../verdict/judge/testing/judge-named.js';
import { runCheck } from '../../verdict/checks/run-check.js';
import { frozenLeader, leaderKill } from '../../verdict/judge/testing/cases.js';
import { objectivesOf } from '../../audit/findings/objectives.js';
import { planAudit } from '../../audit/plan/plan.js';
import { CASES, type Case } from '../../rules/testing/cases.js';
import {
  above,
  drop,
  OBJECTIVES,
  replace,
  writeCluster,
  writeWithUnit,
  type Variation,
} from '../../rules/testing/sample.js';

/** A run in which all went well, so that only the files can stand against a pass. */
const FLAWLESS = leaderKill().events();

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'same-answer-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function consult(name: string, input: Input, userOptions: Objectives): Promise<Scenario> {
  return loadToRun(await findScenario(name), {
    userStack: { ...input.stack, file: 'cluster' },
    userOptions,
    consultRules: (one) => applyRules(one, input),
  });
}

async function askRun(name: string, input: Input, userOptions: Objectives): Promise<string | undefined> {
  return runCheck(configuration, analyse(await consult(name, input, userOptions), FLAWLESS))?.verdict;
}

/** The audit fails these for another failure than a dead leader. The scenario is that failure. */
const OF_OTHER_FAILURES: Readonly<Record<string, string>> = {
  'allowlist-blocks-failsafe': 'etcd-quorum-loss',
  'rest-password-differs': 'etcd-quorum-loss',
  'etcd-env-one-member': 'leader-and-etcd-leader-kill',
  'shutdown-nor-timeout': 'leader-kill',
};
/** The audit estimates their outage. In a run the measured worst case decides, and the flawless history has quick checks. */
const ESTIMATED = ['rise-slow'];
/** A guess decides only another failure than a dead leader. */
const GUESSED = ['one-etcd-listed', 'watchdog-late'];
const UNDECIDED = ['standby-cluster', 'bootstrap-differs'];

/**
 * Both commands get their warnings from the same code, so one case of each rule is enough. Then the audit holds them
 * against its drills (plan/forecast.ts), and a run against its own failures (question/list-risks.ts).
 */
const ONE_OF_EACH = distinctBy(Object.entries<Case>(CASES), ([name, { rules }]) =>
  UNDECIDED.includes(name) ? name : rules.join(),
);

it.each(ONE_OF_EACH)('%s gets the same answer from run as from the audit', async (name, variation) => {
  const { objectives = OBJECTIVES, rulesOut } = variation;
  const other = OF_OTHER_FAILURES[name];
  const verdict = (rulesOut ?? other) ? 'fail' : UNDECIDED.includes(name) ? 'inconclusive' : 'pass';
  const input = await readInput(writeWithUnit(createFolder(), variation));
  const answers = objectivesOf(await planAudit(input, objectives), [], true);
  const isOpen = answers.some(({ untested }) => untested !== undefined);
  expect(answers.some(({ state }) => state === 'missed') ? 'fail' : isOpen ? 'inconclusive' : 'pass').toBe(
    GUESSED.includes(name) ? 'inconclusive' : verdict,
  );
  if (other !== 'leader-kill')
    expect(await askRun('leader-kill', input, objectives)).toBe(other || ESTIMATED.includes(name) ? 'pass' : verdict);
  // The audit predicts a harm there, which a flawless history lacks.
  if (other) expect(await askRun(other, input, objectives)).toBe('inconclusive');

  // Hardly any warning concerns this failure. Its pass must still name what the audit holds against the limits.
  const { filesSay } = await consult('replica-lag', input, objectives);
  const named = [
    ...filesSay.untested.filter(({ risk }) => risk),
    ...filesSay.warnings.filter(({ rulesOut, isForecast }) => rulesOut === 'rto' || rulesOut === 'rpo' || isForecast),
  ];
  const held = answers.filter(({ limit }) => limit !== null).flatMap(({ ruledOutBy = [] }) => ruledOutBy);
  expect(new Set(named.map(({ rule }) => rule))).toEqual(new Set(held));
});

const ASYNCHRONOUS: Variation = { change: drop('synchronous_mode') };

it.each([
  [60_000, 'pass', false],
  [0, 'fail', true],
])('asynchronous replication and an RPO of %i ms get the same answer: %s', async (rpoMs, verdict, isMissed) => {
  const input = await readInput(writeCluster(createFolder(), ASYNCHRONOUS));
  const answers = objectivesOf(await planAudit(input, { rpoMs }), [], true);
  expect(answers.some(({ state }) => state === 'missed')).toBe(isMissed);
  expect(await askRun('leader-kill', input, { rpoMs })).toBe(verdict);
});

describe('run --config', () => {
  const PRE_PROMOTE: Variation = { change: above('data_dir', 'pre_promote: /bin/false') };
  const LIMITS = { rtoMs: 45_000, rpoMs: 0 };

  /** The scenario as a run stores it, and as `replay` reads it again. */
  async function prepare(name: string, path: string, options: object = LIMITS): Promise<Scenario> {
    const scenario = await loadToRun(await findScenario(name), await resolveChoices({ config: [path], ...options }));
    return scenarioSchema.parse(parse(stringify(scenario)));
  }

  function write(variation: Variation): string {
    const folder = createFolder();
    writeCluster(folder, variation);
    return folder;
  }

  it('fails --rpo 0 for a dead leader of an asynchronous cluster, with the line and the fix', async () => {
    const { verdict, causes, remedy } = judge(await prepare('leader-kill', write(ASYNCHRONOUS)), FLAWLESS);
    expect(verdict).toBe('fail');
    expect(causes).toMatchObject([
      {
        check: 'configuration',
        mistake: {
          rule: 'asynchronous',
          at: [1, 2, 3].map((n) => expect.stringContaining(`db${n}.yml:18`) as string),
          rulesOut: 'an RPO of 0',
        },
        fixes: [{ set: ['synchronous_mode=on'] }],
      },
    ]);
    expect(remedy).toContain(causes?.[0]?.fixes?.[0]?.cost);
  });

  it('names the line of the server that a fix replaces', async () => {
    const { filesSay } = await prepare(
      'leader-kill',
      write({ change: replace('12:5432 check', '12:5432 disabled check') }),
    );
    const { fix } = filesSay?.warnings.find(({ rule }) => rule === 'write-servers') ?? {};
    expect(fix?.changes).toEqual([expect.stringMatching(/change this server to `server db2 .*haproxy\.cfg:18\)/)]);
  });

  it.each<[string, object]>([
    ['switchover', LIMITS],
    ['etcd-follower-loss', LIMITS],
    ['leader-kill', { rtoMs: 45_000 }],
    ['leader-kill', { ...LIMITS, set: ['synchronous_mode=true'] }],
  ])('does not hold asynchronous replication against %s with %j', async (name, options) => {
    const scenario = await prepare(name, write(ASYNCHRONOUS), options);
    expect(runCheck(configuration, analyse(scenario, FLAWLESS))?.verdict).toBe('pass');
  });

  it('is undecided about a script that the twin leaves out, until the printed line is in the answers', async () => {
    const folder = write(PRE_PROMOTE);
    const { verdict, cause } = judge(await prepare('leader-kill', folder), FLAWLESS);
    const answers = join(folder, 'audit-answers.yaml');
    expect([verdict, cause]).toEqual([
      'inconclusive',
      expect.stringContaining(`${answers} the line \`pre_promote: REASON\``),
    ]);
    writeFileSync(answers, 'pre_promote: it only logs\n');
    expect(judge(await prepare('leader-kill', folder), FLAWLESS).verdict).toBe('pass');
  });

  it('does not blame a split-brain on the user whose fencing script the twin lacks', async () => {
    const findStale = async (variation: Variation) =>
      judge(await prepare('patroni-freeze', write(variation)), frozenLeader().events()).checks.find(
        ({ name }) => name === 'stale-writes',
      )?.verdict;
    expect([await findStale(PRE_PROMOTE), await findStale({})]).toEqual(['inconclusive', 'fail']);
  });

  it('asks for the number of nodes only where that decides', async () => {
    const ask = async (variation: Variation) =>
      judge(await prepare('leader-kill', join(write(variation), 'db1.yml')), FLAWLESS);
    const { verdict, cause } = await ask({});
    expect([verdict, cause]).toEqual(['inconclusive', expect.stringContaining('missed with 2 nodes')]);
    expect((await ask({ change: drop('synchronous_mode_strict') })).verdict).toBe('pass');
  });

  it('names the line of the one file that is given for what all its copies share', async () => {
    const path = join(write({ change: replace(/192\.0\.2\.\d+/g, '127.0.0.1') }), 'db1.yml');
    const { filesSay } = await prepare('leader-kill', path);
    expect(filesSay?.warnings.find(({ rule }) => rule === 'nodes-on-one-host')?.at).toMatch(/db1.yml:\d+$/);
  });

  it("lets the measured worst case decide about the timers, and not our model's bound", async () => {
    const folder = write({ change: replace('ttl: 20', 'ttl: 60') });
    expect(judge(await prepare('leader-kill', folder), FLAWLESS).verdict).toBe('pass');
    const { cause, remedy } = judge(await prepare('leader-kill', folder, { rtoMs: 15_000 }), FLAWLESS);
    expect([cause, remedy]).toEqual([
      expect.stringMatching(/waiting for the leader key.*: ttl 20 s \(\S+db1.yml:\d+/),
      expect.stringContaining('No safe timers meet your limit'),
    ]);
  });
});
