import { expect, it } from 'vitest';
import { remotesOf } from '../../infra/remote/remotes.js';
import { fakeKubectl, fakeMember, podWith } from '../../infra/remote/testing/fake-kubectl.js';
import { undo, undoOfEndedRun } from '../../scenario/faults/undo/registry.js';
import { remoteOfPod, UNDO_ON_PODS } from './effects.js';
import { hurry } from './testing/hurry.js';

const withTools = (tools: object, uid = 'first', member?: object) =>
  podWith(uid, { postgres: { running: {} }, tools }, member);

async function heal(pod: object | number, { release = 'true', expired = '/no/such/file', by = undo } = {}) {
  const ref = await fakeKubectl({ pod });
  hurry();
  const record = {
    undo: 'release-pod',
    ref,
    node: 'orders-0',
    uid: 'first',
    container: 'tools',
    release,
    expired,
  };
  return by(remotesOf(undefined, { runId: '' }, remoteOfPod), record, UNDO_ON_PODS);
}

it('is done when nothing is left, or the pod is another', async () => {
  expect(await heal(withTools({ running: {} }))).toBe('nothing is left');
  expect(await heal(withTools({ running: {} }, 'second'), { release: 'exit 1' })).toBe('it went with its pod');
});

it.each([
  ['the API refuses', 403, 'true'],
  ['the rules are still there', withTools({ running: {} }), 'echo the table'],
  ['the container of the rules was killed', withTools({ terminated: { exitCode: 137 } }), 'true'],
])('is not done when %s, and says what helps', async (_why, pod, release) => {
  await expect(heal(pod, { release })).rejects.toThrow('deleting the pod staging/orders-0');
});

it.each([
  [{ terminated: { exitCode: 0 } }, '/no/such/file'],
  [{ running: {} }, '/'],
])('is done when the guard has undone the fault: %j', async (state, expired) => {
  expect(await heal(withTools(state), { expired })).toBe('its guard had undone it');
  const pod = withTools(state, 'first', await fakeMember());
  expect(await heal(pod, { expired, by: undoOfEndedRun })).toBe('its guard had undone it; Patroni answers again');
});
