import { describe, expect, it } from 'vitest';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { analyse } from './analyse.js';
import { assertComparable } from './baseline-subject.js';
import { compareWithBaseline } from './baseline.js';
import type { Campaign, Round } from './campaign.js';
import { checkCampaign } from './check-campaign.js';
import { predictNeed } from './needed-rounds.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { campaignPage } from './report/page.js';
import { campaignByHand, cellByHand, roundsAround } from './testing/example.js';

type Client = NonNullable<Round['clients']>[number];

function make(change: (round: number) => Partial<Client> | false, seed = 1): Campaign {
  const rounds = roundsAround(22_500, 10, { seed }).map((round) => {
    const client = { name: 'app', state: 'recovered', excessMs: 500, lost: 0, doubled: 0, ...change(round.round) };
    return { ...round, clients: [{ outageMs: (round.writeOutageMs ?? 0) + client.excessMs, ...client }] };
  });
  return campaignByHand([cellByHand(rounds)]);
}
const sound = make(() => false);
const without = campaignByHand([cellByHand(roundsAround(22_500, 10))]);
const compare = (now: Campaign, before: Campaign) =>
  analyse(now, compareWithBaseline(now, before, 'baseline.json', DEFAULT_MAX_REGRESSION));
const show = (result: ReturnType<typeof analyse>) => toMarkdown(campaignPage(result));

describe('a service against its baseline', () => {
  it.for([
    ['is unchanged', () => false, 'pass', /outage of app is within/],
    ['is down for longer', () => ({ excessMs: 50_000 }), 'fail', /outage of app was 49\.\d s longer/],
    ['loses writes', () => ({ lost: 40 }), 'fail', /lost writes of app are 400 in 10 of 10 rounds/],
    ['never recovers', () => ({ state: 'not-recovered' }), 'fail', /10 of 10 rounds app did not recover/],
    [
      'once does not recover',
      (round: number) => round === 2 && { state: 'broken' },
      'inconclusive',
      /1 of 10 rounds app/,
    ],
    ['is not observed', () => ({ state: 'unknown' }), 'inconclusive', /outage of app was not compared/],
    ['has its data checked no more', () => ({ lost: null }), 'inconclusive', /only the baseline checked/],
  ] as const)('%s', ([, change, verdict, text]) => {
    const result = compare(make(change as Parameters<typeof make>[0], 2), sound);
    expect(result.verdict).toBe(verdict);
    expect(show(result)).toMatch(text);
  });

  it('says what the baseline did not measure', () => {
    const result = compare(
      sound,
      make(() => ({ lost: null, state: 'not-recovered' })),
    );
    expect(result.verdict).toBe('pass');
    expect(show(result)).toMatch(/outage of app was not compared.*lost writes of app were not compared/s);
    expect(show(compare(without, sound))).toContain('app ran only in the baseline');
  });

  it('is named as not compared if the baseline did not have it', async () => {
    const options = { out: '', json: false, app: 'node app.js', appUrl: 'http://127.0.0.1:8000/' };
    const { campaign } = await checkCampaign('leader-kill', options);
    const before = { ...campaign, clientNames: undefined };
    expect(() => assertComparable(campaign, before, 'b')).not.toThrow();
    expect(compareWithBaseline(campaign, before, 'b', DEFAULT_MAX_REGRESSION).warnings).toContain(
      'the client app did not run in the baseline, and was not compared',
    );
  });

  it('needs more rounds if its outage varies', () => {
    const noisy = make((round) => ({ excessMs: (round * 7919) % 9000 }));
    const [few, many] = [sound, noisy].map((one) => predictNeed(one, one, DEFAULT_MAX_REGRESSION)?.rounds);
    expect(few).toBe(10);
    expect(many).toBeGreaterThan(20);
  });
});

it("shows a service's lost writes beside those of the test load", () => {
  const result = analyse(make(() => ({ lost: 4 })));
  expect(result.headline).toMatch(/app was down for 23\.\d s .* lost writes \(40 in 10 of 10 rounds\)/);
  expect(show(result)).toContain('app: 40 in 10 of 10 rounds; test load: none');
});
