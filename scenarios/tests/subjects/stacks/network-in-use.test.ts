import { expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, RUN_LABEL, runLabelOf } from '../../../../src/infra/docker/labels.js';
import { listResources } from '../../../../src/infra/docker/sweep.js';
import { ensureImages } from '../../../../src/infra/images/images.js';
import { startCli } from '../../support/cli.js';

it('`down` says why a network that is in use stays, and removes it once it is free', async () => {
  const engine = await connectEngine();
  const { docker } = engine;
  const { names } = await ensureImages(engine, { targets: ['tools'] });
  // Kept, so that the sweeps of other tests leave it alone.
  const run = runLabelOf({ ...newRunOwner(true), pid: 999_999_999 });
  const Name = `patroni-chaos-${run.slice(0, 8)}_cluster`;
  await docker.createNetwork({ Name, Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: run } });
  const application = await docker.createContainer({
    Image: names.tools,
    Entrypoint: ['sleep', '600'],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(newRunOwner(false)) },
    HostConfig: { NetworkMode: Name },
  });
  try {
    await application.start();
    const { exitCode, stdout, stderr } = await startCli(['down']);
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toContain(`left alone ${run.slice(0, 8)}: Docker says that its network is in use`);
  } finally {
    await application.remove({ force: true });
  }
  await startCli(['down']);
  expect(await listResources(docker, run)).toEqual([]);
});
