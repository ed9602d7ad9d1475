import { basename } from 'node:path';
import type { UnitFacts } from '../../../cluster/source/host-facts.js';
import type { Findings } from '../../../cluster/source/section.js';
import type { Launch } from '../../../cluster/source/source.js';
import { parseUnit, type Directive } from '../../systemd-unit.js';
import { parseTimespan } from '../../../core/systemd-timespan.js';
import { unitSchema } from '../../../cluster/topology/layout.js';
import { ENGINE_RESTART_MS } from '../../../cluster/topology/twin/unit.js';
import { classifyFile } from '../../../cluster/components/patroni/source/node-section.js';

/** The keys that set each part of a node's `unit`. */
export const UNIT_KEYS = {
  restart: 'Restart',
  restartDelayMs: 'RestartSec',
  killMode: 'KillMode',
  stopTimeoutMs: 'Timeout(Stop)?Sec',
} as const;

export const STOP_POST = {
  was: 'ExecStopPost',
  why: 'assumed: it leaves PostgreSQL alone; the twin does not run it',
  kind: 'left-out',
  affects: 'promotion',
} as const;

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
  const stopPost = find(STOP_POST.was);
  if (stopPost) findings.changes.push({ at: findings.locate(stopPost, stopPost.line).at, ...STOP_POST });
  if (!settings)
    findings.assume(name, 'it starts Patroni again at once; its Restart, RestartSec or KillMode is not known', {
      kind: 'assumed',
      name,
    });
  const places = Object.entries(UNIT_KEYS).map(([part, key]) => {
    const { path, line } = find(key) ?? start;
    return [`unit.${part}`, { path, line }] as const;
  });
  return settings && { name, settings, shown: {}, places: Object.fromEntries(places) };
}
