import { basename } from 'node:path';
import type { UnitFacts } from '../../../cluster/source/host-facts.js';
import type { Findings } from '../../../cluster/source/section.js';
import type { Launch } from '../../../cluster/source/source.js';
import { parseUnit, type Directive } from '../../systemd-unit.js';
import { findOverrulingLine, readRestartCommands, type UnitLine } from '../../unit-restart.js';
import { parseTimespan } from '../../../core/systemd-timespan.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { unitSchema, type Unit } from '../../../cluster/topology/layout.js';
import { ENGINE_RESTART_MS, restartsAfterKill } from '../../../cluster/topology/twin/unit.js';
import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';

/** The keys that set each part of a node's `unit`. */
export const UNIT_KEYS = {
  restart: 'Restart',
  restartDelayMs: 'RestartSec',
  killMode: 'KillMode',
  stopTimeoutMs: 'Timeout(Stop)?Sec',
} as const;

/** The keys by which systemd stops and restarts a unit together with another (systemd.unit), the strongest first. */
export const TIE_KEYS = ['BindsTo', 'Requires', 'PartOf'] as const;
const TIED_PROGRAMS = {
  dcs: /(^|\s)(etcd|consul|zookeeper)\S*\.service\b/,
  proxy: /(^|\s)(haproxy|pgbouncer)\S*\.service\b/,
} as const;

const STOP_POST = {
  why: 'assumed: it leaves PostgreSQL alone; the twin does not run it',
  kind: 'left-out',
  affects: 'promotion',
} as const;
const UNKNOWN_COMMAND = {
  why: "assumed: it ends at once, and does not delay Patroni's restart; the twin does not run it",
  kind: 'left-out',
  affects: 'restart',
} as const;

/** Adds what a unit's other lines mean for a restart. Commands whose effect is not known become differences. */
export function addRestartLines(
  facts: UnitFacts,
  lines: readonly UnitLine[],
  note: (line: UnitLine, change: Omit<Change, 'at'>) => void,
): UnitFacts {
  const overruling = findOverrulingLine(lines, facts.settings.restart);
  const { sleepMs, sleeper, unknown } = readRestartCommands(lines);
  const tie = findTie(lines);
  const settings: Unit = {
    ...facts.settings,
    ...(overruling && { isOverruled: true }),
    ...(sleeper && { sleepMs }),
    ...(tie && { tiedTo: tie.tiedTo }),
  };
  const stopPost = lines.findLast(({ key }) => key === 'ExecStopPost');
  if (stopPost) note(stopPost, { was: stopPost.key, ...STOP_POST });
  if (restartsAfterKill(settings)) for (const line of unknown) note(line, { was: line.key, ...UNKNOWN_COMMAND });
  const places = Object.entries({ isOverruled: overruling, sleepMs: sleeper, tiedTo: tie?.line }).flatMap(
    ([part, one]) => (one ? [[`unit.${part}`, { path: one.path, line: one.line }] as const] : []),
  );
  return { ...facts, settings, places: { ...facts.places, ...Object.fromEntries(places) } };
}

function findTie(lines: readonly UnitLine[]): { line: UnitLine; tiedTo: Unit['tiedTo'] } | undefined {
  for (const program of ['dcs', 'proxy'] as const)
    for (const by of TIE_KEYS) {
      const line = lines.find(({ key, text }) => key === by && TIED_PROGRAMS[program].test(text));
      if (line) return { line, tiedTo: { program, by } };
    }
  return undefined;
}

/** A container ends with its only program, and the kernel then kills PostgreSQL, as `KillMode=mixed` does. */
export function readRestartPolicy({ restartPolicy, compose }: Launch): UnitFacts | undefined {
  if (!restartPolicy) return undefined;
  const { restarts, path, line } = restartPolicy;
  return {
    name: compose?.name ?? 'its container',
    settings: {
      restart: restarts ? 'always' : 'no',
      restartDelayMs: ENGINE_RESTART_MS,
      killMode: 'mixed',
      isContainer: true,
    },
    shown: {},
    places: { 'unit.restart': { path, line } },
  };
}

/** Reads the unit among a launch's files, with systemd's defaults. A drop-in alone does not tell enough. */
export function readUnitFile({ files }: Launch, findings: Findings): UnitFacts | undefined {
  const directives = parseUnit(files.filter((file) => classifyFile(file) === 'unit'));
  const find = (pattern: string): Directive | undefined =>
    directives.findLast(({ section, key }) => section === 'Service' && new RegExp(`^${pattern}$`).test(key));
  const start = find('ExecStart');
  // In a container, PostgreSQL ends with Patroni whatever the unit says.
  if (!start || /\b(docker|podman)\b/.test(start.text)) return undefined;
  const { data: settings } = unitSchema.safeParse({
    restart: find(UNIT_KEYS.restart)?.text ?? 'no',
    restartDelayMs: parseTimespan(find(UNIT_KEYS.restartDelayMs)?.text ?? '100ms') ?? Number.NaN,
    killMode: find(UNIT_KEYS.killMode)?.text ?? 'control-group',
    stopTimeoutMs: parseTimespan(find(UNIT_KEYS.stopTimeoutMs)?.text ?? '90s') || undefined,
  });
  const name = basename(directives[0]?.file.deployedAt ?? directives[0]?.path ?? '');
  if (!settings)
    findings.assume(name, 'it starts Patroni again at once; its Restart, RestartSec or KillMode is not known', {
      kind: 'assumed',
      name,
    });
  const places = Object.entries(UNIT_KEYS).map(([part, key]) => {
    const { path, line } = find(key) ?? start;
    return [`unit.${part}`, { path, line }] as const;
  });
  const note = (line: UnitLine, change: Omit<Change, 'at'>): void =>
    void findings.changes.push({ at: findings.locate(line, line.line).at, ...change });
  const facts = settings && { name, settings, shown: {}, places: Object.fromEntries(places) };
  return facts && addRestartLines(facts, directives, note);
}
