import type { Host } from '../../inspect/connect.js';
import type { HostProgram } from '../../inspect/survey.js';
import { parseTimespan } from '../../inspect/units.js';
import { unitSchema } from '../../../cluster/topology/layout.js';
import type { HostLine, Notes, UnitFacts } from '../../../cluster/deployment/host-facts.js';
import { ask, readLines, Unread } from './host-files.js';

const PROPERTIES =
  'Restart,RestartUSec,KillMode,TimeoutStopUSec,UnitFileState,WantedBy,RequiredBy,FragmentPath,DropInPaths,NeedDaemonReload,ExecStopPost';

/** The lines that set each. */
const KEYS = {
  restart: /^\s*Restart\s*=/,
  restartDelayMs: /^\s*RestartSec\s*=/,
  killMode: /^\s*KillMode\s*=/,
  stopTimeoutMs: /^\s*Timeout(Stop)?Sec\s*=/,
  startsAtBoot: /^\[Install\]/,
};

/** The unit of a process as systemd has loaded it. @throws Unread */
export async function readUnit(host: Host, { unit: name, enclosure }: HostProgram, notes: Notes): Promise<UnitFacts> {
  if (enclosure) throw new Unread(`${host.name}: what restarts it in ${enclosure.controls.title} is not read`);
  if (name === undefined) throw new Unread(`${host.name}: Patroni is not the main process of a systemd service`);
  const output = await ask(host, ['systemctl', 'show', '-p', PROPERTIES, '--', name]);
  const shown = (key: string): string => new RegExp(`^${key}=(.*)`, 'm').exec(output)?.[1] ?? '';
  const isOff = /^(disabled|indirect|linked|enabled-runtime|masked)/.test(shown('UnitFileState'));
  // Another unit may start it.
  const isPulledIn = shown('UnitFileState') !== 'enabled-runtime' && shown('WantedBy') + shown('RequiredBy') !== '';
  const { data: settings } = unitSchema.safeParse({
    restart: shown('Restart'),
    restartDelayMs: parseTimespan(shown('RestartUSec')),
    killMode: shown('KillMode'),
    // Before systemd 229, no limit is shown as 0.
    stopTimeoutMs: parseTimespan(shown('TimeoutStopUSec')) || undefined,
    startsAtBoot: shown('UnitFileState') === 'enabled' || (isOff && !isPulledIn ? false : undefined),
  });
  if (!settings) throw new Unread(`${host.name}: systemd shows no known Restart and KillMode for ${name}`);
  const lines: HostLine[] = [];
  for (const path of `${shown('FragmentPath')} ${shown('DropInPaths')}`.split(' ').filter(Boolean))
    lines.push(...(await readLines(host, { path, isOptional: true })));
  const at = lines[0]?.file.path ?? host.name;
  if (shown('NeedDaemonReload') === 'yes')
    notes.changes.push({ at, was: name, why: 'assumed: as systemd has loaded it; its files have changed since' });
  if (shown('ExecStopPost') !== '')
    notes.changes.push({
      at,
      was: 'ExecStopPost',
      why: 'assumed: it leaves PostgreSQL alone; the twin does not run it',
    });
  const places = Object.entries(KEYS).flatMap(([key, pattern]) => {
    const line = lines.findLast(({ text }) => pattern.test(text)) ?? lines.find(({ text }) => text === '[Service]');
    return line ? [[`unit.${key}`, { path: line.file.path, line: line.number }] as const] : [];
  });
  const changeable = ['Restart', 'RestartUSec', 'KillMode', 'TimeoutStopUSec', 'UnitFileState'];
  const values = Object.fromEntries(changeable.map((key) => [key, shown(key)]));
  return { name, settings, shown: values, places: Object.fromEntries(places) };
}
