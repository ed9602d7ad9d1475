import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { StackOptions } from '../../commands/request/parts.js';
import { composeDirectory } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { ensureImages, findImages } from '../../infra/images/images.js';
import { ensurePackages } from '../../infra/images/mixed.js';
import { fetchRelease } from '../../infra/images/releases.js';
import { validateCommand } from './validate.js';

vi.mock('../../infra/docker/engine.js', () => ({ connectEngine: () => Promise.resolve({}) }));
vi.mock('../../deployment/sources/check-haproxy.js', () => ({ checkHaproxy: vi.fn() }));
vi.mock('../../infra/images/images.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  findImages: vi.fn(() => Promise.resolve({ missing: ['haproxy'] })),
  ensureImages: vi.fn(() => Promise.resolve({ names: {} })),
}));
vi.mock('../../infra/images/releases.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  fetchRelease: vi.fn(),
}));
vi.mock('../../infra/images/mixed.js', () => ({ ensurePackages: vi.fn(() => Promise.resolve({ names: {} })) }));

it.each<[StackOptions, string]>([
  [{}, 'trixie'],
  [{ versions: { postgresql: 'trixie', haproxy: 'forky' } }, 'forky'],
  [{ suite: 'bookworm' }, 'bookworm'],
])('with %j, validate looks for the image of HAProxy, and builds and fetches nothing', async (options, suite) => {
  vi.clearAllMocks();
  await withTemporaryFolder(async (folder) => {
    cpSync(join(composeDirectory(), 'examples', 'audit'), folder, { recursive: true });
    writeFileSync(join(folder, 'audit-answers.yaml'), "--running postgresql: '17.4'\n");
    await validateCommand({ files: [], config: [folder], ...options });
  });
  expect(findImages).toHaveBeenCalledExactlyOnceWith(expect.anything(), { suite, targets: ['haproxy'] });
  for (const work of [ensureImages, ensurePackages, fetchRelease]) expect(work).not.toHaveBeenCalled();
});
