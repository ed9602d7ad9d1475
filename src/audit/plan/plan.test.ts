import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareDrill } from '../twin/drill-job.js';
import { conclude } from '../findings/findings.js';
import { readInput } from '../../deployment/input/input.js';
import { remediesFor } from '../patch/remedies.js';
import { drillTrials, planAudit, type Plan } from './plan.js';
import { OBJECTIVES, PLANTS, SECRET, writeCluster, type Plant } from '../testing/plants.js';

async function planted(plant?: Partial<Plant>) {
  const directory = mkdtempSync(join(tmpdir(), 'audit-'));
  const files = writeCluster(directory, plant);
  const plan = await planAudit(await readInput(files), plant?.objectives ?? OBJECTIVES);
  return { directory, plan };
}

const certain = ({ warnings }: Pick<Plan, 'warnings'>) => warnings.filter(({ isGuess }) => !isGuess);
const rulesOf = (plan: Pick<Plan, 'warnings'>) => certain(plan).map(({ about }) => about);
const remediesOf = (plan: Plan) =>
  remediesFor(
    plan.input,
    certain(plan).flatMap(({ fix }) => fix?.edits ?? []),
    { patchPath: 'audit.patch', version: '4.0' },
  );

describe('a sound configuration', () => {
  it('gets no warning, and drills that are valid scenarios', async () => {
    const { plan } = await planted();
    expect(rulesOf(plan)).toEqual([]);
    const jobs = drillTrials(plan).map((trial) => prepareDrill(trial, {}));
    expect(await Promise.all(jobs)).toHaveLength(23);
  });
});

describe.for(PLANTS)('the plant $rule', (plant) => {
  it('is the only warning, at its line', async () => {
    const { plan, directory } = await planted(plant);
    const { warnings } = conclude(plan, [], new Map());
    expect(warnings.map(({ rule }) => rule)).toEqual([plant.rule]);
    const [file = '', line] = warnings[0]?.at?.split(':') ?? [];
    expect(file).toBe(join(directory, plant.at.file));
    expect(readFileSync(file, 'utf8').split('\n')[Number(line) - 1]).toContain(plant.at.line);
  });
});

describe('remedies', () => {
  const plant = (rule: string) => PLANTS.find((one) => one.rule === rule);

  it('have the command for a running cluster', async () => {
    const { remedies } = remediesOf((await planted(plant('no-rewind'))).plan);
    expect(remedies.editConfig).toMatch(
      /use_pg_rewind=false.* && patronictl show-config shop > .* && patronictl edit-config shop -s postgresql.use_pg_rewind=true$/,
    );
  });

  it('leave a new member of the DCS to the user', async () => {
    const { remedies, patch } = remediesOf((await planted(plant('small-dcs'))).plan);
    expect(patch).toBeNull();
    expect(remedies.byHand).toEqual([expect.stringContaining('3 members')]);
  });

  it('leave a line with a secret in its comment to the user', async () => {
    const change = (text: string) => text.replace('use_pg_rewind: true', `use_pg_rewind: false # ${SECRET}`);
    const { remedies, patch } = remediesOf((await planted({ change })).plan);
    expect(patch).toBeNull();
    expect(remedies.byHand).toEqual([expect.stringContaining('`use_pg_rewind: true` under postgresql, at ')]);
  });

  it('keep the ends of lines of Windows', async () => {
    const change = (text: string) => text.replace('    failsafe_mode: true\n', '').replaceAll('\n', '\r\n');
    expect(remediesOf((await planted({ change })).plan).patch).toContain('+    failsafe_mode: true\r\n');
  });
});
