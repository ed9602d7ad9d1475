import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Audit } from '../../audit/audit.js';
import { readInput } from '../../deployment/input/input.js';
import { planAudit } from '../../audit/plan/plan.js';
import { readRequest } from '../../audit/input/request.js';
import type { AuditResult } from '../../audit/result.js';
import { AuditStore } from '../../audit/twin/store.js';
import { carryOut } from '../../audit/testing/runs.js';
import { analyse } from '../../commands/campaign/analyse.js';
import { differencesFrom } from '../../commands/campaign/baseline-subject.js';
import type { CampaignResult } from '../../commands/campaign/campaign.js';
import { readCampaign } from '../../commands/campaign/store.js';
import { rejudgeCommand, replayCommand } from '../../cli/run/replay.js';
import { reportCommand } from '../../cli/run/report.js';
import { ProtocolReader } from '../../scenario/clients/protocol.js';
import { Exploration, subjectOf } from '../../commands/explore/explore.js';
import { ExploreStore } from '../../commands/explore/store.js';
import type { OutageSummary } from '../../verdict/measure/outage/record.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import type { Executor } from '../../run/jobs/job.js';
import { loadStackFile } from '../../scenario/file/stack-file.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { readStoredCampaign, RELEASES, storedJson, storedPath } from './releases.js';
import { findLoadWorstCase } from '../../verdict/explain/load-outages.js';

function unpackRun(release: string, folder = '.') {
  const reports = mkdtempSync(join(tmpdir(), 'released-'));
  const run = join(reports, 'small', 'one');
  for (const file of ['scenario.yaml', 'run.json']) cpSync(storedPath(release, `${folder}/${file}`), join(run, file));
  writeFileSync(
    join(run, 'history.ndjson'),
    gunzipSync(readFileSync(storedPath(release, `${folder}/history.ndjson.gz`))),
  );
  return { reports, run };
}

/** The stored result of a run that passed, and the one that it gets today. */
async function judgeAgain(release: string, folder = '.', exitCode = 0) {
  const { run } = unpackRun(release, folder);
  const judged = await rejudgeCommand(run);
  const before = storedJson(release, `${folder}/run.json`) as RunResult;
  const now = JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')) as RunResult;
  // Only a pass can be retracted.
  expect([judged.exitCode, now.isRetracted && exitCode]).toEqual(now.isRetracted ? [2, 0] : [exitCode, undefined]);
  return { before, now };
}

describe.each(RELEASES)('what %s stored', (release) => {
  it('a run is judged as it was, with every check', async () => {
    const { before, now } = await judgeAgain(release);
    const { schemaVersion, leader, timings } = before;
    // 0626619 wrongly counted the 17 attempts that the harness itself had called off.
    const writes = { ...before.writes, ...(release === '0626619' ? { attempted: 118, rejected: 29 } : {}) };
    expect(now).toMatchObject({ schemaVersion, leader, writes, timings: { writeOutageMs: timings.writeOutageMs } });
    expect(now.checks.map(({ name }) => name)).toEqual(expect.arrayContaining(before.checks.map(({ name }) => name)));
  });

  it('a run is listed in an index', async () => {
    const { reports } = unpackRun(release);
    expect((await reportCommand([reports], {})).exitCode).toBe(0);
    expect(readFileSync(join(reports, 'index.html'), 'utf8')).toContain('A switchover under a small load');
  });

  it('a campaign gives its result again', async () => {
    const before = storedJson(release, 'campaign.json') as CampaignResult;
    const now = analyse(await readCampaign(storedPath(release, 'campaign.json')));
    expect(now).toMatchObject({ verdict: 'pass', counts: before.counts });
    // The wording may change, but not the figures.
    const listFigures = (text: string) =>
      [...text.matchAll(/([\d.]+) (m?s)\b/g)].map(([, value, unit]) => `${Number(value)} ${unit}`);
    for (const figure of listFigures(before.headline))
      expect(listFigures(`${now.headline} ${now.details}`)).toContain(figure);
  });

  it('a campaign opens with all its rounds, as they were', async () => {
    const { cells, steps, load } = readStoredCampaign(release, 'campaign.json') as CampaignResult;
    expect(await readCampaign(storedPath(release, 'campaign.json'))).toMatchObject({ cells, steps, load });
  });

  it('a baseline opens whole, and fits a campaign of its scenario', async () => {
    const baseline = await readCampaign(storedPath(release, 'baseline.json'));
    expect(baseline).toMatchObject(readStoredCampaign(release, 'baseline.json') as object);
    expect(differencesFrom(await readCampaign(storedPath('25b2268', 'campaign.json')), baseline)).toEqual([]);
  });
});

it('a run of 4a6b0fd6 with a service is judged as it was, although it has no proof of recovery', async () => {
  const { before, now } = await judgeAgain('4a6b0fd6', 'service');
  expect(now.clients).toMatchObject(before.clients ?? []);
});

it('a run of 0ee088fb with --config, --rto and --rpo keeps its figures and those options', async () => {
  // Its worst case misses the limit.
  const { before, now } = await judgeAgain('0ee088fb', 'limits', 1);
  expect(now).toMatchObject({
    userOptions: { config: ['db1.yml'], rtoMs: 30_000, rpoMs: 0 },
    writes: before.writes,
    timings: { writeOutageMs: before.timings.writeOutageMs },
  });
});

it('a run of 10c6b741 keeps its worst case and the check of its files, without those files', async () => {
  const { now } = await judgeAgain('10c6b741', 'limits', 1);
  // Its pass at 30 s was wrong: it left out the unused lifetime of the leader key, and strict mode's wait for a rewind.
  expect(findLoadWorstCase(now)?.outageMs).toBeCloseTo(31_300, -2);
  expect(now.checks.find(({ name }) => name === 'configuration')?.verdict).toBe('pass');
});

it('the pass of 10c6b741 with --rto, which the next release retracted, has to be repeated', async () => {
  const { reports } = unpackRun('10c6b741', 'limits');
  expect(await reportCommand([reports], {})).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(/repeat this run/) as string,
  });
});

it('a retracted pass of 806aae7a that passes again is inconclusive', async () => {
  const { stdout } = await replayCommand(unpackRun('806aae7a', 'limits').run);
  expect(stdout).toMatch(/^INCONCLUSIVE[^]*Repeat this run\. It was recorded by 0\.15\.0/);
});

it('the pass of a campaign of c45e3fa0 with --rto is retracted', async () => {
  const reports = mkdtempSync(join(tmpdir(), 'released-'));
  cpSync(storedPath('c45e3fa0', 'campaign.json'), join(reports, 'small', 'campaigns', 'one', 'campaign.json'));
  expect((await reportCommand([reports], {})).exitCode).toBe(2);
});

it('the campaigns of all releases form one trend', async () => {
  const reports = mkdtempSync(join(tmpdir(), 'released-'));
  for (const release of RELEASES)
    cpSync(storedPath(release, 'campaign.json'), join(reports, 'small', 'campaigns', release, 'campaign.json'));
  // Only the latest one counts, so the retracted passes before it do not.
  expect((await reportCommand([reports], {})).exitCode).toBe(0);
  const rows = readFileSync(join(reports, 'index.md'), 'utf8').match(
    /^\| 20.* \| [\d.]+ s \| [\d.]+ s \|.*Patroni 4/gm,
  );
  expect(rows).toHaveLength(RELEASES.length);
});

it('a run of 8f677a18 keeps the figures of its outages', async () => {
  const { before, now } = await judgeAgain('8f677a18', 'limits');
  expect(now.outages).toHaveLength(1);
  // Its standby was back 265 ms sooner than it can be, which the worst case now counts too.
  const [{ floorMs, worstMs, unused: _unused, ...measured }] = before.outages as [OutageSummary];
  const later = (ms: number) => expect.closeTo(ms + 265, 0) as number;
  expect(now.outages).toMatchObject([{ ...measured, floorMs: later(floorMs), worstMs: later(worstMs) }]);
});

/** Readers took the former name of that timer for the old leader's rewind. */
function renameRewind(outages: OutageSummary[]): OutageSummary[] {
  return JSON.parse(
    JSON.stringify(outages).replaceAll("a standby's rewind", "the remaining standby's rewind"),
  ) as OutageSummary[];
}

it("a run of 806aae7a keeps its pass, its worst case and the user's names of the nodes", async () => {
  const { before, now } = await judgeAgain('806aae7a', 'limits');
  expect(now).toMatchObject({
    leader: { before: expect.stringMatching(/^db\d$/) as string },
    logFiles: { db1: 'logs/patroni1.log' },
    outages: renameRewind(before.outages),
  });
});

/** These records did not count the key of a killed Patroni. The first drill had no limit, and so no worst case either. */
const WITH_LEADER_KEY: Readonly<Record<string, object>> = {
  'drill/runs/patroni-killed': {
    floorMs: expect.closeTo(20_343, 0) as number,
    unused: [{ of: 'the leader key' }, { of: "HAProxy's checks" }],
    worstMs: expect.closeTo(20_521, 0) as number,
  },
  'drill/runs/patroni-kill': { floorMs: expect.closeTo(18_475, 0) as number },
};

it.for([
  ['limits', 'c45e3fa0', 0],
  ['drill/runs/patroni-killed', 'c45e3fa0', 1],
  ['drill/runs/lead-returns', 'c45e3fa0', 0],
  ['limits', '1458ad49', 0],
  ['brief', '1458ad49', 0],
  ['drill/runs/patroni-kill', '1458ad49', 1],
  ['drill/runs/lead-returns', '1458ad49', 0],
] as const)(
  'the run %s of %s keeps the verdict of each check, and its outages',
  async ([folder, release, exitCode]) => {
    const { before, now } = await judgeAgain(release, folder, exitCode);
    expect(now).toMatchObject({
      // Only drills listed that the cluster had formed.
      checks: before.checks.flatMap(({ name, verdict }) => (name === 'cluster-forms' ? [] : { name, verdict })),
      outages: renameRewind(before.outages).map((outage) => ({ ...outage, ...WITH_LEADER_KEY[folder] })),
    });
  },
);

it('the documents of 9d1bcd09 keep the version that recorded them', async () => {
  const { run } = unpackRun('9d1bcd09');
  await rejudgeCommand(run);
  const judged = JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')) as RunResult;
  const campaign = analyse(await readCampaign(storedPath('9d1bcd09', 'campaign.json')));
  for (const { harnessVersion, recordedBy } of [judged, campaign])
    expect([recordedBy ?? harnessVersion].flat()).toEqual(['0.9.0']);
});

it.for(RELEASES.slice(1))('a stack file of %s means the same stack', async (release) => {
  const file = await loadStackFile(storedPath(release, 'stack.yaml'));
  // Up to 0.16.0, a resolved stack had only the keys of its nodes.
  const hadNames = RELEASES.indexOf(release) > RELEASES.indexOf('c45e3fa0');
  const stack = await resolveStack(hadNames ? file : { ...file, nodeNames: undefined });
  expect(stack).toMatchObject(storedJson(release, 'stack.resolved.json') as object);
});

it.for(['stack', 'poolers'])('the programs of %s.yaml of b14b2d8e open whole, and give the same twin', async (name) => {
  const path = storedPath('b14b2d8e', `${name}.yaml`);
  const stack = await loadStackFile(path);
  const { programs } = parse(readFileSync(path, 'utf8')) as { programs: object[] };
  expect(stack.programs).toMatchObject(programs);
  expect(await resolveStack(stack)).toMatchObject(storedJson('b14b2d8e', `${name}.resolved.json`) as object);
});

/** A copy of a command's directory, as if the command had begun here. */
function unpackCommand(name: string) {
  const path = mkdtempSync(join(tmpdir(), 'released-'));
  cpSync(storedPath('c176e661', name), path, { recursive: true });
  const stored = storedJson('c176e661', `${name}/request.json`) as object;
  writeFileSync(join(path, 'request.json'), JSON.stringify({ ...stored, directory: process.cwd() }));
  return path;
}

it('a search of c176e661 gives its result again', async () => {
  const store = await ExploreStore.open(unpackCommand('explore'), {});
  const now = await new Exploration(await subjectOf(store.request), store).write();
  const before = storedJson('c176e661', 'explore/explore.json') as typeof now;
  expect([...store.records.keys()]).toEqual(['explore-1']);
  expect(now).toMatchObject({ seed: before.seed, versions: before.versions, search: { scenarios: 1, conclusive: 1 } });
});

it('an audit of c176e661 is resumed, and gives the same finding', async () => {
  const path = unpackCommand('audit');
  const request = { ...(await readRequest(path)), patroni: [join(path, 'patroni.yml')] };
  const plan = await planAudit(await readInput(request), request, request.drills);
  expect(AuditStore.open(path).lacksPartsOf(plan.input.stack)).toBe(true);
  rmSync(join(path, 'stack.yaml'));
  cpSync(join(path, 'run.json'), join(path, 'runs', 'dcs-lost', 'run.json'));
  const ran: string[] = [];
  const executor: Executor = {
    runAll: async (jobs, { onEnd }) => {
      ran.push(...jobs.map(({ scenario }) => `${scenario.name}${scenario.change ? ' changed' : ''}`));
      for (const job of jobs)
        await onEnd(job, await carryOut(job, job.scenario.change ? {} : { downMs: 60_000, untilHeal: true }));
    },
  };
  const audit = new Audit(plan, request, AuditStore.open(path), (_how, _context, use) => use(executor));
  const quiet = () => undefined;
  const context = { signal: new AbortController().signal, log: quiet };
  await audit.run({ isStatic: false, execution: {} }, () => context, { onPlan: quiet, onStage: quiet, onRun: quiet });
  const [before, now] = [storedJson('c176e661', 'audit/audit.json') as AuditResult, await audit.write()];
  // The sample lacks the history of its run, which that release did not hold to the RTO.
  expect(ran).toEqual(['etcd-quorum-loss', 'rehearsal changed', 'etcd-quorum-loss changed']);
  expect(now).toMatchObject({
    verdict: before.verdict,
    findings: [
      { harm: { kind: 'outage', drill: 'etcd-quorum-loss' }, cause: { rule: before.findings[0]?.cause?.rule } },
    ],
  });
});

it('an audit of a6696469 goes on only where its twin had the same proxies', async () => {
  const stack = await loadStackFile(storedPath('a6696469', 'stack.yaml'));
  const store = AuditStore.open(mkdtempSync(join(tmpdir(), 'released-')));
  await store.storeTwin(stack);
  const proxy = { program: 'haproxy', host: 'proxy1' } as const;
  const lacks = (programs: (typeof stack)['programs']) => store.lacksPartsOf({ ...stack, programs });
  await store.storeTwin({ ...stack, programs: [proxy] });
  expect([lacks([proxy]), lacks([]), lacks([proxy, { program: 'keepalived', host: 'proxy1' }])]).toEqual([
    false,
    true,
    true,
  ]);
});

it('a client of protocol 1 is understood', () => {
  const reader = new ProtocolReader(0);
  const lines = [
    '{"type":"hello","protocol":1,"driver":"own","ns":0}',
    '{"type":"begin","id":1,"ns":1000000}',
    '{"type":"ok","id":1,"ns":3000000,"localOnly":false}',
    '{"type":"begin","id":2}',
    '{"type":"error","id":2,"code":"08006","message":"lost","sent":true}',
  ];
  expect(lines.flatMap((line) => reader.read(line, 10) ?? [])).toMatchObject([
    { startMs: 1, endMs: 3, answer: { type: 'ok', localOnly: false } },
    { startMs: 10, answer: { type: 'error', code: '08006', message: 'lost', sent: true } },
  ]);
});
