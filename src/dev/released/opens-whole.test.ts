import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { readHistory } from '../../history/read.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { loadStackFile } from '../../scenario/file/stack-file.js';
import { judge } from '../../verdict/judge/judge.js';
import { parseResult } from '../../verdict/report/run-index/parse.js';
import { RELEASES, storedJson, storedPath } from './releases.js';
import { findLoadWorstCase, listWriteOutages } from '../../verdict/explain/load-outages.js';
import type { StoredResult } from '../../verdict/report/upgrade-result.js';
import { upgradeName } from '../../scenario/file/former-names.js';
import { isFilterRemark } from '../../scenario/file/upgrade.js';

/** The stored files with that name, as a release and a path in its folder. */
function findStored(name: string): [release: string, file: string][] {
  return RELEASES.flatMap((release) =>
    readdirSync(storedPath(release, ''), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.split('/').at(-1) === name)
      .map((file): [string, string] => [release, file]),
  );
}

function openResult(release: string, file: string) {
  const parsed = parseResult(readFileSync(storedPath(release, file), 'utf8'));
  return 'result' in parsed ? parsed.result : expect.fail(parsed.why);
}

async function openHistory(release: string, file: string) {
  const folder = mkdtempSync(join(tmpdir(), 'released-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const text = gunzipSync(readFileSync(storedPath(release, file))).toString();
  writeFileSync(join(folder, 'history.ndjson'), text);
  return { text, events: await readHistory(join(folder, 'history.ndjson')) };
}

/** The assumption about HAProxy's release now stands among the differences. */
function moveRemark(stored: StoredResult): object {
  const { notTested, changes = [], ...rest } = stored;
  const remark = notTested?.find(isFilterRemark);
  if (!remark || notTested?.length !== 1) return stored;
  return { ...rest, changes: [...changes, { at: remark.at?.[0], why: remark.detail }] };
}

/** A drill is now an ordinary run of its scenario. Its own summary has moved to the checks and the outages. */
function asOrdinaryRun({ drill: _summary, ...stored }: StoredResult & { drill?: unknown }): StoredResult {
  return stored.tags?.includes('audit') ? { ...stored, scenario: upgradeName(stored.scenario) } : stored;
}

/** Each node now has the name of its member, where the result had its key. */
function withMemberNames({ nodeNames = {}, ...stored }: StoredResult): StoredResult {
  const text = JSON.stringify(stored).replaceAll(/\bpatroni\d\b(?!\.\w)/g, (key) => nodeNames[key] ?? key);
  return JSON.parse(text) as StoredResult;
}

it.each(findStored('run.json'))('the result %s/%s keeps every value', (release, file) => {
  const stored = withMemberNames(storedJson(release, file) as StoredResult);
  expect(openResult(release, file)).toMatchObject(moveRemark(asOrdinaryRun(stored)));
});

// Later results have these figures only in `outages`.
const WITH_TIMINGS = findStored('run.json').filter(
  ([release]) => RELEASES.indexOf(release) < RELEASES.indexOf('c45e3fa0'),
);

it.each(WITH_TIMINGS)('the result %s/%s keeps its single outages and its worst case', (release, file) => {
  const { writeOutage, otherWriteOutages = [], worstCase } = (storedJson(release, file) as StoredResult).timings;
  const result = openResult(release, file);
  expect(listWriteOutages(result)).toEqual([writeOutage ?? [], otherWriteOutages].flat());
  expect(findLoadWorstCase(result)).toEqual(worstCase);
});

it.each(findStored('history.ndjson.gz'))('the history %s/%s keeps every event', async (release, file) => {
  const { text, events } = await openHistory(release, file);
  const lines = text.trim().split('\n');
  expect(events).toMatchObject(lines.map((line): unknown => JSON.parse(line)));
});

// Their schemas refuse any key that they do not know, so a file that opens has lost none.
it.each(findStored('scenario.yaml'))('the scenario %s/%s opens', async (release, file) => {
  const { scenario } = await loadScenarioFile(storedPath(release, file), { hasRun: true });
  expect(scenario.steps).not.toEqual([]);
});

it.each(findStored('stack.yaml'))('the stack %s/%s opens with all its differences', async (release, file) => {
  const written = readFileSync(storedPath(release, file), 'utf8').match(/\bwhy: /g) ?? [];
  const { changes = [] } = await loadStackFile(storedPath(release, file));
  expect(changes).toHaveLength(written.length);
});

it.each(RELEASES)('what the upgrade adds to the result of %s is what its history shows', async (release) => {
  const { scenario } = await loadScenarioFile(storedPath(release, 'scenario.yaml'), { hasRun: true });
  const { broke, failovers, timings } = judge(scenario, (await openHistory(release, 'history.ndjson.gz')).events);
  expect(openResult(release, 'run.json')).toMatchObject({
    broke,
    timings: { writeOutages: timings.writeOutages },
    failovers: failovers.map(({ leaderBefore, leaderAfter, writeOutage }) => ({
      leaderBefore,
      leaderAfter,
      writeOutage,
    })),
  });
});
