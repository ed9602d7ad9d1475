import * as fc from 'fast-check';
import { expect } from 'vitest';
import { settingLabel } from '../../cluster/components/settings.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { findScenario, scenarioNames } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { judge } from '../../verdict/judge/judge.js';
import { law } from './law.js';
import { loadRecording } from './recordings.js';

const SETTINGS = ['ttl', 'loopWait', 'retryTimeout', 'synchronousMode', 'failsafeMode', 'primaryStartTimeout'] as const;

const cases = fc.record({
  name: fc.noBias(fc.constantFrom(...(await scenarioNames()))),
  setting: fc.constantFrom(...SETTINGS),
  recording: fc.constantFrom('failsafe-site-cut', 'one-fault'),
});
const examples = ['postmaster-freeze', 'haproxy-kill', 'patroni-freeze'].map((name) => {
  return { name, setting: 'ttl', recording: 'failsafe-site-cut' } as const;
});

law('setting a value to what it already is changes nothing', { of: cases, count: 4, examples }, async (one) => {
  const file = await findScenario(one.name);
  const plain = await loadToRun(file, {});
  const { settings } = await resolveStack(plain.stack);
  const set = [`${settingLabel(one.setting)}=${String(settings[one.setting])}`];
  const changed = await loadToRun(file, await resolveChoices({ set }));
  const [before, after] = [plain, changed].map((scenario) => {
    const { verdict, checks } = judge(scenario, loadRecording(one.recording).events);
    return {
      verdict,
      checks: checks.map((check) => [check.name, check.expected, check.verdict]),
      steps: scenario.steps,
    };
  });
  expect(after).toEqual(before);
});
