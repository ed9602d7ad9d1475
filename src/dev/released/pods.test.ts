import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { queryOnce } from '../../core/postgres.js';
import { openEntries, recordsOf } from '../../faults/journal.js';
import { runOnHost } from '../../faults/on-host/run-script.js';
import { filesOf, forgetLab } from '../../lab/files.js';
import { isKubeLab } from '../../lab/kube-lab.js';
import { fakeKubectl, fakeMember, podWith } from '../../remote/testing/fake-kubectl.js';
import { restoreProjects } from '../../run/project/restore-projects.js';
import { storedPath } from './releases.js';

// The stored scripts and statements are meant for a pod, and must not run on this machine.
vi.mock('../../faults/on-host/run-script.js', () => ({ runOnHost: vi.fn(() => Promise.resolve('')) }));
vi.mock('../../core/postgres.js', { spy: true });

const stored = (file: string): string => storedPath('3b7a5029', `pods/${file}`);
const PROJECT = 'patroni-chaos_kube';
/** The label of a run whose process has ended. */
const RUN = '97a176ae.h00000000.p4194305.t1';

/** A state directory with the stored lab. */
function unpackLab(): string {
  const state = mkdtempSync(join(tmpdir(), 'released-'));
  vi.stubEnv('PATRONI_CHAOS_STATE', state);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(state, { recursive: true });
  });
  cpSync(stored('lab'), filesOf(PROJECT).folder, { recursive: true });
  return state;
}

it('a lab with Kubernetes of 3b7a5029 is known by its kubeconfig, and forgotten by its label', () => {
  unpackLab();
  expect(isKubeLab(PROJECT, 'https://127.0.0.1:27739')).toBe(true);
  expect(isKubeLab(PROJECT, 'https://127.0.0.1:6443')).toBe(false);
  forgetLab(`${RUN}.kept`);
  expect(existsSync(filesOf(PROJECT).folder)).toBe(false);
});

it.each([
  ['partition', 'nothing is left; Patroni answers again'],
  ['freeze', 'nothing is left; Patroni answers again'],
  ['stop', 'Patroni answers again'],
])('the journal that kill -9 of 3b7a5029 left in a %s on pods is healed', async (name, proof) => {
  const state = unpackLab();
  const journal = readFileSync(stored(`${name}.ndjson`), 'utf8').replaceAll('/STATE/', `${state}/`);
  const [fault] = recordsOf(journal);
  const guard = fault?.undo === 'release-pod' ? fault : undefined;
  const running = { postgres: { running: {} }, [guard?.container ?? 'postgres']: { running: {} } };
  const { access } = await fakeKubectl({ pod: podWith(guard?.uid ?? 'next', running, await fakeMember()) });
  mkdirSync(join(state, 'journal'));
  writeFileSync(join(state, 'journal', `${RUN}.ndjson`), journal.replaceAll('"drill"', JSON.stringify(access.context)));
  vi.mocked(runOnHost).mockClear();
  vi.mocked(queryOnce).mockResolvedValue([] as never);

  expect(await restoreProjects(undefined, () => true, { all: true })).toEqual({
    isDone: true,
    lines: [
      `healed ${fault?.node}: ${proof}`,
      'healed orders: the tables of the load are gone',
      'healed staging/patroni-chaos-orders: the pod of the load is gone',
    ],
  });
  const scripts = vi.mocked(runOnHost).mock.calls.map(([, , script]) => script);
  expect(scripts).toEqual(guard ? [expect.stringContaining(guard.release)] : []);
  expect(openEntries()).toEqual([]);
});
