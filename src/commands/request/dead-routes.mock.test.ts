import { beforeEach, expect, it, vi } from 'vitest';
import { UsageError } from '../../core/errors.js';
import type { NamedTarget } from '../../targets/shared/target.js';
import { addDeadRoutes } from './dead-routes.js';

const { readInput, warningsOf } = vi.hoisted(() => ({ readInput: vi.fn(), warningsOf: vi.fn() }));
vi.mock('../../deployment/input/input.js', () => ({ readInput }));
vi.mock('../../rules/weigh/configuration.js', () => ({ warningsOf }));

const find = vi.fn();
const target = { options: '', find, open: () => Promise.resolve({ find }) } as unknown as NamedTarget;
const ROUTE = { route: 'port 5010', leaders: ['db3'] };

beforeEach(() => {
  vi.resetAllMocks();
  find.mockImplementation(() => Promise.resolve({ scope: 'staging', lines: [`look ${find.mock.calls.length}`] }));
  warningsOf.mockResolvedValue([
    { about: 'write-servers', deadRoutes: [ROUTE] },
    { about: 'virtual-ip', deadRoutes: [ROUTE], isGuess: true },
  ]);
});

it('gives every run the routes that are no guess, and reads the files once', async () => {
  const opened = await addDeadRoutes(target, { ssh: ['db1'] }).open({} as never);
  const expected = { deadRoutes: [{ ...ROUTE, rule: 'write-servers' }] };
  expect([await opened.find(), await opened.find()]).toMatchObject([expected, expected]);
  expect(readInput.mock.calls).toMatchObject([[{ ssh: ['db1'], cluster: 'staging' }]]);
});

it('finds the cluster again after reading its files', async () => {
  const found = await addDeadRoutes(target, { kube: 'staging/orders' }).find(new AbortController().signal);
  expect(found.lines).toEqual(['look 2']);
});

it('says so where the files cannot be read, and goes on', async () => {
  readInput.mockRejectedValue(new UsageError('no shell'));
  const log = vi.fn();
  const opened = await addDeadRoutes(target, { compose: 'shop.yml' }).open({ log } as never);
  expect((await opened.find()).deadRoutes).toBeUndefined();
  expect(log.mock.calls).toEqual([[expect.stringMatching(/unknown whether every route works.*no shell/)]]);
});
