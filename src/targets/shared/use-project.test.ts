import { expect, it } from 'vitest';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { PROJECT } from '../compose/testing/description.js';
import { requireFit } from './use-project.js';
import { fileOfScenario } from '../../scenario/file/find.js';

async function fit(name: string): Promise<void> {
  const { scenario } = await loadScenarioFile(fileOfScenario(name) ?? name);
  const { profile } = scenario.stack;
  await requireFit({ ...scenario, stack: { ...scenario.stack, profile, project: PROJECT } });
}

it.each(['etcd-wiped', 'major-upgrade'])('%s is not run on a project of the user: it deletes data', async (name) => {
  await expect(fit(name)).rejects.toThrow(/^not done to the project shop: .* deletes data$/);
});

it('a scenario that fits is run there', async () => {
  await expect(fit('leader-kill')).resolves.toBeUndefined();
});
