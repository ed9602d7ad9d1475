import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { newRunOwner, ownScope, RUN_LABEL, runLabelOf } from '../../infra/docker/labels.js';
import { removeStack } from '../stack/stack.js';
import { filesOf } from './files.js';
import { projectOf, removeLab } from './lab.js';

vi.mock('../stack/stack.js', () => ({ removeStack: vi.fn() }));

beforeEach(() => {
  vi.mocked(removeStack).mockClear();
  vi.stubEnv('PATRONI_CHAOS_SCOPE', '');
  vi.stubEnv('PATRONI_CHAOS_STATE', mkdtempSync(join(tmpdir(), 'lab-')));
});
afterEach(() => vi.unstubAllEnvs());

/** An engine with a lab that was started in that scope. */
function provideLab(scope: string, hasFiles: boolean) {
  const Labels = { [RUN_LABEL]: runLabelOf({ ...newRunOwner(true), scope }) };
  const { folder } = filesOf(projectOf('lab'));
  if (hasFiles) mkdirSync(folder, { recursive: true });
  return {
    folder,
    engine: { docker: { getNetwork: () => ({ inspect: () => Promise.resolve({ Labels }) }) } } as never,
  };
}

it.each([
  ['user-4242', true],
  ['user-4242', false],
  ['', false],
])("leaves another user's lab alone (scope '%s', files: %s)", async (scope, hasFiles) => {
  const { engine, folder } = provideLab(scope, hasFiles);
  await expect(removeLab(engine, 'lab')).rejects.toMatchObject({ code: 'STACK_IN_USE' });
  expect(removeStack).not.toHaveBeenCalled();
  expect(existsSync(folder)).toBe(hasFiles);
});

it.each([true, false])("removes this user's lab with its files (its label has a scope: %s)", async (hasScope) => {
  const { engine, folder } = provideLab(hasScope ? ownScope() : '', true);
  expect(await removeLab(engine, 'lab')).toBe(true);
  expect(removeStack).toHaveBeenCalledOnce();
  expect(existsSync(folder)).toBe(false);
});
