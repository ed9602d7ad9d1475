import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { packageVersion } from '../../core/paths.js';
import { analyse } from '../../commands/campaign/analyse.js';
import { CampaignStore } from '../../commands/campaign/store.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from '../../commands/campaign/testing/example.js';
import type { Campaign } from '../../commands/campaign/campaign.js';
import { ChaosError } from '../../core/errors.js';
import { scenariosDirectory } from '../../core/paths.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { PROJECT } from '../../targets/compose/testing/description.js';
import type { CampaignResult } from '../../commands/campaign/campaign.js';
import { saveBaseline } from '../../commands/campaign/save-baseline.js';
import { checkCampaign } from '../../commands/campaign/check-campaign.js';
import { reportCommand } from '../run/report.js';
import { campaignCommand } from './campaign.js';

let out: string;
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'campaign-cli-'));
});

const run = (name: string | undefined, options: Partial<Parameters<typeof campaignCommand>[1]> = {}) =>
  campaignCommand(name, { out, json: false, ...options });

/** A finished campaign on disk, as an interrupted one that lacks nothing: no engine is needed to sum it up. */
async function stored(campaign: Campaign): Promise<string> {
  const store = CampaignStore.create(out, campaign.scenario, 42, new Date(campaign.startedAt));
  writeFileSync(store.file('scenario.yaml'), readFileSync(join(scenariosDirectory(), 'leader', 'leader-kill.yaml')));
  await store.write(analyse({ ...campaign, state: 'interrupted' }));
  return store.path;
}

function baselineFile(campaign: Campaign): string {
  const file = join(out, 'baseline.json');
  writeFileSync(file, JSON.stringify(campaign));
  return file;
}

const campaignAround = (ms: number, seed = 1, changes: Partial<Campaign> = {}) =>
  campaignByHand([cellByHand(roundsAround(ms, 12, { seed }))], changes);

const stackOf = (own: object) => scenarioSchema.shape.stack.parse({ profile: 'production', ...own });

it("`report` on a campaign's folder shows that campaign with its baseline, and keeps its record", async () => {
  const resume = await stored(campaignAround(27_700));
  await run(undefined, { resume, baseline: baselineFile(campaignAround(22_700, 2)) });
  const record = readFileSync(join(resume, 'campaign.json'), 'utf8');
  for (const file of [join(out, 'baseline.json'), join(resume, 'report.html')]) rmSync(file);
  const { exitCode, stdout } = await reportCommand([resume], {});
  expect(exitCode).toBe(1);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /FAIL leader-kill: Regression: writes were down for 2\d\.\d s, instead of 22\.\d s/,
  );
  // The stored campaign has no `setup`, like that of an earlier release.
  expect(readFileSync(join(resume, 'report.html'), 'utf8')).toContain('Through HAProxy.');
  expect(readFileSync(join(resume, 'campaign.json'), 'utf8')).toBe(record);
});

describe('campaign', () => {
  it.each([
    ['nothing', undefined, {}, /expected the name of a scenario, a file, or --resume DIR, got nothing/],
    ['no rounds', 'leader-kill', { runs: 0 }, /--runs of at least 1/],
    ['an unknown scenario', 'leader-kil', {}, /did you mean leader-kill/],
    [
      'a matrix that Patroni would change',
      'leader-kill',
      { matrix: ['loop_wait=18'] },
      /loop_wait=18: expected loop_wait \+ 2/,
    ],
    [
      'a limit without a baseline',
      'leader-kill',
      { maxRegression: '1s' },
      /expected --baseline FILE with --max-regression/,
    ],
    ['a baseline that is not there', 'leader-kill', { baseline: 'absent.json' }, /absent\.json, which is not there/],
    ['--map without --compose', 'leader-kill', { map: ['patroni=db'] }, /expected --compose FILE with --map/],
    ['a directory that is no campaign', undefined, { resume: '.' }, /campaign\.json, which is not there/],
  ])('refuses %s, with 64, and leaves nothing', async (_what, name, options, message) => {
    const refused = await run(name, options).then(
      () => null,
      (error: unknown) => error as ChaosError,
    );
    expect(refused?.message).toMatch(message);
    expect(refused?.exitCode).toBe(64);
    expect(readdirSync(out)).toEqual([]);
  });

  it('refuses the baseline of another scenario before anything is started', async () => {
    const baseline = baselineFile(campaignAround(22_700, 1, { scenario: 'leader-stop' }));
    await expect(run('leader-kill', { baseline })).rejects.toThrow(/is the baseline of another scenario or route/);
    await expect(run('leader-kill', { saveBaseline: baseline })).rejects.toThrow(
      /is the baseline of leader-stop, not of leader-kill/,
    );
  });

  it('has a checkout of Patroni on this machine tested by workers here, and refuses those elsewhere', async () => {
    const patroniSource = join(out, 'checkout');
    mkdirSync(join(patroniSource, 'patroni'), { recursive: true });
    writeFileSync(join(patroniSource, 'patroni', 'version.py'), '');
    const check = (options: object) => checkCampaign('leader-kill', { out, json: false, patroniSource, ...options });
    await expect(check({ swarm: true })).rejects.toThrow(/expected --patroni-source without --queue and --swarm/);
    await expect(check({ queue: 'postgres://db/queue' })).rejects.toMatchObject({ exitCode: 64 });
    await expect(check({ workers: 2 })).resolves.toMatchObject({ campaign: { patroniSource } });
  });

  it('goes on with a campaign on a compose project only there, and only while that is the same', async () => {
    const own = { project: PROJECT, settings: { ttl: 30 } };
    const begun = await checkCampaign('leader-kill', {
      out,
      json: false,
      compose: 'shop.yml',
      userStack: stackOf(own),
    });
    const directory = (await begun.openStore()).path;
    await new CampaignStore(directory).write(analyse({ ...begun.campaign, state: 'interrupted' }));
    const resume = (options: object) => checkCampaign(undefined, { out, json: false, resume: directory, ...options });

    await expect(resume({})).rejects.toMatchObject({
      message: expect.stringMatching(/expected --compose with --resume/) as string,
      hint: `patroni-chaos campaign --resume ${directory} --compose shop.yml`,
    });
    const compose = 'shop.yml';
    expect(await resume({ compose, userStack: stackOf(own) })).toMatchObject({ campaign: { topology: 'shop' } });
    await expect(resume({ compose, userStack: stackOf({ ...own, settings: { ttl: 40 } }) })).rejects.toThrow(
      /not as it was when the campaign began:\n.*ttl 30 there, 40 here/,
    );
    const ours = await stored(campaignByHand([cellByHand(roundsAround(22_700, 3))], { runs: 12 }));
    await expect(run(undefined, { resume: ours, compose })).rejects.toThrow(/expected --resume without --compose/);
  });

  it('sums up a campaign that lacks nothing, as JSON and in words', async () => {
    const resume = await stored(campaignAround(22_700));
    const { exitCode, stdout } = await run(undefined, { resume, json: true });
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      kind: 'campaign',
      verdict: 'pass',
      counts: { pass: 12 },
      state: 'complete',
    });
    expect((await run(undefined, { resume })).stdout).toMatch(/^\nPASS leader-kill: Writes were down for 22\.\d s/);
  });

  it.each([
    ['no change', 22_700, 0, 'none'],
    ['a planted regression', 28_000, 1, 'regression'],
    ['a change that cannot be told', 24_900, 2, 'inconclusive'],
  ])('compares with a baseline: %s', async (_what, ms, expected, outcome) => {
    const baseline = baselineFile(campaignAround(22_700, 3));
    const campaign = campaignAround(ms, 4);
    // The comparisons of early releases are retracted.
    for (const round of campaign.cells.flatMap(({ rounds }) => rounds)) round.harnessVersion = packageVersion();
    const resume = await stored(campaign);
    const { exitCode, stdout } = await run(undefined, { resume, baseline, json: true });
    expect(JSON.parse(stdout)).toMatchObject({ comparison: { outcome } });
    expect(exitCode).toBe(expected);
  });

  it('stores a sound campaign as baseline, and no other', async () => {
    const file = join(out, 'saved.json');
    const failed = campaignByHand([cellByHand([roundByHand(1, 22_000, { verdict: 'fail' })])]);
    const save = async (result: CampaignResult) => (await saveBaseline(file, result)).message;
    expect(await save(analyse(failed))).toMatch(/was not written: .* not every round passed/);
    expect(await save(analyse({ ...campaignAround(1), state: 'interrupted' }))).toMatch(/not complete/);
    expect(existsSync(file)).toBe(false);
    expect(await save(analyse(campaignAround(22_700)))).toMatch(/is now the baseline: 12 of 12 rounds count/);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
      ...campaignAround(22_700),
      harnessVersion: packageVersion(),
      recordedBy: [null],
    });
  });
});
