import { scalarText } from '../../../cluster/components/patroni/values.js';
import type { NodeLayout, WatchdogDevice } from '../../../cluster/topology/layout.js';
import type { Machine } from '../../machines.js';
import type { Findings, Section } from '../../../cluster/source/section.js';
import { omit, BY_DEFAULT } from '../../../cluster/components/patroni/source/reasons.js';

export interface ImportedWatchdog {
  mode: 'required' | 'automatic';
  safetyMargin: number;
}

/** Returns what is known of a node's device. */
export function findDevice({ onHost, launch }: Pick<Machine, 'onHost' | 'launch'>): WatchdogDevice {
  return onHost?.watchdog?.device ?? launch?.watchdogDevice;
}

/** Where `devices` does not tell, the twin has one only if the file requires it. Each node's own mode is in the layout. */
export function takeWatchdog(
  files: readonly Section[],
  findings: Findings,
  devices: ReadonlyMap<Section | undefined, WatchdogDevice> = new Map(),
): ImportedWatchdog | undefined {
  const all = files.map((file) => ({ file, ...readWatchdog(file) }));
  const required = all.filter(({ mode }) => mode === 'required');
  for (const { file, safetyMargin } of required.filter((one) => (devices.get(one.file) ?? 'usable') === 'usable'))
    file.note('watchdog', {
      why: `changed: an emulated device with safety_margin ${safetyMargin}`,
      kind: 'stand-in',
      routine: false,
    });
  const knowsDevices = devices.size > 0 && [...devices.values()].every(Boolean);
  if (!knowsDevices && (all.length === 0 || all.some(({ mode }) => mode === 'automatic')))
    findings.assume(
      'watchdog device',
      'none exists on the hosts; in the mode automatic, Patroni uses one if it does',
      BY_DEFAULT,
    );
  return required[0] && { mode: 'required', safetyMargin: required[0].safetyMargin };
}

const NO_WATCHDOG = { mode: 'off', safetyMargin: 5 } as const;

/** As patroni/watchdog/base.py reads it. */
export function readWatchdog(file: Section): NonNullable<NodeLayout['watchdog']> {
  if (!file.values['watchdog']) return { ...NO_WATCHDOG, mode: 'automatic' };
  const section = file.section('watchdog');
  const mode = modeOf(section);
  if (!mode) return NO_WATCHDOG;
  if (!['default', 'testing'].includes(scalarText(section.take('driver') ?? 'default'))) {
    section.note('driver', omit('ignored', 'Patroni has no such driver, and uses no watchdog'));
    return NO_WATCHDOG;
  }
  for (const key of section.keys.filter((one) => !['mode', 'driver', 'safety_margin'].includes(one)))
    section.note(
      key,
      key === 'device' ? omit('stand-in', 'a path of your host') : omit('ignored', 'Patroni has no such setting'),
    );
  return { mode, safetyMargin: marginOf(section) };
}

function modeOf(section: Section): ImportedWatchdog['mode'] | undefined {
  const mode = 'mode' in section.values ? scalarText(section.take('mode')).toLowerCase() : 'automatic';
  if (/^required?$/.test(mode)) return 'required';
  if (/^auto(matic)?$/.test(mode)) return 'automatic';
  if (!/^(false|off|disabled?)$/.test(mode))
    section.noteValue('mode', 'changed: Patroni takes it as off; it knows required and automatic', { kind: 'ignored' });
  return undefined;
}

function marginOf(section: Section): number {
  const written = section.take('safety_margin') ?? 5;
  const seconds = Number(scalarText(written));
  const taken = seconds === -1 ? -1 : Math.max(0, Number.isFinite(seconds) ? Math.ceil(seconds) : 5);
  if (taken !== written)
    section.noteValue('safety_margin', `changed: the twin needs a whole number, and has ${taken}`, { kind: 'changed' });
  return taken;
}
