import { expect, it } from 'vitest';
import { parseScenario } from '../load.js';
import { scenarioSchema } from '../schema.js';

const text = (stack: string, step = '', expected = ''): string =>
  `name: x\ntitle: X\nstack: { ${stack} }\nsteps: [${step}]\nexpect: { leader: any, writeOutage: any, ${expected} }`;

it.each([
  [text('archive: false', '{ fault: archive-outage, target: leader }'), /x:4:\d+: expected stack.archive for archive-/],
  [text('', '', 'watchdogResets: 0'), /x:5:\d+: expected stack.watchdog for expect.watchdogResets/],
  [text('watchdog: { safetyMargin: 20 }'), /x:3:\d+: expected a safetyMargin from 0 to 19/],
  [text('watchdog: { safety_margin: 2 }'), /x:3:\d+: .*safetyMargin/],
  [text('watchdog: { device: /dev/watchdog }'), /x:3:\d+: .*device/],
  [text('watchdog: { mode: on }'), /x:3:\d+: .*required/],
  [text('archive: { commandTimeout: 5 }'), /x:3:\d+: expected a length of time/],
  [text('archive: wal-g'), /x:3:\d+: expected true, false or a map/],
  [text('archive: true, postgresql: { archive_mode: off }'), /x:3:\d+: expected either archive or archive_mode/],
  [text('archive: true, local: { patroni2: { parameters: { archive_command: x } } }'), /or archive_command/],
  [text('archive: true, topology: standby-cluster'), /expected a topology with one cluster/],
])('refuses %s', async (scenario, message) => {
  await expect(parseScenario(scenario, 'x')).rejects.toThrow(message);
});

it("tries a scenario's remedy on a stack file that does not mention it", async () => {
  const userStack = scenarioSchema.shape.stack.parse({ archive: false });
  const { scenario } = await parseScenario(text('watchdog: true, archive: true'), 'x', { userStack });
  expect(scenario.stack).toMatchObject({ watchdog: { mode: 'required' }, archive: false });
});
