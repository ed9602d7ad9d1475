import { basename } from 'node:path';
import type { Launch } from '../../cluster/source/source.js';
import { parseUnit } from '../systemd-unit.js';
import { readRestart } from '../unit-restart.js';
import { nearestTo } from '../../core/nearest-path.js';
import { readProgramText } from '../../core/user-text.js';

export type ProxyProgram = 'haproxy' | 'pgbouncer';

/** Returns the proxy that a unit starts. */
export function findUnitProxy(text: string): ProxyProgram | undefined {
  return /^ExecStart=(?:\S+ )?\S*\b(haproxy|pgbouncer)(\s|$)/m.exec(text)?.[1] as ProxyProgram | undefined;
}

/** Gives each launch of loose files what its program's units say that lie nearest to it. All of those must agree. */
export async function applyProxyUnits(launches: readonly Launch[], paths: readonly string[]): Promise<Launch[]> {
  const units = await Promise.all(paths.map(async (path) => ({ path, text: await readProgramText(path, 'a unit') })));
  return Promise.all(
    launches.map(async (launch) => {
      const own = units.filter(({ text }) => findUnitProxy(text) === launch.program);
      const all = await Promise.all(
        nearestTo(launch.files[0]?.path ?? '', own, (unit) => [unit]).map(async (unit) => {
          const dropIns = await launch.fileSystem.find(`${basename(unit.path)}.d/*.conf`, unit);
          return readRestart(parseUnit([unit, ...dropIns]));
        }),
      );
      if (all.length === 0) return launch;
      if (all.every(({ staysDown }) => staysDown)) return { ...launch, ...all[0] };
      const delaysMs = all.map(({ restartDelayMs }) => restartDelayMs);
      return delaysMs.every((ms) => ms !== undefined) ? { ...launch, restartDelayMs: Math.max(...delaysMs) } : launch;
    }),
  );
}
