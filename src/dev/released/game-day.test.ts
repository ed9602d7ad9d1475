import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { replayCommand } from '../../cli/run/replay.js';
import { readAcceptances } from '../../rules/weigh/acceptances.js';
import { Audit } from '../../audit/audit.js';
import { warningsOf, standardOf } from '../../rules/weigh/configuration.js';
import { chooseDrills, defineRun } from '../../audit/plan/plan.js';
import { readRequest } from '../../audit/input/request.js';
import type { AuditResult } from '../../audit/result.js';
import { AuditStore } from '../../audit/twin/store.js';
import { findLast } from '../../audit/game-day/record.js';
import { loadStackFile } from '../../scenario/file/stack-file.js';
import { storedJson, storedPath } from './releases.js';
import { measuresOf } from '../../audit/findings/measures.js';
import { upgradeName } from '../../scenario/file/former-names.js';

const before = storedJson('a6696469', 'drill/drill.json') as AuditResult;

/** That release gave a length to the outage that its heal had ended, and had another name for that failure. */
const reworded = JSON.parse(
  JSON.stringify(before)
    .replaceAll('"dcs-lost"', '"etcd-quorum-loss"')
    .replaceAll('"38.2 s, until the heal"', '"at least 38.2 s, until the heal"')
    .replaceAll(
      '"writes were down for as long as the fault lasted (38.2 s)"',
      '"writes were down for at least 38.2 s, until the heal"',
    ),
) as AuditResult;

function rename(result: AuditResult): unknown {
  return JSON.parse(JSON.stringify(result).replaceAll(/(?<=")[a-z-]+(?="(?!:))/g, upgradeName));
}

/** A copy of the game day, as if it had begun here. */
function unpack() {
  const path = join(mkdtempSync(join(tmpdir(), 'released-')), '20260101T000000Z-1');
  cpSync(storedPath('a6696469', 'drill'), path, { recursive: true });
  for (const run of readdirSync(join(path, 'runs'))) {
    const history = join(path, 'runs', run, 'history.ndjson');
    writeFileSync(history, gunzipSync(readFileSync(`${history}.gz`)));
  }
  const stored = storedJson('a6696469', 'drill/request.json') as object;
  writeFileSync(join(path, 'request.json'), JSON.stringify({ ...stored, directory: process.cwd() }));
  return path;
}

it('the runs of a game day of a6696469 give the same results again, and their own pages now agree', async () => {
  const path = unpack();
  const request = await readRequest(path, 'drill');
  const input = { stack: await loadStackFile(join(path, 'stack.yaml')) };
  const standard = await standardOf(input, request);
  const chosen = chooseDrills(input, standard, request.drills);
  const closing = defineRun({ name: 'lead-returns', title: '', expect: { leader: 'any', writeOutage: 'any' } }, []);
  const warnings = await warningsOf(input, request);
  const plan = { input, usersStack: input.stack, standard, warnings, ...chosen, drills: [...chosen.drills, closing] };
  const repeated: string[] = [];
  const audit = new Audit(plan, request, AuditStore.open(path, 'drill'), (_how, _context, use) =>
    use({ runAll: (jobs) => Promise.resolve(void repeated.push(...jobs.map(({ scenario }) => scenario.name))) }),
  );
  const quiet = () => undefined;
  const context = { signal: new AbortController().signal, log: quiet };
  await audit.run({ isStatic: false, execution: {} }, () => context, { onPlan: quiet, onStage: quiet, onRun: quiet });

  const now = await audit.write();
  const gist = ({ name, state, measures }: AuditResult['drills'][number]) => ({
    ...{ name, state },
    outage: measures.find(({ kind }) => kind === 'outage')?.text,
  });
  // Its passes are retracted, so a resumed game day repeats them.
  const retract = (drill: ReturnType<typeof gist>) =>
    drill.state === 'passed' ? { ...drill, state: 'inconclusive' } : drill;
  expect(now.drills.map(gist)).toEqual(expect.arrayContaining(reworded.drills.map(gist).map(retract)));
  expect(repeated.toSorted()).toEqual(['lead-returns', 'switchover']);
  expect(now).toMatchObject({
    verdict: before.verdict,
    objectives: before.objectives.map(({ name, state }) => ({ name, state })),
    findings: reworded.findings.map(({ harm, cause }) => ({
      harm: { ...harm, when: expect.any(String) as string },
      cause: { rule: cause?.rule },
    })),
  });
  expect(storedJson('a6696469', 'drill/runs/dcs-lost/run.json')).toMatchObject({ verdict: 'pass' });
  expect(readFileSync(join(path, 'runs/dcs-lost/report.md'), 'utf8')).toContain('FAIL');
  expect((await replayCommand(join(path, 'runs/dcs-lost'))).exitCode).toBe(1);
});

it("it is resumed with the timers of etcd that today's plan reads, but not with another ttl", async () => {
  const path = unpack();
  const [store, stack] = [AuditStore.open(path, 'drill'), await loadStackFile(join(path, 'stack.yaml'))];
  await store.storeTwin({ ...stack, settings: { etcdElectionMs: 5000, etcdHeartbeatMs: 1000, ...stack.settings } });
  await expect(store.storeTwin({ ...stack, settings: { ...stack.settings, ttl: 30 } })).rejects.toThrow(/has changed/);
});

it('a later game day is compared with it', () => {
  const { cluster = '', place = '' } = before.record ?? {};
  const later = join(unpack(), '..', '20990101T000000Z-1');
  expect(findLast(later, { cluster, place, startedAt: '2099-01-01T00:00:00.000Z' })?.result).toEqual(rename(before));
});

it('the accepted warnings of a6696469 mean the same', async () => {
  const { request } = storedJson('a6696469', 'drill/request.json') as { request: { accepted: object } };
  expect(await readAcceptances({ acceptFile: [storedPath('a6696469', 'accepted.yaml')] })).toEqual(request.accepted);
});

it.for(['c45e3fa0', '1458ad49'])(
  'a game day of %s keeps its request, and a later one is compared with it',
  async (release) => {
    const path = join(mkdtempSync(join(tmpdir(), 'released-')), '20260101T000000Z-1');
    cpSync(storedPath(release, 'drill'), path, { recursive: true });
    const stored = storedJson(release, 'drill/request.json') as { request: object };
    writeFileSync(join(path, 'request.json'), JSON.stringify({ ...stored, directory: process.cwd() }));
    expect(await readRequest(path, 'drill')).toMatchObject(stored.request);

    const result = storedJson(release, 'drill/drill.json') as AuditResult;
    const { cluster = '', place = '' } = result.record ?? {};
    const later = join(path, '..', '20990101T000000Z-1');
    expect(findLast(later, { cluster, place, startedAt: '2099-01-01T00:00:00.000Z' })?.result).toEqual(rename(result));
  },
);

it("the run of c45e3fa0's game day is found, and printed, under the name of its scenario", async () => {
  const runs = await AuditStore.open(storedPath('c45e3fa0', 'drill'), 'drill').keptRuns('patroni-kill');
  expect(runs).toMatchObject([{ run: 'runs/patroni-killed', result: { scenario: 'patroni-kill', verdict: 'fail' } }]);
  expect(runs.flatMap(({ result }) => measuresOf(result)).filter(({ isHarm }) => isHarm)).toContainEqual(
    expect.objectContaining({ kind: 'split-brain', misses: 'one-primary' }),
  );
});
