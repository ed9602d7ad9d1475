import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openEntries, recordsOf } from '../../scenario/faults/journal.js';
import { undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import { filesOf, forgetLab } from '../../targets/lab/files.js';
import { isKubeLab } from '../../targets/lab/kube-lab.js';
import type { Remote } from '../../infra/remote/remote.js';
import { fakeKubectl, podWith } from '../../infra/remote/testing/fake-kubectl.js';
import { storedPath } from './releases.js';
import { isUndoOf } from '../../scenario/faults/undo/define-undo.js';
import { releasePod } from '../../targets/kube/release-pod.js';
import { UNDO_OF_TARGETS } from '../../targets/registry.js';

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
  const guard = fault && isUndoOf(releasePod, fault) ? fault : undefined;
  const running = { postgres: { running: {} }, [guard?.container ?? 'postgres']: { running: {} } };
  const { access } = await fakeKubectl({ pod: podWith(guard?.uid ?? 'next', running) });
  mkdirSync(join(state, 'journal'));
  writeFileSync(join(state, 'journal', `${RUN}.ndjson`), journal.replaceAll('"drill"', JSON.stringify(access.context)));
  // The stored scripts are meant for a pod, and must not run on this machine.
  const scripts: string[] = [];
  const exec: Remote['exec'] = ([, option, script = '']) => {
    if (option === '-ec') scripts.push(script);
    return Promise.resolve({ exitCode: 0, stdout: option === '-ec' ? '' : 'answers', stderr: '' });
  };
  const remotes = { remoteOf: () => ({ exec }) as Remote };

  const { records, isOfHosts } = openEntries()[0] ?? { records: [] };
  expect([isOfHosts, ...records.slice(1).map(({ undo }) => undo)]).toEqual([true, 'drop-tables', 'delete-pod']);
  // The tables would take a PostgreSQL.
  const others = records.filter(({ undo }) => undo !== 'drop-tables');
  expect(await Promise.all(others.map((record) => undoOfEndedRun(remotes, record, UNDO_OF_TARGETS)))).toEqual([
    proof,
    'the pod of the load is gone',
  ]);
  expect(scripts).toEqual(guard ? [expect.stringContaining(guard.release)] : []);
});
