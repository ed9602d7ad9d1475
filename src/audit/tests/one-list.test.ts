import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { resolveChoices } from '../../commands/request/choices.js';
import { packageRoot } from '../../core/paths.js';
import { readInput } from '../../deployment/input/input.js';
import { addAcceptances } from '../../rules/question/apply-rules.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import { listFailures } from '../../scenario/file/failures.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { objectivesOf } from '../findings/objectives.js';
import { withAcceptances } from '../input/acceptance.js';
import { drillTrials, planAudit } from '../plan/plan.js';
import { runOf } from '../testing/runs.js';
import { prepareDrill } from '../twin/drill-job.js';

const SAMPLE = 'compose/examples/audit';
const SETUPS = 'scenarios/tests/ordinary/setups';
const LIMITS = { rtoMs: 45_000, rpoMs: 0 };

function copy(folder: string): string {
  const path = mkdtempSync(join(tmpdir(), 'one-list-'));
  cpSync(join(packageRoot(), folder), path, { recursive: true });
  return path;
}

async function plan(folder: string, only?: string) {
  const input = { ...(await readInput({ paths: [folder] })), answersFile: join(folder, 'audit-answers.yaml') };
  return planAudit(await addAcceptances(input), LIMITS, only);
}

/** All that decides a run, but for the rate of its load. */
function listDecisive({ load: _load, stack, userOptions, filesSay, ...scenario }: Scenario): unknown {
  const { file: _file, isolated: _isolated, changes: _changes, ...twin } = stack;
  const warnings = filesSay?.warnings.map(({ rule, rulesOut, isForecast }) => ({ rule, rulesOut, isForecast }));
  const doubts = filesSay?.doubts.map(({ affects, mayCause }) => ({ affects, mayCause }));
  return JSON.parse(
    JSON.stringify({ scenario, twin, warnings, doubts, ...userOptions, config: 0, hasReleasesOfFiles: 0 }),
  );
}

it.for([
  SAMPLE,
  `${SETUPS}/haproxy-two-ports`,
  `${SETUPS}/keepalived-over-proxies`,
  `${SETUPS}/pgbouncer-before-haproxy`,
])('audit and the acceptance test run the same scenarios on %s', async (setup) => {
  const folder = copy(setup);
  const choices = await resolveChoices({ config: [folder], ...LIMITS });
  assert(choices.userStack);
  const leftOut = await choices.listLeftOut?.(choices.userStack);
  const audit = await plan(folder);
  expect(audit.whyLeftOut).toEqual([...(leftOut ?? [])].map(([name, reason]) => ({ name, reason })));
  expect(audit.drills.length + audit.whyLeftOut.length).toBe(listFailures().length);
  for (const trial of drillTrials(audit)) {
    const { scenario } = await prepareJob(trial.key, { ...choices, out: '' });
    expect(listDecisive((await prepareDrill(trial, { twinFile: 'x' })).scenario)).toEqual(listDecisive(scenario));
    expect(scenario.missingPremise).toBeUndefined();
  }
});

describe('the only proxy', () => {
  const UNIT = '[Service]\nExecStart=/usr/sbin/haproxy -f /etc/haproxy/haproxy.cfg\n';

  async function planWith(files: Record<string, string>) {
    const folder = copy(SAMPLE);
    rmSync(join(folder, 'haproxy.service'));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return plan(folder);
  }

  it.for([
    ['no unit', {}, 'unknown', 'inconclusive'],
    ['a unit that does not restart it', { 'haproxy.service': UNIT }, 'missed', 'fail'],
  ] as const)('with %s', async ([, files, state, verdict]) => {
    const audit = await planWith(files);
    const [rto] = objectivesOf(audit, [], true);
    expect([rto?.state, rto?.doubtedBy ?? rto?.ruledOutBy]).toEqual([state, ['single-proxy']]);
    const trial = drillTrials(audit).find(({ key }) => key === 'haproxy-kill');
    assert(trial);
    const { scenario } = await prepareDrill(trial, { twinFile: 'x' });
    expect(runOf(scenario, { downMs: 50_000, untilHeal: true }).verdict).toBe(verdict);
  });

  it('is no question once a unit restarts it in time', async () => {
    const [rto] = objectivesOf(await planWith({ 'haproxy.service': `${UNIT}Restart=always\n` }), [], true);
    expect([rto?.doubtedBy, rto?.ruledOutBy]).toEqual([undefined, undefined]);
  });

  it('rules nothing out once it is accepted, also where nothing restarts it', async () => {
    const audit = await planWith({ 'haproxy.service': UNIT, 'audit-answers.yaml': 'single-proxy: one more in Lyon\n' });
    const [rto] = objectivesOf(withAcceptances(audit, audit.input.accepted), [], true);
    expect([rto?.doubtedBy, rto?.ruledOutBy]).toEqual([undefined, undefined]);
  });

  it('is left out with the reason of an answer', async () => {
    const { whyLeftOut } = await planWith({ 'audit-answers.yaml': 'single-proxy: a second one runs in Lyon\n' });
    expect(whyLeftOut.find(({ name }) => name === 'haproxy-kill')?.reason).toContain('Lyon');
  });
});

it('--drills takes former names, and runs a hanging disk only by its name', async () => {
  const folder = copy(SAMPLE);
  const choose = async (only: string) => (await plan(folder, only)).drills.map(({ name }) => name);
  expect(await choose('host-dies,dcs-lost,disk-stalls')).toEqual(['etcd-quorum-loss', 'leader-kill', 'disk-stall']);
  expect(await choose('!host-dies')).not.toEqual(
    expect.arrayContaining([expect.stringMatching(/^(leader-kill|disk)/)]),
  );
  await expect(choose('leader-kil')).rejects.toThrow('did you mean leader-kill?');
});
