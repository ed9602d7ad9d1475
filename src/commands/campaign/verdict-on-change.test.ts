import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { formatConfigurationChange } from '../../verdict/report/changed-configuration.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { analyse } from './analyse.js';
import { compareWithBaseline } from './baseline.js';
import type { Campaign, Round } from './campaign.js';
import { checkCampaign, type CampaignCommandOptions } from './check-campaign.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { shapeChart } from './report/bars.js';
import { listEntries } from './report/entries.js';
import { campaignPage } from './report/page.js';
import { saveBaseline } from './save-baseline.js';
import { readCampaign } from './store.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from './testing/example.js';

const PATRONI = `scope: billing
name: pg1
etcd3: { hosts: [a:2379, b:2379, c:2379] }
bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    synchronous_mode: true
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data
  authentication: { superuser: { username: postgres, password: opensesame } }
`;
const HAPROXY = `defaults
    mode tcp
    timeout check 5s
listen primary
    bind *:5000
    option httpchk GET /primary
    default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
    server pg1 192.0.2.11:5432 check port 8008
    server pg2 192.0.2.12:5432 check port 8008
    server pg3 192.0.2.13:5432 check port 8008
`;

type Edit = readonly [string, string];

/** A campaign on the files above with these edits, whose four rounds were down for about that long. */
async function measure(
  ms: number,
  edits: readonly Edit[] = [],
  options: Partial<CampaignCommandOptions> = {},
): Promise<Campaign> {
  const edit = (text: string): string => edits.reduce((before, [old, now]) => before.replace(old, now), text);
  const folder = writeTree({ 'pg1.yml': edit(PATRONI), 'haproxy.cfg': edit(HAPROXY) });
  const { campaign } = await checkCampaign('leader-kill', {
    out: '',
    json: false,
    runs: 4,
    config: [folder],
    ...options,
  });
  for (const cell of campaign.cells) cell.rounds = roundsAround(ms, 4);
  return { ...campaign, state: 'complete' };
}

function compare(campaign: Campaign, baseline: Campaign) {
  const result = analyse(campaign, compareWithBaseline(campaign, baseline, 'b.json', DEFAULT_MAX_REGRESSION));
  const { changed = [], newRisks = [], removedRisks = [] } = result.comparison?.cells[0]?.delta ?? {};
  const changes = changed.map((one) => formatConfigurationChange(one).replaceAll(/\/\S*folder-\w+\//g, ''));
  return { result, changes, newRisks, removedRisks };
}

describe("a change of the user's files", () => {
  it.for<[Edit, string[]]>([
    [['rise 2', 'rise 5'], ['HAProxy rise 2 → 5 (haproxy.cfg:7)']],
    [['inter 3s', 'inter 1s'], ['HAProxy inter 3s → 1s (haproxy.cfg:7)']],
    [['check 5s', 'check 9s'], ['HAProxy timeout check 5s → 9s (haproxy.cfg:3)']],
    [[' on-marked-down shutdown-sessions', ''], ['removed HAProxy on-marked-down shutdown-sessions (haproxy.cfg:7)']],
    [['ttl: 30', 'ttl: 40'], ['ttl 30 → 40 (pg1.yml:6)']],
    [['ttl: 30', 'ttl: 30\n    failsafe_mode: true'], ['added failsafe_mode true (pg1.yml:7)']],
    [['/data', '/srv/pg'], ['postgresql.data_dir edited (pg1.yml:12)']],
    [['ttl: 30\n    loop_wait: 10', 'loop_wait: 10 # as before\n    ttl: 30'], []],
    [['defaults', '# The front door\n\ndefaults'], []],
  ])('is named with its line: %j', async ([edit, expected]) => {
    expect(compare(await measure(6000, [edit]), await measure(6000)).changes).toEqual(expected);
  });

  it('is measured against a baseline: a slower one fails, and a harmless one passes', async () => {
    const baseline = join(writeTree({}), 'baseline.json');
    await saveBaseline(baseline, analyse(await measure(5500)));
    const against = async (ms: number, edit: Edit) =>
      compare(await measure(ms, [edit], { baseline }), await readCampaign(baseline)).result;
    expect((await against(5500, ['check 5s', 'check 6s'])).verdict).toBe('pass');
    const slower = await against(14_400, ['rise 2', 'rise 5']);
    expect(slower).toMatchObject({
      verdict: 'fail',
      headline: 'Regression: writes were down for 14.5 s, instead of 5.58 s in the baseline.',
    });
    expect(shapeChart(listEntries([slower]))?.bars.map(({ name }) => name)).toEqual(['baseline', 'now']);
  });

  it('is named by its setting if the baseline has no lines, or if --set made it', async () => {
    const baseline = await measure(6000);
    const older = { ...baseline, cells: baseline.cells.map((cell) => ({ ...cell, configuration: undefined })) };
    expect(compare(await measure(6000, [['rise 2', 'rise 5']]), older).changes).toEqual([
      'HAProxy rise 2 → 5 (haproxy.cfg:7)',
    ]);
    expect(compare(await measure(6000, [], { set: ['ttl=40'] }), baseline).changes).toEqual(['ttl 30 → 40 (--set)']);
  });

  it.for<[Edit, string, string]>([
    [['retry_timeout: 10', 'retry_timeout: 4'], 'short-retry-timeout', 'short-cut'],
    [['synchronous_mode: true', 'synchronous_mode: false'], 'asynchronous', 'leader-diverged'],
    [[' on-marked-down shutdown-sessions', ''], 'no-shutdown-sessions', 'leader-kill'],
  ])('has its price: %j', async ([edit, rule, scenario]) => {
    const [before, after] = [await measure(6000), await measure(6000, [edit])];
    const { result, newRisks } = compare(after, before);
    expect(newRisks).toContainEqual(expect.objectContaining({ rule, scenario }));
    expect(result.headline).toMatch(/new risks?\.$/);
    expect(toMarkdown(campaignPage(result)).split('<details')[0]).toContain(
      scenario === result.scenario ? 'have tested it.' : `patroni-chaos campaign ${scenario} --config`,
    );
    expect(compare(before, after).removedRisks).toContainEqual(expect.objectContaining({ rule }));
  });

  it('has a price in a matrix of one setting too', async () => {
    const { effects } = analyse(await measure(6000, [], { matrix: ['retry_timeout=10,4'] }));
    expect(effects[0]?.delta).toMatchObject({ changed: [], newRisks: [{ rule: 'short-retry-timeout' }] });
  });

  it('is stored without any secret', async () => {
    const ofProxy = [
      'stats auth admin:marker',
      'http-request set-header X-Pin 987654',
      'http-check send meth GET uri /primary?t=marker hdr X-Id marker',
      '# marker',
      'userlist admins\n    user dba insecure-password marker',
    ];
    const ofNode = `  callbacks: { on_start: /bin/page marker 987654 }
  parameters: { archive_command: 'push marker', app.key: 987654 }
  pg_hba: ['host all all all ldap ldapbindpasswd=marker']
tags: { pager: 987654, team: marker }
`;
    const { cells } = await measure(6000, [
      ['opensesame } }\n', `marker } }\n${ofNode}`],
      ['13:5432 check port 8008\n', `13:5432 check port 8008\n    ${ofProxy.join('\n    ')}\n`],
    ]);
    const files = cells[0]?.configuration?.files ?? [];
    expect(files.map(({ name }) => name)).toEqual(['pg1.yml', 'haproxy.cfg']);
    expect(JSON.stringify(files)).not.toMatch(/marker|987654|192\.0\.2/);
  });
});

it('a baseline keeps a round whose limit another failure would miss', async () => {
  const risk = { text: 'That misses your RTO.', fix: { changes: [] } };
  const advice = { notTested: [{ text: 'failsafe_mode is off.', risk, audit: 'patroni-chaos audit cluster' }] };
  const file = join(writeTree({}), 'baseline.json');
  await saveBaseline(file, analyse(campaignByHand([cellByHand([roundByHand(1, 6000, { advice })])])));
  expect((await readCampaign(file)).cells[0]?.rounds[0]?.advice).toEqual(advice);
});

it.for([
  [100, 'down for 3.08 s, instead of 7.08 s'],
  [2000, 'down for 5.08 s in all, instead of 7.08 s'],
] as const)('a heading has the medians of the chart, unless further outages matter: %i ms', ([furtherMs, text]) => {
  const rounds = roundsAround(3000, 4).map((round) => {
    const longestMs = round.writeOutageMs ?? 0;
    return { ...round, writeOutages: { count: 2, longestMs, totalMs: longestMs + furtherMs } };
  });
  const baseline = campaignByHand([cellByHand(roundsAround(7000, 4))]);
  expect(compare(campaignByHand([cellByHand(rounds)]), baseline).result.headline).toContain(text);
});

it('a heading has both medians if only the baseline had further outages', () => {
  const writeOutages = { count: 2, longestMs: 7000, totalMs: 9000 };
  const baseline = campaignByHand([cellByHand(roundsAround(7000, 4).map((round) => ({ ...round, writeOutages })))]);
  const { headline } = compare(campaignByHand([cellByHand(roundsAround(15_000, 4))]), baseline).result;
  expect(headline).toBe('Regression: writes were down for 15.1 s in all, instead of 9.00 s in the baseline.');
});

describe('undecided rounds', () => {
  const undecide = (round: Round): Round => ({
    ...round,
    verdict: 'inconclusive',
    doubts: [{ check: 'write-outage' }],
  });
  const single = (rounds: Round[]): Campaign => campaignByHand([cellByHand(rounds)]);

  it('are never saved as a baseline', async () => {
    const file = join(writeTree({}), 'baseline.json');
    expect((await saveBaseline(file, analyse(single(roundsAround(9000, 6).map(undecide))))).isSaved).toBe(false);
    await saveBaseline(file, analyse(single([...roundsAround(6000, 5), undecide(roundByHand(6, 9000))])));
    expect((JSON.parse(readFileSync(file, 'utf8')) as Campaign).cells[0]?.rounds.map(({ round }) => round)).toEqual([
      1, 2, 3, 4, 5,
    ]);
  });

  it('of an older baseline let no regression pass', () => {
    const baseline = single(roundsAround(9600, 6).map(undecide));
    expect(compare(single(roundsAround(9600, 6)), baseline).result.verdict).toBe('inconclusive');
  });

  it('show no difference in a matrix', () => {
    const cells = [
      cellByHand(roundsAround(6000, 6), 'ttl=20', { ttl: 20 }),
      cellByHand(roundsAround(8750, 6).map(undecide), 'ttl=30', { ttl: 30 }),
    ];
    const { effects } = analyse(campaignByHand(cells, { matrix: { ttl: ['20', '30'] } }));
    expect(effects).toMatchObject([{ isDifferent: null, noAnswer: 'undecided-round' }]);
  });
});

it.for<[Partial<Round>, string]>([
  [{ worstOutageMs: 28_700 }, ', and at worst 28.7 s. Your limit is 28 s.'],
  [
    { writeOutages: { count: 2, longestMs: 27_000, totalMs: 31_000 } },
    ', and up to 31.0 s in several outages together.',
  ],
  [{ endlessWait: 'a standby' }, ', and at worst without end.'],
])("a failed campaign's heading has the figure that failed: %j", ([changes, text]) => {
  const limits = [
    { check: 'write-outage', name: 'write-outage', verdict: 'fail', expected: '', measured: '' } as const,
  ];
  const failed = roundByHand(2, 27_000, { verdict: 'fail', outageLimitMs: 28_000, limits, ...changes });
  const campaign = campaignByHand([cellByHand([roundByHand(1, 25_400), failed])], { userOptions: { rtoMs: 28_000 } });
  expect(analyse(campaign).headline).toContain(text);
});

it('the chart and the table have the same names and figures, also if writes went on after the fault', () => {
  const phase = (measuredMs: number) => ({ measuredMs });
  const rounds = [5000, 5600, 7000].map((ms, index) =>
    roundByHand(index + 1, ms, { phases: { detection: phase(4000), routing: phase([4200, 3000, 5500][index] ?? 0) } }),
  );
  const page = campaignPage(analyse(campaignByHand([cellByHand(rounds)])));
  expect(toHtml(page)).toMatch(/leader key 1\.50 s.*proxy or VIP 4\.20 s/s);
  expect(toMarkdown(page)).toMatch(/leader key \| 3 \| 800 ms \| 1\.50 s.*proxy or VIP \| 3 \| 3\.00 s \| 4\.20 s/s);
});
