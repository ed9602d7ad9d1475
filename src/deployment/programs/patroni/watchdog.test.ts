import { expect, it } from 'vitest';
import { twinOf } from '../../sources/testing/twin-of.js';

it.each([
  ['mode: required, device: /dev/watchdog0', { mode: 'required', safetyMargin: 5 }, 'an emulated device'],
  ['mode: Require, safety_margin: -1', { mode: 'required', safetyMargin: -1 }, 'safety_margin -1'],
  ['safety_margin: 0', { mode: 'automatic', safetyMargin: 0 }, 'watchdog device assumed: none'],
  ['mode: auto, safety_margin: 2.5', { mode: 'automatic', safetyMargin: 3 }, 'a whole number'],
  ['mode: on', { mode: 'off', safetyMargin: 5 }, 'Patroni takes it as off'],
  ['driver: softdog', { mode: 'off', safetyMargin: 5 }, 'no such driver'],
])('reads the watchdog { %s }', async (section, watchdog, change) => {
  const { stack, listed, text } = await twinOf(`scope: a\nwatchdog: { ${section} }`);
  expect(stack.layout?.nodes?.['patroni1']?.watchdog).toEqual(watchdog);
  expect(stack.watchdog).toEqual(watchdog.mode === 'required' ? watchdog : undefined);
  expect(listed).toContain(change);
  expect(text).not.toContain('/dev');
});

it.each(['', 'watchdog:', 'watchdog: { mode: off }', 'watchdog: { mode: "off" }'])(
  'has none for "%s"',
  async (line) => {
    const { stack, listed } = await twinOf(`scope: a\n${line}`);
    expect(stack).not.toHaveProperty('watchdog');
    expect(listed?.includes('watchdog device assumed')).toBe(!line.includes('off'));
  },
);

it('keeps the mode of each node', async () => {
  const { stack } = await twinOf({
    'a.yml': 'scope: a\nname: a',
    'b.yml': 'scope: a\nname: b\nwatchdog: { mode: required }',
  });
  expect(Object.values(stack.layout?.nodes ?? {}).map(({ watchdog }) => watchdog?.mode)).toEqual([
    'automatic',
    'required',
  ]);
});
