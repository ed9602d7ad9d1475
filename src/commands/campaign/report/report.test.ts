import { describe, expect, it } from 'vitest';
import { analyse } from '../analyse.js';
import { compareWithBaseline } from '../baseline.js';
import type { Round } from '../campaign.js';
import { DEFAULT_MAX_REGRESSION } from '../regression.js';
import type { SeriesResult } from '../series.js';
import { campaignByHand, cellByHand, matrixByHand, roundByHand, roundsAround } from '../testing/example.js';
import { toHtml } from '../../../verdict/report/document/html.js';
import { toMarkdown } from '../../../verdict/report/document/markdown.js';
import { campaignPage } from './page.js';
import { renderCampaignSummary, renderSeriesSummary } from './terminal.js';

const HOSTILE = '<script>alert(1)</script> | `x`';
const rounds = [
  ...roundsAround(22_700, 12),
  roundByHand(13, 80_000, { verdict: 'inconclusive', cause: HOSTILE, leftOut: HOSTILE }),
];
const plain = analyse(campaignByHand([cellByHand(rounds)]));
const slower = campaignByHand([cellByHand(roundsAround(27_000, 12, { seed: 9 }))]);
const baseline = campaignByHand([cellByHand(roundsAround(22_700, 12))], { cores: 8 });
const compared = analyse(
  slower,
  compareWithBaseline(slower, baseline, 'reports/baseline.json', DEFAULT_MAX_REGRESSION),
);
const matrix = analyse(matrixByHand(5));
const cut = analyse(campaignByHand([cellByHand(rounds.slice(0, 2))], { runs: 20, state: 'interrupted' }));
const empty = analyse(campaignByHand([cellByHand([])], { runs: 5, state: 'running', versions: null }));

const countDots = (html: string) => html.match(/<circle class="dot/g)?.length;

it.each([toHtml, toMarkdown])('lists once what flatters the rounds: %#', (render) => {
  const conditions = [{ name: 'empty-database', text: 'The database is empty' }];
  const flattered = analyse(campaignByHand([cellByHand(rounds.map((round) => ({ ...round, conditions })))]));
  expect(render(campaignPage(flattered)).match(/The database is empty/g)).toHaveLength(1);
  expect(render(campaignPage(plain))).not.toContain('How this test differs');
});

describe('the table of the cluster', () => {
  const route = { hops: [{ program: 'haproxy', port: 5000 }], to: 'leader' as const };
  const cellOn = (host: string, name: string) => {
    const hosts = [{ name: host, programs: [{ program: 'haproxy', id: 'proxy1', isGuess: true as const }] }];
    const understood = { hosts, writes: route, reads: route };
    const setup = { nodes: 3, router: 'haproxy', differences: [], understood };
    return { ...cellByHand(roundsAround(22_700, 4), name), setup };
  };
  const draw = (...cells: ReturnType<typeof cellOn>[]): string =>
    toHtml(campaignPage(analyse(campaignByHand(cells))))
      .split('The cluster that was tested')
      .at(-1) ?? '';

  it('is drawn once for configurations that share it', () => {
    expect(draw(cellOn('lb-one', 'ttl=20'), cellOn('lb-one', 'ttl=30')).match(/lb-one|HAProxy\?/g)).toEqual([
      'lb-one',
      'HAProxy?',
    ]);
  });

  it('is drawn below the name of each configuration that has its own', () => {
    expect(draw(cellOn('lb-one', 'ttl=20'), cellOn('lb-two', 'ttl=30'))).toMatch(/ttl=20.*lb-one.*ttl=30.*lb-two/s);
  });

  it('is absent from a campaign that has stored none', () => {
    expect(toHtml(campaignPage(plain))).not.toContain('The cluster that was tested');
  });
});

describe('the page of a campaign', () => {
  const html = toHtml(campaignPage(plain));

  it('draws every round that counts once, and folds what was predicted', () => {
    expect(countDots(html)).toBe(12);
    const [open, ...folded] = html.replace(/<style>.*<\/style>/s, '').split('<details');
    expect(open).not.toContain('predicted');
    expect(folded.join('')).toContain('predicted');
    expect(html).toContain('href="rounds/07/report.html"');
    expect(html).not.toContain('NaN');
    expect(html).not.toContain('undefined');
  });

  it('lists the round that does not count, as text', () => {
    expect(html).toContain('left out of the statistics: &lt;script&gt;alert(1)&lt;/script&gt;');
    expect(html).not.toContain('<script');
    expect(html).not.toMatch(/(src|href)="https?:/);
  });

  it('has a row for each combination of a matrix, and says which setting buys what', () => {
    const page = toHtml(campaignPage(matrix));
    expect(page.match(/<b>ttl=\d+ loop_wait=\d<\/b>/g)).toHaveLength(4);
    expect(countDots(page)).toBe(20);
    expect(page).toContain('<h2>Effect of each setting</h2>');
    expect(page).toContain(matrix.effects[0]?.sentence);
  });

  it('shows the comparison first, with what differs besides', () => {
    const page = toHtml(campaignPage(compared));
    expect(compared.headline).toMatch(/^Regression: .* 2[67]\.\d s, instead of 22\.8 s/);
    expect(page).toMatch(/<b class="fail">Regression: writes were down/);
    expect(page).toContain('on 8 cores, this on 2');
  });

  it('says what is not there yet', () => {
    expect(toHtml(campaignPage(cut))).toContain('Interrupted: ');
    expect(toHtml(campaignPage(empty))).toContain('No round measured');
  });
});

describe('the first screen', () => {
  const judged = (ms: number, index: number) => {
    const limit = (name: string, isMet: boolean, expected: string, measured: string) =>
      ({ check: name, name, verdict: isMet ? 'pass' : 'fail', expected, measured }) as const;
    const limits = [limit('lost-writes', true, '0', '0'), limit('write-outage', ms < 30_000, '<= 30s', `${ms} ms`)];
    return roundByHand(index + 1, ms, { limits, outageLimitMs: 30_000, verdict: ms < 30_000 ? 'pass' : 'fail' });
  };
  const make = (...outagesMs: number[]) => analyse(campaignByHand([cellByHand(outagesMs.map(judged))]));

  it('has the median, the range, the limit, how often it was missed, the timers and the date', () => {
    const result = make(31_000, 34_000, 22_000);
    expect(result.headline).toMatch(/ 31\.0 s .* 3 rounds \(22\.0 s to 34\.0 s\).* 30 s\.$/);
    const page = campaignPage(result);
    for (const text of [toHtml(page), renderCampaignSummary(result, { width: 200, color: false, directory: 'd' })])
      expect(text).toMatch(
        /write outage.*over the limit in 2 of 3 rounds.*lost writes.*ttl 20\ss.*2026-01-01 00:00 UTC/s,
      );
    expect(toHtml(page)).toContain('<line class="limit"');
  });

  it('explains one of the rounds that missed the same checks', () => {
    const text = renderCampaignSummary(make(31_000, 34_000, 32_000), { width: 200, color: false, directory: 'd' });
    expect(text.match(/Round \d \(fail\)|has \d more/g)).toEqual(['Round 1 (fail)', 'has 2 more']);
  });

  it('of several failures names each, counts their rounds once, and claims no limit that one of them lacks', () => {
    const campaigns = [30_000, undefined].map((outageLimitMs, index) => {
      const round = { ...judged(22_000, 0), outageLimitMs, isMachineBusy: true };
      const names = { scenario: `fault-${index}`, title: `Title ${index}` };
      return { ...analyse(campaignByHand([cellByHand([round])], names)), directory: names.scenario };
    });
    const series = { verdict: 'pass', campaigns } as SeriesResult;
    const text = renderSeriesSummary(series, { width: 200, color: false, directory: 'd' });
    expect(text.match(/\d of \d rounds? passed.*/g)).toEqual(['2 of 2 rounds passed, 2 on a busy machine.']);
    expect(text).toMatch(/write outage +as expected in every round.*fault-0: Title 0\n +fault-1: Title 1/s);
  });

  it('leaves a missed prediction to the details', () => {
    const limits = [{ ...judged(41_000, 0).limits?.[1], expected: '19.5 s … 40.5 s (predicted)' }] as Round['limits'];
    const result = analyse(campaignByHand([cellByHand([roundByHand(1, 41_000, { verdict: 'fail', limits })])]));
    const text = renderCampaignSummary(result, { width: 200, color: false, directory: 'd' });
    expect(text).toMatch(/✗ write outage .*not as expected in 1 of 1 round\n/);
    expect(text).not.toContain('predicted');
  });

  it('names a limit that was met', () => {
    expect(make(22_000, 23_000).headline).toMatch(/to 23\.0 s\)\. The scenario's limit is 30 s\.$/);
  });
});

describe('the summary on a terminal', () => {
  const text = (result: typeof plain, width = 80) =>
    renderCampaignSummary(result, { width, color: false, directory: 'reports/leader-kill/campaigns/x/' });

  it.each([40, 80, 120])('fits %i columns', (width) => {
    for (const result of [plain, compared, matrix, cut, empty])
      for (const line of text(result, width)
        .split('\n')
        // A path stays whole, to be copied.
        .filter((one) => !one.includes('campaigns/x')))
        expect(Array.from(line).length, line).toBeLessThanOrEqual(width);
  });

  it('has the numbers, the round that is open, and what to type next', () => {
    expect(text(plain)).toMatch(/write outage +22\.8 s in the median of 12 rounds \(22\.2 s to 23\.2 s\)/);
    expect(text(plain)).toMatch(/Round 13 \(inconclusive\): left out of the statistics/);
    expect(text(plain, 120)).toContain('patroni-chaos campaign --resume reports/leader-kill/campaigns/x\n');
    expect(text(plain)).not.toMatch(/\u001b/);
  });
});

describe('the comment on a pull request', () => {
  it('has verdict, numbers and the command', () => {
    const text = toMarkdown(campaignPage(compared));
    expect(text).toMatch(/^## ❌ FAIL: Regression: writes were down .*\n\n\*\*leader-kill\*\*/);
    expect(text).toMatch(/\| write outage \| 12 \| 2\d\.\d s \|/);
    expect(text).toContain(
      '\npatroni-chaos campaign leader-kill --profile fast --runs 12 --seed 42 --baseline reports/baseline.json\n',
    );
    expect(text).not.toContain('](');
    expect(toMarkdown(campaignPage(plain))).toMatch(/--runs \d+ --seed 42\n/);
    expect(toMarkdown(campaignPage(matrix))).toContain('--matrix ttl=20,30 loop_wait=1,2\n');
  });

  it('lets nothing from elsewhere be markup', () => {
    const text = toMarkdown(campaignPage(plain));
    expect(text).not.toContain('<script');
    expect(text).not.toContain('`x`');
  });
});

it('shows the sum of the worst case, with the round that it begins with', () => {
  const unused = [{ of: 'the leader key', ms: 6000, when: 'if it fails late', setting: 'ttl', at: 'db1.yml:10' }];
  const worst = roundByHand(1, 23_000, { worstOutageMs: 29_000, unused });
  const page = campaignPage(analyse(campaignByHand([cellByHand([worst, roundByHand(2, 24_000)])])));
  for (const text of [toHtml(page), toMarkdown(page)])
    expect(text).toMatch(/at worst 29\.0\ss.*round 1.*23\.0\ss.*\+ 6\.0\ss if it fails late \(ttl, db1\.yml:10\)/);
});
