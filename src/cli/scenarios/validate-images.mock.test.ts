import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { StackOptions } from '../../commands/request/parts.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { composeDirectory } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { ensureImages, wantedTargets } from '../../infra/images/images.js';
import { ensurePackages } from '../../infra/images/mixed.js';
import { validateCommand } from './validate.js';

vi.mock('../../infra/docker/engine.js', () => ({ connectEngine: () => Promise.resolve({}) }));
vi.mock('../../deployment/sources/check-haproxy.js', () => ({ checkHaproxy: vi.fn() }));
vi.mock('../../infra/images/images.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  hasImage: () => Promise.resolve(true),
  ensureImages: vi.fn(() => Promise.resolve({ names: {} })),
}));
vi.mock('../../infra/images/mixed.js', () => ({ ensurePackages: vi.fn(() => Promise.resolve({ names: {} })) }));

/** Validates the sample cluster, said to run PostgreSQL 16, and returns the images that were asked for. */
async function listRequestedImages(options: StackOptions) {
  vi.clearAllMocks();
  await withTemporaryFolder(async (folder) => {
    cpSync(join(composeDirectory(), 'examples', 'audit'), folder, { recursive: true });
    writeFileSync(join(folder, 'audit-answers.yaml'), "--running postgresql: '16.4'\n");
    await validateCommand({ files: [], config: [folder], ...options });
  });
  return [
    ...vi.mocked(ensureImages).mock.calls.map(([, asked = {}]) => ({
      suite: asked.suite ?? DEFAULT_SUITE,
      targets: wantedTargets(asked),
    })),
    ...vi.mocked(ensurePackages).mock.calls.map(([, packages, asked = {}]) => ({
      ...packages,
      targets: wantedTargets(asked),
    })),
  ];
}

it.each<[StackOptions, object]>([
  [{ versions: { postgresql: 'trixie' } }, { suite: 'trixie' }],
  [{ versions: { postgresql: 'trixie', haproxy: 'forky' } }, { suite: 'forky', versions: {} }],
  [{ suite: 'bookworm' }, { suite: 'bookworm', versions: {} }],
])('with %j, validate builds only the image of the chosen HAProxy', { timeout: 120_000 }, async (options, packages) => {
  expect(await listRequestedImages(options)).toEqual([{ ...packages, targets: ['haproxy'] }]);
});
