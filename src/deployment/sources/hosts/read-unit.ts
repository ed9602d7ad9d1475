import { isHaproxy, usesVrrp } from '../../../cluster/topology/programs/program.js';
import type { Host } from '../../../targets/inspect/connect.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { addRestartLines, TIE_KEYS, UNIT_KEYS } from '../../programs/patroni/unit.js';
import { COMMAND_KEYS, STATUS_KEYS, type UnitLine } from '../../unit-restart.js';
import { parseTimespan } from '../../../core/systemd-timespan.js';
import { unitSchema } from '../../../cluster/topology/layout.js';
import type { HostFacts, HostLine, Notes, UnitFacts } from '../../../cluster/source/host-facts.js';
import { ask, readLines, Unread } from '../../../targets/inspect/host-files.js';
import { isDcs } from '../../../cluster/components/dcs-models.js';

const PROPERTIES =
  'Restart,RestartUSec,KillMode,TimeoutStopUSec,UnitFileState,FragmentPath,DropInPaths,NeedDaemonReload';
const RESTART_KEYS = [...COMMAND_KEYS, ...STATUS_KEYS, ...TIE_KEYS];

/** The properties that list the units which start a unit (systemd.unit(5)). */
const STARTED_BY = ['WantedBy', 'RequiredBy', 'BoundBy', 'UpheldBy', 'TriggeredBy'];
const BOOT_TARGET = /^(sysinit|basic|multi-user|graphical|default)\.target$/;

async function showUnit(host: Host, name: string, properties: string): Promise<(key: string) => string> {
  const output = await ask(host, ['systemctl', 'show', '-p', properties, '--', name]);
  // Each command of a key has a line of its own.
  return (key) => [...output.matchAll(new RegExp(`^${key}=(.*)`, 'gm'))].map(([, value]) => value).join('\n');
}

/** Whether neither a unit nor any unit that starts it is enabled. @throws Unread */
async function staysOffAtBoot(host: Host, unit: string): Promise<boolean> {
  const names = new Set([unit]);
  // The loop also visits what it adds.
  for (const name of names) {
    if (BOOT_TARGET.test(name)) return false;
    const shown = await showUnit(host, name, ['UnitFileState', ...STARTED_BY].join());
    if (/^(enabled|generated|)$/.test(shown('UnitFileState'))) return false;
    if (shown('UnitFileState') === 'enabled-runtime') continue;
    for (const other of STARTED_BY.flatMap((key) => shown(key).match(/\S+/g) ?? [])) names.add(other);
  }
  return true;
}

/** Returns the units of these programs that do not start at boot. @throws Unread */
export async function findDisabledUnits(
  programs: readonly (readonly [Host, HostProgram])[],
): Promise<NonNullable<HostFacts['disabledUnits']>> {
  const all = [];
  for (const [host, { name, unit = '', enclosure }] of programs)
    all.push({ name, host: host.name, unit, isOff: unit !== '' && !enclosure && (await staysOffAtBoot(host, unit)) });
  const disabled = [];
  for (const { name, host, unit } of all.filter(({ isOff }) => isOff)) {
    const peers = all.filter((one) => one.name === name);
    const starting = peers.filter(({ isOff }) => !isOff).length;
    // Any node may become the primary, and then needs its own PgBouncer and vip-manager.
    const enough = isDcs(name) ? (peers.length + 1) / 2 : isHaproxy(name) || usesVrrp(name) ? 1 : peers.length;
    disabled.push({ host, unit, isNeeded: starting < enough });
  }
  return disabled;
}

/** The unit of a process as systemd has loaded it. @throws Unread */
export async function readUnit(host: Host, { unit: name, enclosure }: HostProgram, notes: Notes): Promise<UnitFacts> {
  if (enclosure) throw new Unread(`${host.name}: what restarts it in ${enclosure.controls.title} is not read`);
  if (name === undefined) throw new Unread(`${host.name}: Patroni is not the main process of a systemd service`);
  const shown = await showUnit(host, name, [PROPERTIES, ...RESTART_KEYS].join());
  const { data: settings } = unitSchema.safeParse({
    restart: shown('Restart'),
    restartDelayMs: parseTimespan(shown('RestartUSec')),
    killMode: shown('KillMode'),
    // Before systemd 229, no limit is shown as 0.
    stopTimeoutMs: parseTimespan(shown('TimeoutStopUSec')) || undefined,
    startsAtBoot: shown('UnitFileState') === 'enabled' || ((await staysOffAtBoot(host, name)) ? false : undefined),
  });
  if (!settings) throw new Unread(`${host.name}: systemd shows no known Restart and KillMode for ${name}`);
  const lines: HostLine[] = [];
  for (const path of `${shown('FragmentPath')} ${shown('DropInPaths')}`.split(' ').filter(Boolean))
    lines.push(...(await readLines(host, { path, isOptional: true })));
  const at = lines[0]?.file.path ?? host.name;
  if (shown('NeedDaemonReload') === 'yes')
    notes.changes.push({
      at,
      was: name,
      why: 'assumed: as systemd has loaded it; its files have changed since',
      kind: 'default',
    });
  const places = Object.entries({ ...UNIT_KEYS, startsAtBoot: '\\[Install\\]' }).flatMap(([key, start]) => {
    const pattern = new RegExp(`^\\s*${start}\\s*(=|$)`);
    const line = lines.findLast(({ text }) => pattern.test(text)) ?? lines.find(({ text }) => text === '[Service]');
    return line ? [[`unit.${key}`, { path: line.file.path, line: line.number }] as const] : [];
  });
  const changeable = ['Restart', 'RestartUSec', 'KillMode', 'TimeoutStopUSec', 'UnitFileState'];
  const values = Object.fromEntries(changeable.map((key) => [key, shown(key)]));
  const facts = { name, settings, shown: values, places: Object.fromEntries(places) };
  return addRestartLines(facts, listShownLines(shown, lines, at), ({ path, line }, change) =>
    notes.changes.push({ at: `${path}:${line}`, ...change }),
  );
}

/** Returns what systemd has loaded for the keys of a restart, each at its line of the unit's files if it has one. */
function listShownLines(shown: (key: string) => string, lines: readonly HostLine[], path: string): UnitLine[] {
  return RESTART_KEYS.flatMap((key) => {
    const values = shown(key).split('\n').filter(Boolean);
    // Earlier lines may have been reset by an empty one.
    const written = lines.filter(({ text }) => new RegExp(`^\\s*${key}\\s*=\\s*\\S`).test(text)).slice(-values.length);
    return values.map((value, index) => {
      const text = /argv\[\]=(.*?) ; ignore_errors=/.exec(value)?.[1] ?? value;
      return { key, text, path: written[index]?.file.path ?? path, line: written[index]?.number ?? 1 };
    });
  });
}
