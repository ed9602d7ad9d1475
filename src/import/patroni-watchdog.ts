import { scalarText } from '../components/patroni/values.js';
import { leftOut, OFF, routine } from './patroni-rules.js';
import type { Section } from './section.js';

export interface ImportedWatchdog {
  mode: 'required' | 'automatic';
  safetyMargin: number;
}

/** The twin's watchdog: that of the first node that has one. */
export function takeWatchdog(files: readonly Section[]): ImportedWatchdog | undefined {
  const all = files.map((file) => ({ file, own: readWatchdog(file) }));
  const taken = all.find(({ own }) => own)?.own;
  if (!taken) return undefined;
  const settings = `mode ${taken.mode} and safety_margin ${taken.safetyMargin}`;
  const caveat = taken.mode === 'automatic' ? '; remove it if your hosts have no device' : '';
  for (const { file, own } of all) {
    const isSame = own?.mode === taken.mode && own.safetyMargin === taken.safetyMargin;
    const now = isSame ? `an emulated device with ${settings}${caveat}` : `all nodes of the twin have ${settings}`;
    file.note('watchdog', { why: `changed: ${now}` });
  }
  return taken;
}

/** As patroni/watchdog/base.py reads it. Without the section Patroni tries a device too, but few hosts offer it one. */
function readWatchdog(file: Section): ImportedWatchdog | undefined {
  if (!file.values['watchdog']) return undefined;
  const section = file.section('watchdog');
  const mode = modeOf(section);
  if (!mode) return undefined;
  if (!['default', 'testing'].includes(scalarText(section.take('driver') ?? 'default'))) {
    section.note('driver', leftOut('Patroni has no such driver, and uses no watchdog'));
    return undefined;
  }
  for (const key of section.keys.filter((one) => !['mode', 'driver', 'safety_margin'].includes(one)))
    section.note(key, key === 'device' ? routine('a path of your host') : leftOut('Patroni has no such setting'));
  return { mode, safetyMargin: marginOf(section) };
}

function modeOf(section: Section): ImportedWatchdog['mode'] | undefined {
  const mode = 'mode' in section.values ? scalarText(section.take('mode')).toLowerCase() : 'automatic';
  if (/^required?$/.test(mode)) return 'required';
  if (/^auto(matic)?$/.test(mode)) return 'automatic';
  if (/^(false|off|disabled?)$/.test(mode)) section.note('mode', OFF);
  else section.noteValue('mode', 'left out: Patroni takes it as off; it knows required and automatic');
  return undefined;
}

function marginOf(section: Section): number {
  const written = section.take('safety_margin') ?? 5;
  const seconds = Number(scalarText(written));
  const taken = seconds === -1 ? -1 : Math.max(0, Number.isFinite(seconds) ? Math.ceil(seconds) : 5);
  if (taken !== written) section.noteValue('safety_margin', `changed: the twin needs a whole number, and has ${taken}`);
  return taken;
}
