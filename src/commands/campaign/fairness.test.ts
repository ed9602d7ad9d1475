import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { judge } from '../../verdict/judge/judge.js';
import { AT, leaderKill, scenario } from '../../verdict/judge/testing/cases.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { analyse } from './analyse.js';
import { compareWithBaseline, countBaselineRounds } from './baseline.js';
import { campaignSchema, type Campaign, type Round, type RoundRoute } from './campaign.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { clientTable } from './report/clients.js';
import { campaignPage } from './report/page.js';
import { campaignRouteRows } from './report/routes.js';
import { renderCampaignSummary } from './report/terminal.js';
import { roundOf } from './round.js';
import { routeDistributionsOf } from './route-analysis.js';
import { predictShortfall } from './sample-size.js';
import { saveBaseline } from './save-baseline.js';
import { campaignByHand, cellByHand, matrixByHand, roundByHand, roundsAround } from './testing/example.js';

const BUSY = { isMachineBusy: true };

function markBusy(rounds: Round[], count = rounds.length): Round[] {
  return rounds.map((round, index) => (index < count ? { ...round, ...BUSY } : round));
}

function makeMatrix(first: Round[], second: Round[]): Campaign {
  const cells = [cellByHand(first, 'loop_wait=1', { loopWait: 1 }), cellByHand(second, 'loop_wait=3', { loopWait: 3 })];
  return campaignByHand(cells, { matrix: { loop_wait: ['1', '3'] } });
}

function render(campaign: Campaign): { terminal: string; page: string } {
  const result = analyse(campaign);
  const screen = { width: 400, color: false, directory: 'd' };
  return {
    terminal: renderCampaignSummary(result, screen),
    page: toHtml(campaignPage(result)).replace(/<style>.*<\/style>/s, ''),
  };
}

function makeRoute(writeOutageMs: number | null, misroutes = 0): RoundRoute {
  const unknown = { readOutageMs: null, routingMs: null, openMs: null, addedMs: null, newSessions: null };
  return { ...unknown, writeOutageMs, misroutes, staleReads: 0, stillHung: 0 };
}

describe('a round on a busy machine', () => {
  it("is marked from its run's result, also in the stored campaign", () => {
    const run = judge(scenario(), leaderKill().machine({ from: AT.killed, to: AT.drain }).events());
    const round = roundOf(roundByHand(1, 0), run, roundByHand(1, 0));
    const stored = campaignSchema.parse(campaignByHand([cellByHand([round])]));
    expect(stored.cells[0]?.rounds).toMatchObject([{ verdict: 'pass', ...BUSY }]);
    expect(analyse(stored)).toMatchObject({ verdict: 'pass', counts: { busy: 1, counted: 1 } });
  });

  it('counts, and is marked in all reports', () => {
    const campaign = makeMatrix(markBusy(roundsAround(2500, 12), 8), roundsAround(2500, 12));
    expect(analyse(campaign)).toMatchObject({ counts: { busy: 8, counted: 24 }, effects: [{ isDifferent: false }] });
    const { terminal, page } = render(campaign);
    expect(terminal).toContain('24 of 24 rounds passed, 8 on a busy machine.');
    expect(page.match(/>busy</g)).toHaveLength(8);
  });

  it('is compared with a baseline, on either side', () => {
    const idle = campaignByHand([cellByHand(roundsAround(22_500, 8))]);
    const busy = campaignByHand([cellByHand(markBusy(roundsAround(22_800, 8, { seed: 2 })))]);
    expect(compareWithBaseline(busy, idle, 'b', DEFAULT_MAX_REGRESSION)).toMatchObject({
      outcome: 'none',
      warnings: [],
    });
    expect(compareWithBaseline(idle, busy, 'b', DEFAULT_MAX_REGRESSION)).toMatchObject({
      outcome: 'none',
      warnings: [expect.stringContaining('the baseline was measured on a busy machine')],
    });
    expect(countBaselineRounds(idle, busy)).toEqual([8]);
  });

  it('leaves a stored baseline alone if load has disturbed too many', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'baseline-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'baseline.json');
    writeFileSync(file, 'earlier');
    const save = async (disturbed: number): Promise<string> => {
      const rounds = markBusy(roundsAround(2500, 6)).map((round, index) =>
        index < disturbed ? { ...round, leftOut: 'a second failover', isDisturbed: true } : round,
      );
      return (await saveBaseline(file, analyse(makeMatrix(roundsAround(2500, 6), rounds)))).message;
    };
    expect(await save(3)).toContain('was not written: the machine was so busy');
    expect(readFileSync(file, 'utf8')).toBe('earlier');
    expect(await save(2)).toContain('is now the baseline: 10 of 12 rounds count');
  });

  it('counts for its routes and clients', () => {
    const clients = [{ name: 'jdbc', state: 'recovered', outageMs: 9000, excessMs: 0, lost: 2, doubled: 0 }];
    const cell = cellByHand([
      roundByHand(1, 9000, { ...BUSY, clients, routes: { a: makeRoute(9000, 5), b: makeRoute(null) } }),
    ]);
    expect(routeDistributionsOf(cell)).toMatchObject([
      { p50Ms: 9000, back: 1, misroutes: 5 },
      { rounds: 1, back: 0 },
    ]);
    expect(clientTable({ cells: [cell] }).cells).toEqual([['jdbc', '1 of 1', '9.00 s', '9.00 s', '0 s', '2', '0']]);
  });
});

describe('a difference', () => {
  it('is not claimed if its interval includes zero', () => {
    for (const text of Object.values(render(makeMatrix(roundsAround(2500, 8), roundsAround(2560, 8, { seed: 2 }))))) {
      expect(text).toMatch(/No difference was found: writes were down for 2\.58\ss with loop_wait 3 and 2\.62\ss/);
      expect(text).not.toMatch(/longer|shorter|\+60 ms/);
    }
  });

  it('is that of the two medians on the first screen, which has no statistics', () => {
    for (const text of Object.values(render(makeMatrix(roundsAround(2500, 4), roundsAround(5500, 4))))) {
      const [firstScreen] = text.split('<details');
      expect(firstScreen).toMatch(/5\.58\ss with loop_wait 3, instead of 2\.58\ss.*3\.00\ss longer/s);
      expect(firstScreen).not.toMatch(/% CI|need not equal/);
    }
  });

  it.each([
    [
      [100, 100, 100],
      ['–', '–'],
    ],
    [
      [100, 100, 100, 100, 100, -100],
      ['–', 'none found'],
    ],
    [
      [100, 100, 100, 100, 100, 100],
      ['best', '+100 ms'],
    ],
  ])('between routes of %j is shown as %j', (differences, shown) => {
    const rounds = differences.map((ms) =>
      roundByHand(1, 2000, { routes: { a: makeRoute(2000), b: makeRoute(2000 + ms) } }),
    );
    expect(campaignRouteRows(routeDistributionsOf({ rounds })).map((row) => row[4])).toEqual(shown);
  });

  it('is found between values that contain a space', () => {
    const values = ['GET /primary', 'GET /master', 'GET /leader'];
    const cells = values.map((value, index) =>
      cellByHand(roundsAround(3000 * (index + 1), 4), `haproxy_rw_check=${value}`),
    );
    const { effects } = analyse(campaignByHand(cells, { matrix: { haproxy_rw_check: values } }));
    expect(effects.map(({ changes }) => Math.round(changes.writeOutage?.estimate ?? 0))).toEqual([3000, 6000]);
  });

  it('has a caveat if the settings may not have alternated', () => {
    expect(render({ ...matrixByHand(), schedule: undefined }).page).toContain('one setting after the other');
    expect(render(matrixByHand()).page).not.toContain('one setting after the other');
  });
});

describe('too few rounds', () => {
  const small = makeMatrix(roundsAround(2900, 3), roundsAround(2500, 3));

  it('are known before the start', () => {
    expect(predictShortfall(small)).toMatch(/a comparison .*median's interval .*95th percentile/);
    expect(predictShortfall({ ...small, runs: 4 })).not.toContain('comparison');
    expect(predictShortfall(matrixByHand(3))).not.toContain('comparison');
    expect(predictShortfall({ ...small, runs: 6 }, [2])).toMatch(/a comparison \([^)]+\) and a 95th/);
    expect(predictShortfall({ ...small, runs: 20 })).toBe('');
  });

  it('are said once, and the figures that need more are left out', () => {
    const { terminal, page } = render(small);
    expect(terminal).not.toMatch(/too few|p95|95 %|shorter/i);
    expect(page.match(/too few|95th|>p95<|class="p95"|95 %|shorter|400 ms/gi)).toEqual(['Too few', '95th']);
    const large = render(campaignByHand([cellByHand(roundsAround(2500, 20))]));
    for (const text of Object.values(large)) expect(text).toMatch(/95th percentile 2\.98\ss/);
  });
});
