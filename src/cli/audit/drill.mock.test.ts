import { tmpdir } from 'node:os';
import { beforeEach, expect, it, vi } from 'vitest';
import { ownState } from '../../scenario/faults/testing/own-state.js';
import { buildStaging, serveStaging } from '../../targets/ssh/testing/staging.js';
import { drillCommand } from './drill.js';

// Only an executor changes a cluster.
const { target, withExecutor } = vi.hoisted(() => ({ target: { find: vi.fn(), options: '' }, withExecutor: vi.fn() }));
vi.mock('../../commands/campaign/executor.js', () => ({ withExecutor }));
vi.mock('../interrupt.js', () => ({ interruptible: () => new AbortController().signal }));
vi.mock('./request.js', () => ({
  requestOf: () => ({
    request: { target },
    kept: { seed: 1, startedAt: '', drills: 'switchover', cluster: 'staging' },
  }),
}));

ownState();
beforeEach(() => {
  vi.resetAllMocks();
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
});

const drill = (options: object) => drillCommand({ out: tmpdir(), json: false, ...options });

it('only shows the plan without consent', async () => {
  target.find.mockResolvedValue(buildStaging({ ports: await serveStaging() }));
  expect((await drill({})).stdout).toContain('Nothing was changed');
  expect(withExecutor).not.toHaveBeenCalled();
});

it('only reads in a dry run, even with consent', async () => {
  target.find.mockRejectedValue(new Error('read'));
  await expect(drill({ allowFaultsOn: ['staging'], dryRun: true })).rejects.toThrow(/^read$/);
  expect(withExecutor).not.toHaveBeenCalled();
});

it("runs no drill that needs more than the cluster's name", async () => {
  const found = buildStaging({ consent: ['staging'], ports: await serveStaging() });
  withExecutor.mockImplementation((_request, _context, use: (executor: object) => unknown) =>
    use({ findProject: () => Promise.resolve(found) }),
  );
  await expect(drill({ allowFaultsOn: ['staging'] })).rejects.toMatchObject({
    code: 'NOT_ALLOWED',
    hint: expect.stringContaining('unread:db1') as string,
  });
});

it('does not go on with the game day of another cluster', async () => {
  target.find.mockResolvedValue({ ...buildStaging({ ports: await serveStaging() }), scope: 'production' });
  await expect(drill({})).rejects.toMatchObject({ code: 'RESUME' });
});
