import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { campaignCommand } from '../../cli/campaign/campaign.js';
import { packageVersion } from '../../core/paths.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { parseRequest } from '../request/request.js';
import { analyse } from './analyse.js';
import { compareWithBaseline } from './baseline.js';
import type { Campaign, Round } from './campaign.js';
import { checkCampaign } from './check-campaign.js';
import { estimateCampaignMs } from './estimate.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { commandOf } from './report/command.js';
import { formatRoundsCsv } from './report/csv.js';
import { campaignPage } from './report/page.js';
import { saveBaseline } from './save-baseline.js';
import { beginSeries } from './series.js';
import { CampaignStore } from './store.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from './testing/example.js';

const folder = () => mkdtempSync(join(tmpdir(), 'campaign-'));
const BUSY = { isMachineBusy: true, leftOut: 'a second failover' };
const changed = (rounds: Round[], change: (round: Round) => Partial<Round>) =>
  rounds.map((round) => ({ ...round, ...change(round) }));
const single = (rounds: Round[]) => campaignByHand([cellByHand(rounds)]);
const compared = (now: Campaign, before: Campaign, file = 'baseline.json') =>
  analyse(now, compareWithBaseline(now, before, file, DEFAULT_MAX_REGRESSION));

describe('a baseline', () => {
  const before = single(roundsAround(22_700, 6));
  const same = roundsAround(22_700, 6, { seed: 2 });

  it('passes an unchanged cluster, also with an odd lost write', () => {
    const odd = changed(same, ({ round }) => ({ lostWrites: round === 2 ? 1 : 0 }));
    expect([same, odd].map((rounds) => compared(single(rounds), before).verdict)).toEqual(['pass', 'pass']);
  });

  it('catches a second outage', () => {
    const flapping = changed(same, ({ writeOutageMs: ms }) => ({
      writeOutages: { count: 2, longestMs: ms ?? 0, totalMs: (ms ?? 0) + 18_000 },
    }));
    const { verdict, headline, details } = compared(single(flapping), before);
    expect(verdict).toBe('fail');
    expect(`${headline} ${details}`).toMatch(/^Regression.*further outages: 40\.\d s in all/);
  });

  it('keeps a hiccup out of its answer', () => {
    const stalling = changed(same, ({ writeOutageMs: ms }) => ({
      writeOutages: { count: 2, longestMs: ms ?? 0, totalMs: (ms ?? 0) + 300 },
    }));
    expect(compared(single(stalling), before).details).not.toContain('further outages');
  });

  it('catches lost writes, and does not pass one great loss', () => {
    const always = compared(single(changed(same, () => ({ lostWrites: 3 }))), before);
    expect(always.verdict).toBe('fail');
    expect(always.headline).toContain('Regression: lost writes are 18 in 6 of 6 rounds, against none');
    expect(always.headline).not.toContain('No regression');
    const once = changed(same, ({ round }) => ({ lostWrites: round === 1 ? 400 : 0 }));
    expect(compared(single(once), before).verdict).toBe('inconclusive');
  });

  it('is not replaced by a regression, which another file may keep', async () => {
    const [file, other] = [join(folder(), 'baseline.json'), join(folder(), 'new.json')];
    await saveBaseline(file, analyse(before));
    const stored = readFileSync(file, 'utf8');
    const slower = compared(single(roundsAround(27_700, 6)), before, file);
    expect((await saveBaseline(file, slower)).isSaved).toBe(false);
    expect(readFileSync(file, 'utf8')).toBe(stored);
    expect((await saveBaseline(other, slower)).isSaved).toBe(true);
    expect((await saveBaseline(file, compared(single(same), before, file))).isSaved).toBe(true);
  });

  it('lends its seed to a new campaign', async () => {
    const [out, baseline] = [folder(), join(folder(), 'baseline.json')];
    const { campaign } = await checkCampaign('leader-kill', { out, json: false });
    campaign.cells[0]?.rounds.push(...roundsAround(22_700, 4));
    await saveBaseline(baseline, analyse({ ...campaign, state: 'complete' }));
    expect((await checkCampaign('leader-kill', { out, baseline, json: false })).campaign.seed).toBe(42);
    expect((await checkCampaign('leader-kill', { out, baseline, seed: 7, json: false })).campaign.seed).toBe(7);
  });
});

describe('a campaign without an answer', () => {
  const busy = changed(roundsAround(3000, 4), () => BUSY);
  const cells = [
    cellByHand(busy, 'synchronous_mode=off', { synchronousMode: false }),
    cellByHand(roundsAround(3000, 4), 'synchronous_mode=on', { synchronousMode: true }),
  ];
  const result = analyse(campaignByHand(cells, { matrix: { synchronous_mode: ['off', 'on'] } }));

  it('does not pass', () => {
    expect([analyse(single(busy)).verdict, result.verdict]).toEqual(['inconclusive', 'inconclusive']);
    expect(result.headline).toMatch(/^The comparison has no answer: no round of synchronous_mode=off counts\./);
  });

  it('still shows every setting, its busy rounds, its lost writes and the short timers', () => {
    const page = campaignPage(result);
    expect(toHtml(page)).toContain('no round counts');
    const [firstScreen] = toMarkdown(page).split('<details');
    expect(firstScreen).toMatch(
      /synchronous_mode=off.*synchronous_mode=on.*lost writes \| none.*4 on a busy machine.*short test timers.*ttl 20 s, loop_wait 1 s/s,
    );
  });

  it('does not warn of timers that a round found to be others', () => {
    const timers = { ttlMs: 30_000, loopWaitMs: 5000, retryTimeoutMs: 10_000 };
    const text = toMarkdown(campaignPage(analyse(single([roundByHand(1, 33_000, { timers })]))));
    expect(text).toMatch(/ttl 30 s, loop.?_wait 5 s, retry.?_timeout 10 s/);
    expect(text).not.toContain('short test timers');
  });
});

it('writes the rounds as CSV, in which text stays text', () => {
  const round = roundByHand(1, 22_700.4, { cause: '=HYPERLINK("x"), or\nnot', host: '@db' });
  const [head, line] = formatRoundsCsv([single([round])]).split('\r\n');
  expect(head).toMatch(/^\uFEFFscenario,configuration,round,seed,/);
  expect(line).toContain(',true,false,22700,22700,19700,');
  expect(line?.endsWith(`,"'@db","'=HYPERLINK(""x""), or\nnot",,,`)).toBe(true);
});

describe('whole configurations', () => {
  function writeStacks() {
    const files = ['now', 'new'].map((name) => join(folder(), `${name}.yaml`));
    writeFileSync(files[0] ?? '', 'profile: production\n');
    writeFileSync(files[1] ?? '', 'topology: consul\nsettings: { ttl: 25 }\n');
    return files;
  }
  const check = (...matrix: string[]) => checkCampaign('leader-kill', { out: folder(), json: false, matrix, seed: 1 });

  it('are planned in the order of the matrix, each on its own stack', async () => {
    const { cells } = await check('ttl=30,40', 'topology=haproxy,consul', 'profile=production', 'replication=sync');
    expect(cells.map(({ settings: s, topology }) => [s.ttl, topology.name, s.loopWait, s.synchronousMode])).toEqual([
      [30, 'haproxy', 10, true],
      [30, 'consul', 10, true],
      [40, 'haproxy', 10, true],
      [40, 'consul', 10, true],
    ]);
  });

  it('are resumed without their stack files', async () => {
    const files = writeStacks();
    const { campaign, openStore } = await check(`stack=${files.join(',')}`);
    expect(commandOf(analyse(campaign))).not.toMatch(/--stack|--profile/);
    const store = await openStore();
    await store.write(analyse(campaign));
    for (const file of files) rmSync(file);
    const { cells } = await checkCampaign(undefined, { out: '', json: false, resume: store.path });
    expect(cells.map(({ settings, topology }) => [settings.ttl, settings.loopWait, topology.name])).toEqual([
      [30, 10, 'haproxy'],
      [25, 1, 'consul'],
    ]);
  });

  it.for([
    ['stack=missing.yaml', /^missing.yaml: /],
    ['replication=synk', /did you mean.*sync/i],
    ['topology=haproxy,konsul', /^topology=konsul: .*consul/s],
    ['profile=fast,fast', /got one twice/],
  ] as const)('refuse %s', ([matrix, message]) => expect(check(matrix)).rejects.toThrow(message));

  it('are not chosen twice', async () => {
    const options = { out: folder(), json: false, profile: 'fast', matrix: ['profile=production'] };
    await expect(checkCampaign('leader-kill', options)).rejects.toThrow('either --profile or --matrix');
  });

  it('take longer with longer timers', async () => {
    const [fast, slow] = [await check('profile=fast'), await check('profile=production')];
    const [fastMs, slowMs] = [fast, slow].map(({ campaign, cells }) => estimateCampaignMs(campaign, cells) / 10);
    expect(fastMs).toBeGreaterThan(30_000);
    expect(slowMs).toBeGreaterThan((fastMs ?? 0) + 15_000);
  });
});

describe('several scenarios', () => {
  const options = () => ({ out: folder(), json: false, runs: 8, matrix: ['profile=fast,production'] });

  it('are all checked before anything is stored', async () => {
    const own = options();
    await expect(beginSeries(['leader-kill', 'no-such'], own, await parseRequest({}))).rejects.toThrow('no-such');
    expect(existsSync(join(own.out, 'leader-kill'))).toBe(false);
  });

  it('get one page, with a bar for each failure on each configuration', async () => {
    const own = options();
    const { members } = await beginSeries(['leader-kill', 'switchover'], own, await parseRequest({}));
    const outagesMs = [22_700, 33_000, 2500, 2500];
    for (const [index, { directory, checked }] of members.entries()) {
      for (const [place, cell] of checked.campaign.cells.entries())
        cell.rounds = changed(
          roundsAround(outagesMs[2 * index + place] ?? 0, 8, { seed: 1 + 2 * index + place }),
          () => ({ harnessVersion: packageVersion() }),
        );
      await new CampaignStore(directory).write(analyse(checked.campaign));
    }
    const resume = join(own.out, 'campaigns', 'latest');
    const saveBaseline = join(own.out, 'baselines');
    const { exitCode, stdout } = await campaignCommand([], { out: own.out, json: false, resume, saveBaseline });
    expect(exitCode).toBe(0);
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /PASS: With profile production instead of fast, writes were down for 3[23]\.\d s instead of 22\.\d s in leader-kill; no difference was found in switchover\./,
    );
    const bars = /leader-kill, profile=fast\W+22\.\d s.*leader-kill, profile=production\W+3[23]\.\d s.*switchover, /s;
    for (const text of [stdout, readFileSync(join(resume, 'report.md'), 'utf8')]) expect(text).toMatch(bars);
    expect(readFileSync(join(resume, 'rounds.csv'), 'utf8').split('\r\n')).toHaveLength(34);
    const again = await campaignCommand([], { out: own.out, json: false, resume, baseline: saveBaseline });
    expect([again.exitCode, again.stdout.match(/✓ baseline, /g)?.length]).toEqual([0, 4]);
  });
});
