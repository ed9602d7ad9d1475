import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Campaign, Cell, Round } from '../../commands/campaign/campaign.js';
import { campaignByHand, cellByHand, roundByHand } from '../../commands/campaign/testing/example.js';
import { storeNight } from '../../commands/campaign/testing/store-campaign.js';
import { renderJson } from '../../verdict/report/json.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { reportCommand } from './report.js';

let root = '';
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'trend-'))));

/** Three rounds: the median, a second less, and two more. */
function makeCell(medianMs: number, changes: Partial<Round> = {}, settings: Cell['settings'] = {}): Cell {
  const cell = cellByHand([-1000, 0, 2000].map((ms, index) => roundByHand(index + 1, medianMs + ms, changes)));
  return { ...cell, settings: { ...cell.settings, ...settings } };
}

function store(day: number, cell: Cell, changes: Partial<Campaign> = {}): string {
  return storeNight(root, day, campaignByHand([cell], { stackFile: 'patroni.yml', ...changes }));
}

async function report(folders = [root]) {
  const { stdout, exitCode } = await reportCommand(folders, { out: root });
  const [html = '', markdown = ''] = ['html', 'md'].map((type) => readFileSync(join(root, `index.${type}`), 'utf8'));
  return { stdout, exitCode, html, markdown };
}

describe('a night that got worse', () => {
  const slower = (): Cell => makeCell(14_400, {}, { haproxyRwRise: 5 });

  it('leads the heading with its date, its figures and the change, until the figures are as before', async () => {
    store(1, makeCell(5500));
    store(2, slower());
    store(3, slower());
    const { html, markdown, exitCode } = await report();
    expect(markdown).toContain(
      'SLOWER: leader-kill got slower on 2027-01-02 03:00: writes were down for 14.4 s instead of 5.50 s in the campaign before (8.90 s longer). Changed: HAProxy rise 2 → 5.',
    );
    expect([exitCode, html.match(/class="point \w+"/g)]).toEqual([
      0,
      ['pass', 'inconclusive', 'pass'].map((tone) => `class="point ${tone}"`),
    ]);
    store(4, makeCell(5600));
    expect((await report()).markdown).toContain('PASS: The newest of 4 campaigns passed');
  });

  it.for<[string, Cell]>([
    ['noise', makeCell(6500)],
    ['undecided rounds', makeCell(14_400, { verdict: 'inconclusive' })],
  ])('is not made of %s', async ([, cell]) => {
    store(1, makeCell(5500));
    store(2, cell);
    expect((await report()).markdown).not.toMatch(/slower/i);
  });

  it('is one with a shorter harmless cut', async () => {
    for (const [index, longestMs] of [2000, 7000, 2000].entries())
      store(
        index + 1,
        makeCell(longestMs + 4000, { harmlessCut: { longestMs, demotedByMs: null, predictedMs: 5000 } }),
      );
    expect((await report()).markdown).toContain('got worse on 2027-01-03 03:00: the longest harmless cut was 2.00 s');
  });
});

it('the trend tells a night that met a baseline from one that had none', async () => {
  store(1, makeCell(5500));
  const file = join(store(2, makeCell(5500)), 'campaign.json');
  const stored = JSON.parse(readFileSync(file, 'utf8')) as object;
  writeFileSync(file, JSON.stringify({ ...stored, comparison: { cells: [{ cell: '', outcome: 'none' }] } }));
  expect((await report()).stdout).toMatch(/met its baseline.*01-02 03:00 PASS .* met\n.*01-01 03:00 PASS .* none\n/s);
});

it('`report` removes the links to rounds that were cleaned up, and keeps the others', async () => {
  const directory = store(1, makeCell(5500));
  for (const round of ['01', '02']) {
    mkdirSync(join(directory, 'rounds', round), { recursive: true });
    writeFileSync(join(directory, 'rounds', round, 'report.html'), '');
  }
  const listLinks = (): string[] => [
    ...new Set(readFileSync(join(directory, 'report.html'), 'utf8').match(/(?<=href=")[^"]+/g)),
  ];
  await reportCommand([directory], {});
  expect(listLinks()).toEqual(['rounds/01/report.html', 'rounds/02/report.html', 'rounds.csv']);
  rmSync(join(directory, 'rounds', '01'), { recursive: true });
  await report();
  expect(listLinks()).toEqual(['../../../index.html', 'rounds/02/report.html', 'rounds.csv']);
});

describe('the trend', () => {
  it('has a row and a dot for each campaign, and the newest decides', async () => {
    store(1, makeCell(40_000, { verdict: 'fail' }));
    store(2, makeCell(22_000));
    const { stdout, exitCode, html, markdown } = await report();
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(
      /^The newest of 2 campaigns passed, without a baseline\. Writes were down for\s22\.0 s, after 40\.0 s in the one\sbefore/,
    );
    expect(stdout).toMatch(
      /2027-01-02 03:00 +PASS +22\.0 s +24\.0 s +3 +none\n +2027-01-01 03:00 +FAIL +40\.0 s +42\.0 s/,
    );
    expect(markdown).toMatch(/\(leader-kill\/campaigns\/20270101T030000Z-42\/report\.html\).*FAIL.*Patroni 4\.0\.7/);
    expect(html.match(/class="point \w+"/g)).toEqual(['class="point fail"', 'class="point pass"']);
    expect(html).not.toMatch(/Changed|class="change"/);
  });

  it('marks a change of settings, limits or versions at the first campaign that has it', async () => {
    const versions = { patroni: '4.1.0', postgresql: '17.5' };
    store(1, makeCell(22_000));
    store(2, makeCell(22_000), { versions: null });
    store(3, makeCell(32_000, {}, { ttl: 30, loopWait: 5, 'postgresql.fsync': 'off' }), { versions });
    store(4, makeCell(32_000, {}, { ttl: 30, loopWait: 5, 'postgresql.fsync': 'off' }), {
      versions,
      userOptions: { rtoMs: 45_000 },
    });
    const { markdown, html } = await report();
    expect(markdown.match(/2027-01-0\d(?=.*Changed)|Changed: [^<|]*[^<| ]/g)?.join('\n')).toMatch(
      /^2027-01-04\nChanged: --rto none → 45s.*\n2027-01-03\nChanged: ttl 20 → 30, loop\\?_wait 1 → 5, added fsync off, Patroni 4\.0\.7 → 4\.1\.0.*$/,
    );
    expect(html.match(/class="change"/g)).toHaveLength(2);
  });

  it("keeps configurations apart, so that one's pass does not hide another's failure", async () => {
    store(1, makeCell(40_000, { verdict: 'fail' }), { stackFile: 'orders.yml' });
    store(2, makeCell(22_000));
    const { stdout, exitCode } = await report();
    expect(stdout).toContain('The newest campaign passed in 1 of 2 series.');
    expect(exitCode).toBe(1);
  });

  it('continues the series of a file with its part of a comparison, and with its own verdict', async () => {
    store(1, makeCell(22_000));
    const cells = Object.entries({ 'patroni.yml': makeCell(23_000), 'old.yml': makeCell(40_000, { verdict: 'fail' }) });
    const named = cells.map(([stack, cell]) => ({ ...cell, name: `stack=${stack}`, chosen: { stack } }));
    storeNight(root, 2, campaignByHand(named, { matrix: { stack: ['patroni.yml', 'old.yml'] } }));
    const { stdout } = await report();
    expect(stdout).toMatch(/on old\.yml.*\n.*\n.*01-02.*FAIL +40\.0 s.*\n\n/);
    expect(stdout).toMatch(/on patroni\.yml.*\n.*\n.*01-02.*PASS +23\.0 s.*\n.*01-01.*PASS +22\.0 s/);
  });

  it('counts a campaign once, although the artifacts of two nights hold it, and `latest` is a copy', async () => {
    const first = store(1, makeCell(22_000));
    cpSync(first, join(first, '..', 'latest'), { recursive: true });
    const other = mkdtempSync(join(tmpdir(), 'trend-'));
    cpSync(root, other, { recursive: true });
    store(2, makeCell(22_000));
    expect((await report([root, other])).stdout).toContain('The newest of 2 campaigns passed,');
  });

  it("takes a campaign's own folder for a campaign, and its rounds for no runs", async () => {
    const folders = [1, 2].map((day) => store(day, makeCell(22_000)));
    for (const folder of folders) {
      mkdirSync(join(folder, 'rounds', '01'), { recursive: true });
      writeFileSync(join(folder, 'rounds', '01', 'run.json'), renderJson(exampleRun().result));
    }
    expect((await report(folders)).stdout).toMatch(/^The newest of 2 campaigns passed,/);
  });

  it('fails for an unreadable campaign only while it is the newest', async () => {
    store(1, makeCell(22_000));
    writeFileSync(join(store(2, makeCell(22_000)), 'campaign.json'), '{ "scenario": 1 }');
    expect(await report()).toMatchObject({
      exitCode: 3,
      markdown: expect.stringContaining('scenario: Invalid') as string,
    });
    store(3, makeCell(22_000));
    expect(await report()).toMatchObject({
      exitCode: 0,
      markdown: expect.stringMatching(/0102T.* is in no trend/) as string,
    });
  });
});

describe('an outage that our heal ended', () => {
  const OLD_FAILURE = { harnessVersion: '0.14.0', verdict: 'fail' } as const;

  function storeRounds(directory: string, isEndless: boolean): void {
    const { result } = exampleRun();
    const run = { ...result, outages: [], timings: { ...result.timings, ...(isEndless && { isEndless }) } };
    for (const round of ['01', '02', '03']) {
      mkdirSync(join(directory, 'rounds', round), { recursive: true });
      writeFileSync(join(directory, 'rounds', round, 'run.json'), JSON.stringify(run));
    }
  }

  it.for<[string, () => unknown]>([
    ['the campaign says so', () => store(2, makeCell(34_000, { outageEnd: 'endless', verdict: 'fail' }))],
    ['only the run.json of an old round says so', () => storeRounds(store(2, makeCell(34_000, OLD_FAILURE)), true)],
    ['an old round has no run.json that would deny it', () => store(2, makeCell(34_000, OLD_FAILURE))],
    [
      'an old round passed with its leader, and its headline gives a length',
      () =>
        storeRounds(
          store(2, makeCell(34_000, { ...OLD_FAILURE, verdict: 'pass', leader: { before: 'a', after: 'a' } })),
          true,
        ),
    ],
  ])('has no length if %s', async ([, storeOpen]) => {
    store(1, makeCell(22_000));
    storeOpen();
    const { stdout, html } = await report();
    for (const text of [stdout, html]) {
      expect(text).toMatch(/at\sleast\s34\.0\ss/);
      expect(text).not.toMatch(/(?<!at\sleast\s)3[46]\.0\ss/);
    }
    expect(html).not.toContain('<line class="median"');
  });

  it('is not assumed of an old round whose writes came back by themselves', async () => {
    storeRounds(store(1, makeCell(34_000, OLD_FAILURE)), false);
    expect((await report()).stdout).toMatch(/FAIL +34\.0 s +36\.0 s/);
  });
});

describe('a pass that a later release has retracted', () => {
  const userOptions = { rtoMs: 30_000 };

  /** A failover after a kill of Patroni, whose PostgreSQL has taken writes for that long. */
  const killPatroni = (wroteMs: number, mode: string) => ({
    userOptions,
    scenario: 'patroni-kill',
    settings: { synchronous_mode: mode },
    timings: { ...exampleRun().result.timings, milestones: { T0: { atMs: 10_000 }, T1: { atMs: 10_000 + wroteMs } } },
  });

  it.for([
    ['0.12.0', { userOptions: { set: ['ttl=25'] } }, 2],
    ['0.13.0', { userOptions: { set: ['ttl=25'] } }, 0],
    ['0.13.0', { settings: { synchronous_mode_strict: 'on' } }, 2],
    ['0.14.0', { settings: { synchronous_mode_strict: 'on' } }, 0],
    ['0.15.0', { userOptions }, 2],
    ['0.15.0', { userOptions: { config: ['cluster'] } }, 2],
    ['0.15.0', { userOptions: { rpoMs: 0 }, projectOptions: '--ssh db1' }, 2],
    ['0.15.0', { userOptions: { rpoMs: 0 } }, 0],
    ['0.15.0', { projectOptions: '--ssh db1' }, 0],
    ['0.16.0', { userOptions }, 2],
    ['0.16.0', { userOptions: { config: ['cluster'] } }, 2],
    ['0.16.0', { userOptions: { rpoMs: 0 }, projectOptions: '--ssh db1' }, 0],
    ['0.17.0', { userOptions: { ...userOptions, config: ['cluster'], rpoMs: 0 }, projectOptions: '--ssh db1' }, 0],
    ['0.17.0', { userOptions, recordedBy: ['0.16.0'] }, 2],
    ['0.17.0', { userOptions, scenario: 'short-dcs-stall', settings: { retry_timeout: '5 s' } }, 2],
    ['0.17.0', { userOptions, scenario: 'short-cut', settings: { retry_timeout: '5 s', failsafe_mode: 'on' } }, 2],
    [
      '0.17.0',
      { userOptions, scenario: 'short-dcs-stall', settings: { retry_timeout: '5 s', failsafe_mode: 'on' } },
      0,
    ],
    ['0.17.0', { userOptions, scenario: 'short-dcs-stall', settings: { retry_timeout: '10 s' } }, 0],
    ['0.17.0', { userOptions, scenario: 'leader-kill', settings: { retry_timeout: '5 s' } }, 0],
    ['0.18.0', { userOptions, scenario: 'short-dcs-stall', settings: { retry_timeout: '5 s' } }, 0],
    ['0.17.0', killPatroni(8000, 'off'), 2],
    ['0.17.0', killPatroni(8000, 'on'), 0],
    ['0.17.0', killPatroni(0, 'off'), 0],
    ['0.17.0', { ...killPatroni(8000, 'off'), leader: { before: 'db1', after: 'db1' } }, 0],
    ['0.13.0', { userOptions, verdict: 'fail' }, 1],
    ['1.0.0', { userOptions }, 0],
  ] as const)('a run of %s with %j ends with %i', async ([harnessVersion, changes, expected]) => {
    mkdirSync(join(root, 'run'));
    writeFileSync(
      join(root, 'run', 'run.json'),
      JSON.stringify({ ...exampleRun().result, harnessVersion, ...changes }),
    );
    const { exitCode, stdout, html } = await report();
    expect(exitCode).toBe(expected);
    for (const text of [stdout, html]) expect(/repeat this run/i.test(text)).toBe(expected === 2);
  });

  it('a campaign has to be repeated, and is only marked once it has been', async () => {
    store(1, makeCell(22_000, { harnessVersion: '0.13.0' }), { userOptions });
    expect(await report()).toMatchObject({
      exitCode: 2,
      html: expect.stringContaining('Repeat this campaign.') as string,
    });
    store(2, makeCell(22_000), { userOptions });
    const { exitCode, stdout } = await report();
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/01-02.*PASS.*\n.*01-01.*RETRACTED/)]);
  });
});
