import { describe, expect, it } from 'vitest';
import { Cleanup } from '../../core/cleanup.js';
import { identify } from '../../core/process-identity.js';
import { newRunOwner, runLabelOf, type RunOwner } from '../../infra/docker/labels.js';
import { Journal } from '../../scenario/faults/journal.js';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import { buildScenario, buildStaging } from '../ssh/testing/staging.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { PROJECT } from '../compose/testing/description.js';
import { requireFit, useProject } from './use-project.js';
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

it('a scenario that does not fit is refused', async () => {
  const scenario = buildScenario([{ fault: 'kill', target: 'haproxy' }], { stack: { project: PROJECT } });
  await expect(requireFit(scenario)).rejects.toThrow('not possible on the project shop');
});

it('a run needs the consent of the others that it can hit', async () => {
  const fitWith = (...consent: string[]) => {
    const found = buildStaging({ consent, host: { others: { onHost: ['orders'], inDcs: [] } } });
    const stack = { project: found.description };
    return requireFit(buildScenario([{ fault: 'kill', target: 'leader' }], { stack }), found);
  };
  await expect(fitWith('staging')).rejects.toMatchObject({
    code: 'NOT_ALLOWED',
    hint: expect.stringMatching(/--allow-faults staging,orders$/) as string,
  });
  await expect(fitWith('staging', 'orders')).resolves.toBeUndefined();
});

describe('a cluster in which a run has a fault', () => {
  ownState();

  /** The lease is the first thing that changes the cluster. */
  function use(owner: RunOwner, id: string) {
    new Journal(runLabelOf(owner)).open({ undo: 'nothing', ref: { via: 'none', id }, node: id });
    const found = buildStaging();
    const containers = [{ id: 'worker' }];
    const project = {
      ...found,
      containers,
      target: { ...found.target, take: () => Promise.reject(new Error('taken')) },
    };
    return useProject({ engine: undefined, project, toolsImage: undefined }, new Cleanup(), () => undefined);
  }

  it('is refused while that run lives', async () => {
    const other = { ...newRunOwner(false), ...identify(process.ppid), pid: process.ppid };
    await expect(use(other, 'db2')).rejects.toMatchObject({ code: 'PROJECT_IN_USE', hint: 'Wait until it has ended.' });
  });

  it('is refused if an earlier run of this process could not heal it', async () => {
    const hint = expect.stringContaining('patroni-chaos heal') as string;
    await expect(use(newRunOwner(false), 'db2')).rejects.toMatchObject({ code: 'PROJECT_IN_USE', hint });
  });

  it('is refused if that fault is in a container that is no node', async () => {
    await expect(use(newRunOwner(false), 'worker')).rejects.toMatchObject({ code: 'PROJECT_IN_USE' });
  });

  it('is not confused with another cluster, or with a run that is dead', async () => {
    await expect(use({ ...newRunOwner(false), pid: 999_999_999 }, 'db2')).rejects.toThrow('taken');
    await expect(use(newRunOwner(false), 'elsewhere')).rejects.toThrow('taken');
  });
});
