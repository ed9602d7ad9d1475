import { expect, it } from 'vitest';
import { twinOf } from './testing/twin-of.js';

it.each([
  ['mode: required, device: /dev/watchdog0', { mode: 'required', safetyMargin: 5 }, 'an emulated device'],
  ['mode: Require, safety_margin: -1', { mode: 'required', safetyMargin: -1 }, 'safety_margin -1'],
  ['safety_margin: 0', { mode: 'automatic', safetyMargin: 0 }, 'remove it if your hosts have no device'],
  ['mode: auto, safety_margin: 2.5', { mode: 'automatic', safetyMargin: 3 }, 'a whole number'],
  ['mode: on', undefined, 'Patroni takes it as off'],
  ['driver: softdog', undefined, 'no such driver'],
])('reads the watchdog { %s }', async (section, watchdog, change) => {
  const { stack, listed, text } = await twinOf(`scope: a\nwatchdog: { ${section} }`);
  expect(stack.watchdog).toEqual(watchdog);
  expect(listed).toContain(change);
  expect(text).not.toContain('/dev');
});

it.each(['', 'watchdog:', 'watchdog: { mode: off }', 'watchdog: { mode: "off" }'])(
  'has none for "%s"',
  async (line) => {
    const { stack, listed } = await twinOf(`scope: a\n${line}`);
    expect(stack).not.toHaveProperty('watchdog');
    expect(listed).not.toContain('watchdog');
  },
);

it('names the node whose watchdog differs', async () => {
  const { listed } = await twinOf({
    'a.yml': 'scope: a\nname: a',
    'b.yml': 'scope: a\nname: b\nwatchdog: { mode: required }',
  });
  expect(listed).toMatch(/a\.yml.* watchdog changed: all nodes of the twin have mode required/);
});
