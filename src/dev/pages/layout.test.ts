import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { upgradeHistory } from '../../history/upgrade.js';
import { upgradeResult } from '../../verdict/report/upgrade-result.js';
import { auditPage } from '../../audit/report/page.js';
import type { AuditResult } from '../../audit/result.js';
import { auditStatically } from '../../audit/testing/static-audit.js';
import { analyse } from '../../commands/campaign/analyse.js';
import { compareWithBaseline } from '../../commands/campaign/baseline.js';
import type { Campaign, Round } from '../../commands/campaign/campaign.js';
import { DEFAULT_MAX_REGRESSION } from '../../commands/campaign/regression.js';
import { campaignPage } from '../../commands/campaign/report/page.js';
import { drawSeriesPage } from '../../commands/campaign/report/series-page.js';
import type { SeriesResult } from '../../commands/campaign/series.js';
import { campaignByHand, cellByHand, matrixByHand, roundsAround } from '../../commands/campaign/testing/example.js';
import { storeNight } from '../../commands/campaign/testing/store-campaign.js';
import type { HistoryEvent } from '../../history/events.js';
import { drop } from '../../rules/testing/sample.js';
import { findRuns } from '../../run/output/find-runs.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { toHtml } from '../../verdict/report/document/html.js';
import type { Document } from '../../verdict/report/document/model.js';
import { describeRun } from '../../verdict/report/run-document.js';
import { indexPage } from '../../verdict/report/run-index/page.js';
import { suiteMatrix } from '../../verdict/report/suite-matrix/matrix.js';
import { matrixPage } from '../../verdict/report/suite-matrix/page.js';
import { lacksChromium, launchChromium } from '../../verdict/report/testing/chromium.js';
import { exampleRun, failingRun } from '../../verdict/report/testing/example.js';
import { storedJson, storedPath } from '../released/releases.js';

const LONG_NAME = 'deploy/production/eu-central-1/patroni-with-shorter-timers.yml';

const single = (ms: number, changes: Partial<Round> = {}): Campaign =>
  campaignByHand([cellByHand(roundsAround(ms, 10).map((round) => ({ ...round, ...changes })))], {
    stackFile: LONG_NAME,
  });

function describeStoredRun(release: string, folder: string): Document {
  const history = gunzipSync(readFileSync(storedPath(release, `${folder}/history.ndjson.gz`))).toString();
  const events = history.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as HistoryEvent)));
  const result = upgradeResult(storedJson(release, `${folder}/run.json`) as RunResult);
  return describeRun(result, upgradeHistory(events), {
    reproduce: `patroni-chaos run leader-kill --config ${LONG_NAME} --rto 30s`,
  });
}

function listRuns() {
  return [exampleRun(), failingRun()].map(({ result }, index) => ({
    path: `run-${index}`,
    hasReport: true,
    result: { ...result, scenario: `${result.scenario}-${index}`, tags: ['core'] },
  }));
}

const PAGES: Readonly<Record<string, () => Document | Promise<Document>>> = {
  'a passing run': () => describeStoredRun('8f677a18', 'limits'),
  'a failed run': () => describeRun(failingRun().result, failingRun().events),
  'a run with a service': () => describeStoredRun('4a6b0fd6', 'service'),
  'a campaign against its baseline': () => {
    const now = single(32_000);
    return campaignPage(analyse(now, compareWithBaseline(now, single(22_000), 'b.json', DEFAULT_MAX_REGRESSION)));
  },
  'a comparison of files': () => {
    const files = ['patroni.yml', LONG_NAME];
    // Only one loses writes, so the labels of the measurements name the files.
    const cells = files.map((stack, index) => {
      const rounds = roundsAround(30_000 - 8000 * index, 6).map((round) => ({ ...round, lostWrites: 12 * index }));
      return { ...cellByHand(rounds, `stack=${stack}`), chosen: { stack } };
    });
    return campaignPage(analyse(campaignByHand(cells, { matrix: { stack: files } })));
  },
  'a comparison of settings': () => campaignPage(analyse(matrixByHand())),
  'campaigns of several scenarios': () => {
    const names = ['leader-kill', 'leader-and-etcd-leader-kill'];
    const campaigns = names.map((scenario) => ({ ...analyse({ ...single(22_000), scenario }), directory: scenario }));
    return drawSeriesPage({ verdict: 'pass', campaigns } as SeriesResult);
  },
  'an index of runs': () => indexPage(listRuns()),
  'a trend': async () => {
    const reports = mkdtempSync(join(tmpdir(), 'layout-'));
    for (let day = 1; day < 10; day++) storeNight(reports, day, single(22_000));
    storeNight(reports, 10, { ...single(34_000, { outageEnd: 'endless', verdict: 'fail' }), cores: 4 });
    storeNight(reports, 11, matrixByHand());
    return indexPage(await findRuns([reports], reports));
  },
  'a matrix of releases': () =>
    matrixPage(suiteMatrix((['bookworm', 'trixie', 'forky'] as const).map((suite) => ({ suite, runs: listRuns() })))),
  'a game day': () => auditPage({ ...(storedJson('a6696469', 'drill/drill.json') as AuditResult), leftOut: [] }),
  'an audit': async () => auditPage(await auditStatically({ change: drop('failsafe_mode') })),
};

/**
 * Runs in the page, with every fold open. A column that is too narrow breaks its words long before anything overflows,
 * so plain words on two lines count too.
 */
const LIST_FAULTS = `(() => {
  for (const fold of document.querySelectorAll('details')) fold.open = true;
  const faults = document.documentElement.scrollWidth > innerWidth ? ['the page scrolls sideways'] : [];
  const texts = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (texts.nextNode()) {
    const text = texts.currentNode;
    if (text.parentElement.closest('svg')) continue;
    const box = text.parentElement.closest('section, main');
    range.selectNodeContents(text);
    const isBeside = range.getBoundingClientRect().right > box.getBoundingClientRect().right + 1;
    if (isBeside && getComputedStyle(box).overflowX !== 'auto') faults.push('beside its box: ' + text.data);
    for (const word of text.data.matchAll(/(?<=^|\\s)[A-Za-z]{2,12}(?=$|[\\s,.])/g)) {
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1)
        faults.push('broken in #' + box.id + ': ' + word[0]);
    }
  }
  return [...new Set(faults)];
})()`;

describe.skipIf(lacksChromium())('in a browser', () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await launchChromium();
    page = await browser.newPage();
  }, 60_000);
  afterAll(() => browser.close());

  async function show(document: Document, width: number): Promise<void> {
    await page.setViewportSize({ width, height: 900 });
    await page.setContent(toHtml(document));
  }

  it.for(Object.entries(PAGES))('the page of %s fits a phone and a desk', { timeout: 60_000 }, async ([, draw]) => {
    const document = await draw();
    for (const width of [390, 1280]) {
      await show(document, width);
      expect.soft(await page.evaluate<string[]>(LIST_FAULTS), `${width} px`).toEqual([]);
    }
  });

  it.for(['a campaign against its baseline', 'a comparison of settings'])(
    '%s has its answer and its chart on the first screen',
    async (name) => {
      const document = await PAGES[name]?.();
      for (const width of [390, 1280]) {
        if (document) await show(document, width);
        expect(await page.locator('h1').textContent()).toMatch(/\d\ss.* (instead of|against) .*\d\ss/);
        expect(
          await page.evaluate<number>("document.querySelector('h1 + #outage').getBoundingClientRect().bottom"),
        ).toBeLessThan(800);
      }
    },
  );

  it('the page of a real run that passed is at most 3,000 px long', async () => {
    await show(describeStoredRun('8f677a18', 'limits'), 1280);
    expect(await page.evaluate<number>('document.documentElement.scrollHeight')).toBeLessThanOrEqual(3000);
  });
});
