import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { ChaosError } from '../../core/errors.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { analyse } from './analyse.js';
import type { Campaign, Round } from './campaign.js';
import { checkCampaign, type CampaignCommandOptions } from './check-campaign.js';
import { takeUp } from './new-campaign.js';
import { addRepeat, listRepeats } from './repeats.js';
import { commandOf } from './report/command.js';
import { campaignPage } from './report/page.js';
import { renderCampaignSummary } from './report/terminal.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from './testing/example.js';

function render(campaign: Campaign): string[] {
  const result = analyse(campaign);
  const page = campaignPage(result, undefined, 'DIR');
  const texts = [
    renderCampaignSummary(result, { width: 300, color: false, directory: 'DIR' }),
    toMarkdown(page),
    toHtml(page).replace(/<style>.*<\/style>/s, ''),
  ];
  return texts.map((text) => (text.split('<details')[0] ?? '').replaceAll('\u00a0', ' '));
}

describe("the user's own files", () => {
  let [out, now, proposed] = ['', '', ''];
  beforeEach(() => {
    out = mkdtempSync(join(tmpdir(), 'comparison-'));
    onTestFinished(() => rmSync(out, { recursive: true }));
    const write = (name: string, timers: string): string => {
      const text = `scope: billing\nname: pg1\netcd3: { hosts: [a:2379, b:2379, c:2379] }\nbootstrap:\n  dcs: { ${timers} }\n`;
      writeFileSync(join(out, name), `${text}postgresql: { listen: '0.0.0.0:5432', data_dir: /data }\n`);
      return join(out, name);
    };
    now = write('now.yml', 'ttl: 30, loop_wait: 10, retry_timeout: 10');
    proposed = write('new.yml', 'ttl: 20, loop_wait: 2, retry_timeout: 6');
  });
  const check = (options: Partial<CampaignCommandOptions>) =>
    checkCampaign('leader-kill', { out, json: false, runs: 4, ...options });
  const refuse = (options: Partial<CampaignCommandOptions>) =>
    check(options).then(
      () => undefined,
      (error: unknown) => error as ChaosError,
    );

  it("are refused with ttl=30,20 in Patroni's names, until --set gives both sides shorter timers", async () => {
    const options = { config: [now], matrix: ['ttl=30,20'] };
    const refusal = await refuse({ ...options, set: ['loop_wait=5,failsafe_mode=on'] });
    expect(refusal?.message).toContain('ttl=20: expected loop_wait + 2 × retry_timeout ≤ ttl');
    const set = ['failsafe_mode=on', 'loop_wait=2', 'retry_timeout=6'];
    expect(refusal?.hint).toContain('--set');
    expect((await check({ ...options, set })).cells.map(({ settings }) => settings.ttl)).toEqual([30, 20]);
  });

  it('are given once', async () => {
    const refusal = await refuse({ config: [now], matrix: [`config=${now},${proposed}`] });
    expect(refusal?.message).toBe('expected your files either with --config or in --matrix config=…, got both');
  });

  it('stand on the first screen with their timers, the route and what was assumed', async () => {
    const { campaign } = await check({ matrix: [`config=${now},${proposed}`] });
    for (const [index, cell] of campaign.cells.entries()) cell.rounds = roundsAround(index ? 22_000 : 30_000, 4);
    for (const text of render({ ...campaign, state: 'complete' })) {
      expect(text).toMatch(/22\.1 s with \S*new\.yml, .* 30\.1 s with \S*now\.yml/);
      expect(text).toMatch(/Files.*now\.yml and \S*new\.yml.*3 Patroni nodes, 3 etcd members.*ttl 30 s.*ttl 20 s/s);
      expect(text).toMatch(/Route.*No proxy.*Assumed.*number of nodes/s);
    }
    expect(commandOf(analyse(campaign))).not.toMatch(/--profile|--config|stack/);
  });
});

const compare = (now: Round[], proposed: Round[]): Campaign =>
  campaignByHand([cellByHand(now, 'ttl=30', { ttl: 30 }), cellByHand(proposed, 'ttl=20', { ttl: 20 })], {
    matrix: { ttl: ['30', '20'] },
  });

it('gives the gain beside a limit that one side has missed', () => {
  const limit = { check: 'write-outage', name: 'write-outage', verdict: 'fail', expected: '', measured: '' } as const;
  const missed = roundsAround(32_000, 4).map((round): Round => ({
    ...round,
    verdict: 'fail',
    outageLimitMs: 30_000,
    limits: [limit],
  }));
  expect(analyse(compare(missed, roundsAround(22_000, 4))).headline).toBe(
    'Writes were down for too long in 4 of 4 rounds with ttl=30: up to 32.5 s, against a limit of 30 s. ' +
      'Writes were down for 22.1 s with ttl 20, instead of 32.1 s with ttl 30.',
  );
});

describe('a round that stalled on a busy machine', () => {
  const make = (): Campaign => {
    const stalled = roundByHand(1, 49_600, {
      verdict: 'inconclusive',
      isMachineBusy: true,
      doubts: [{ check: 'write-outage', miss: 'Writes were down for 49.6 s.', excessMs: 18_900 }],
      confirmations: [roundByHand(1, 21_400), roundByHand(1, 20_800)],
    });
    return compare(roundsAround(28_000, 4), [stalled, ...roundsAround(22_000, 4).slice(1)]);
  };

  it('is no evidence of "no difference"', () => {
    expect(analyse(make()).effects).toMatchObject([{ isDifferent: null, noAnswer: 'undecided-round' }]);
    for (const text of render(make())) {
      expect(text).toContain('no answer, because round 1 with ttl=20');
      expect(text).toMatch(/repeats, .* 21\.4 s and 20\.8 s.*campaign --resume DIR/s);
      expect(text).not.toMatch(/no difference|missed a limit/);
    }
  });

  it('is repeated once by --resume, which gives the answer and keeps the miss in sight', () => {
    expect(listRepeats(make(), null)).toEqual([]);
    const campaign = takeUp(make(), undefined, 'DIR');
    const met = { check: 'write-outage', name: 'write-outage', verdict: 'pass', expected: '', measured: '' } as const;
    const repeats = listRepeats(campaign, null);
    expect(repeats).toMatchObject([{ cell: 1, round: { round: 1 }, purpose: 'replace' }]);
    for (const repeat of repeats) addRepeat(campaign, repeat, roundByHand(1, 22_000, { limits: [met] }));
    expect(listRepeats(campaign, null)).toEqual([]);
    const { verdict, headline, details } = analyse({ ...campaign, state: 'complete' });
    expect(verdict).toBe('inconclusive');
    expect(headline).toMatch(/Writes were down for 22\.\d s with ttl 20, instead of 28\.\d s with ttl 30\./);
    expect(details).toContain('49.6 s');
    const [screen] = render({ ...campaign, state: 'complete' });
    expect(screen).toMatch(/\? write outage.*undecided in 1 of 4 rounds.*disturbed 1 round,/s);
    expect(screen?.match(/49\.6 s/g)).toHaveLength(1);
  });
});
