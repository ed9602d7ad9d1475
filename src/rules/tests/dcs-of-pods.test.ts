import { expect, it } from 'vitest';
import { applyRules } from '../registry.js';

const patroni = { ttlMs: 30_000, loopWaitMs: 10_000, retryTimeoutMs: 10_000, primaryStartTimeoutMs: 300_000 };

it.each([
  [false, true],
  [true, false],
])("advises to grow a DCS with one address only if that is not Kubernetes' API: %s", (isDcsOfPods, isAdvised) => {
  const configuration = { patroni, version: '4.0.7', nodes: [], dcsMembers: 1, isDcsOfPods };
  const warnings = applyRules({ configuration, objectives: {} });
  expect(warnings.some(({ about }) => about === 'small-dcs')).toBe(isAdvised);
});
