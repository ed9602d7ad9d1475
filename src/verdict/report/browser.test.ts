import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { renderHtml } from './run-document.js';
import { toHtml } from './document/html.js';
import { indexPage } from './run-index/page.js';
import { lacksChromium, launchChromium } from './testing/chromium.js';
import { abortedRun, exampleRun, failingRun, type Example } from './testing/example.js';

const RUNS: Readonly<Record<string, () => Example>> = { pass: exampleRun, fail: failingRun, aborted: abortedRun };
const SECTIONS = [
  'anatomy',
  'timeline',
  'operations',
  'checks',
  'ledger',
  'split-brain',
  'milestones',
  'story',
  'settings',
];

interface Options {
  width: number;
  scheme: 'light' | 'dark';
  scripts?: boolean;
}

describe.skipIf(lacksChromium())('report.html in a browser', () => {
  let browser: Browser;
  let directory: string;
  /** By whether they run scripts. A new page for each test would take longer than the test. */
  const pages = new Map<boolean, Page>();

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'patroni-chaos-report-'));
    browser = await launchChromium();
  }, 60_000);
  afterAll(async () => {
    await browser.close();
    await rm(directory, { recursive: true, force: true });
  });

  /** Opens a run's page; `problems` collects what the console and the network say. */
  async function open(name: string, options: Options) {
    const { result, events } = (RUNS[name] ?? exampleRun)();
    const html = renderHtml(result, events, { reproduce: 'patroni-chaos run leader-kill --seed 42' });
    return openPage(name, html, options);
  }

  async function openPage(name: string, html: string, options: Options) {
    const file = join(directory, `${name}.html`);
    await writeFile(file, html);
    const { width, scheme, scripts = true } = options;
    const page = pages.get(scripts) ?? (await browser.newPage({ javaScriptEnabled: scripts }));
    pages.set(scripts, page);
    for (const event of ['console', 'pageerror', 'request']) page.removeAllListeners(event);
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme: scheme, media: null });
    const problems: string[] = [];
    page.on('console', (message) => problems.push(message.text()));
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('request', (request) => {
      if (request.url() !== `file://${file}`) problems.push(request.url());
    });
    await page.goto(`file://${file}`);
    return { page, problems };
  }

  const sidewaysPx = (page: Page) => page.evaluate<number>('document.documentElement.scrollWidth - innerWidth');

  test.each([
    ['pass', 1280, 'light'],
    ['pass', 390, 'dark'],
    ['fail', 1280, 'dark'],
    ['fail', 390, 'light'],
  ] as const)(
    '%s at %i px, %s: every section, no error, no request, nothing beside the page',
    async (name, width, scheme) => {
      const { page, problems } = await open(name, { width, scheme });
      for (const summary of await page.locator('main > details > summary').all()) await summary.click();
      for (const id of SECTIONS) {
        const box = await page.locator(`section#${id}`).boundingBox();
        expect(box?.height, id).toBeGreaterThan(30);
      }
      expect(await sidewaysPx(page)).toBeLessThanOrEqual(0);
      expect(problems).toEqual([]);
    },
  );

  test('only the phases and the timeline are open, and a link or printing opens the rest', async () => {
    const { page } = await open('pass', { width: 1280, scheme: 'light', scripts: false });
    const listOpen = async () => {
      const visible = await Promise.all(SECTIONS.map((id) => page.locator(`section#${id}`).isVisible()));
      return SECTIONS.filter((_, index) => visible[index]);
    };
    expect(await listOpen()).toEqual(['anatomy', 'timeline']);
    await page.locator('header a', { hasText: 'All checks' }).click();
    expect(await listOpen()).toEqual(['anatomy', 'timeline', 'checks']);
    await page.emulateMedia({ media: 'print' });
    const heights = SECTIONS.map((id) => page.locator(`main > :is(#${id}, :has(#${id}))`).boundingBox());
    for (const box of await Promise.all(heights)) expect(box?.height).toBeGreaterThan(80);
  });

  test('a run that never began shows its cause alone', async () => {
    const { page, problems } = await open('aborted', { width: 390, scheme: 'light' });
    expect(await page.locator('main').innerText()).toContain(abortedRun().result.cause);
    expect(await page.locator(SECTIONS.map((id) => `section#${id}`).join()).count()).toBe(0);
    expect(await sidewaysPx(page)).toBeLessThanOrEqual(0);
    expect(problems).toEqual([]);
  });

  test.each([
    [1280, 'light'],
    [390, 'dark'],
  ] as const)(
    'the index of many runs at %i px, %s: no complaint, no request, nothing beside the page',
    async (width, scheme) => {
      const runs = Object.entries(RUNS).map(([name, make]) => ({
        path: name,
        hasReport: true,
        result: { ...make().result, scenario: name, act: 'Check that it streams (`patronictl list`).' },
      }));
      const { page, problems } = await openPage('index', toHtml(indexPage(runs)), { width, scheme });
      expect(await page.locator('[id^=runs] tbody tr').count()).toBe(runs.length);
      expect(await page.locator('#open a').allTextContents()).toEqual(['fail', 'aborted']);
      await page.locator('[id^=runs] summary').first().click();
      expect(await page.locator('[id^=runs] details p').first().isVisible()).toBe(true);
      expect(await sidewaysPx(page)).toBeLessThanOrEqual(0);
      expect(problems).toEqual([]);
    },
  );

  test("the index's chart fits a phone, and the limit's line crosses no figure", async () => {
    const runs = ['leader-kill', 'etcd-quorum-loss', 'leader-network-loss'].map((scenario) => ({
      path: scenario,
      hasReport: true,
      result: { ...exampleRun().result, scenario, tags: ['acceptance'], userOptions: { rtoMs: 25_000 } },
    }));
    const html = toHtml(indexPage(runs));
    for (const width of [390, 1280]) {
      const { page } = await openPage('chart', html, { width, scheme: 'light' });
      const row = page.locator('.costs .run').first();
      const parts = ['.value', 'line.limit', '.bar:not(.worst)'];
      const [figure, limit, bar] = await Promise.all(parts.map((part) => row.locator(part).boundingBox()));
      if (!figure || !limit || !bar) throw new Error('a part of the chart is not drawn');
      for (const box of [figure, limit, bar]) expect(box.x + box.width).toBeLessThan(width);
      expect(figure.height).toBeGreaterThan(14);
      expect(figure.x > limit.x || figure.y + figure.height <= limit.y + 1).toBe(true);
    }
  });

  test('dark is dark and light is light', async () => {
    const lightness = async (scheme: 'light' | 'dark') => {
      const { page } = await open('pass', { width: 1280, scheme });
      const color = await page.evaluate<string>('getComputedStyle(document.body).backgroundColor');
      return Math.max(...(color.match(/\d+/g) ?? []).slice(0, 3).map(Number));
    };
    expect(await lightness('dark')).toBeLessThan(60);
    expect(await lightness('light')).toBeGreaterThan(200);
  });

  test('can be read with scripts off, and the keyboard shows what hovering does', async () => {
    const { page } = await open('pass', { width: 1280, scheme: 'light', scripts: false });
    const row = page.locator('.waterfall .row', { hasText: 'wait for the leader key' });
    const tip = row.locator('.tip');
    expect(await tip.isVisible()).toBe(false);
    expect(await row.locator('svg title').first().textContent()).toContain('T3 at 19.400 s ± 12 ms by etcd-watch');
    await row.focus();
    expect(await tip.isVisible()).toBe(true);
    expect(await tip.textContent()).toContain('Seen: T0');
    await page.keyboard.press('Tab');
    expect(await tip.isVisible()).toBe(false);
    expect(await page.locator('.waterfall .row', { hasText: 'election' }).locator('.tip').isVisible()).toBe(true);
  });

  test("a node's ribbon tells its stretches when it is focused, and each on hover", async () => {
    const { page } = await open('pass', { width: 390, scheme: 'light' });
    const cell = page
      .locator('.timeline .name', { hasText: /^patroni1$/ })
      .first()
      .locator('+ .cell');
    await cell.focus();
    expect(await cell.locator('.tip').innerText()).toMatch(/patroni1: primary TL 1.*\n.*patroni1: down/);
    const titles = await cell.locator('svg .state title').allTextContents();
    expect(titles.length).toBeGreaterThan(2);
  });

  test('leads from the verdict to the check and from there to the line of the history', async () => {
    const { page } = await open('fail', { width: 1280, scheme: 'light' });
    await page.locator('header a', { hasText: 'All checks' }).click();
    await page.locator('#checks tr', { hasText: 'lost-writes' }).locator('a').click();
    expect(await page.evaluate<string>('location.hash')).toBe('#check-lost-writes');
    await page.locator('#check-lost-writes + table a', { hasText: '#612' }).click();
    const line = page.locator('#e612');
    expect(await page.locator(':target').getAttribute('id')).toBe('e612');
    await line.locator('summary').click();
    expect(await line.locator('code').innerText()).toContain('"id":612');
  });

  test('prints', async () => {
    const { page } = await open('fail', { width: 1280, scheme: 'dark' });
    const pdf = await page.pdf({ format: 'A4' });
    expect(pdf.subarray(0, 5).toString()).toBe('%PDF-');
    await page.emulateMedia({ media: 'print' });
    const colors = await page.evaluate<string[]>(
      '[getComputedStyle(document.body).backgroundColor, getComputedStyle(document.body).color]',
    );
    expect(colors).toEqual(['rgb(255, 255, 255)', 'rgb(27, 35, 48)']);
  });
});
