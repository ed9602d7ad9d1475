import type { Findings } from '../../../cluster/source/section.js';
import { settingOf } from '../../../cluster/topology/programs/etcd/file.js';
import { timersOf } from '../../../cluster/topology/programs/etcd/member.js';
import { PREMISE } from '../../../cluster/components/patroni/source/reasons.js';
import type { SettingOverrides } from '../../../cluster/components/settings.js';
import { TIMERS, type EtcdSource, type Written } from './source.js';

/** The timers that the bounds and a game day go by. No file of Patroni has them. */
export function readTimers(sources: readonly EtcdSource[], findings: Findings): SettingOverrides {
  if (sources.length === 0)
    findings.assume("etcd's heartbeat and election", "etcd's defaults, 100 ms and 1 s; --etcd FILE has yours", PREMISE);
  const refuse = (setting: Written | undefined, expected: string): void => {
    findings.problems.add(`${setting?.path}:${setting?.line}:1: expected ${expected}: etcd does not start with that`);
  };
  for (const source of sources) {
    const [heartbeat, election] = TIMERS.map((flag) => settingOf(source, flag));
    const [heartbeatName, electionName] = [heartbeat?.name ?? TIMERS[0], election?.name ?? TIMERS[1]];
    const [heartbeatMs, electionMs] = [Number(heartbeat?.value ?? 100), Number(election?.value ?? 1000)];
    if (heartbeatMs < 1) refuse(heartbeat, `${heartbeatName} above 0, got ${heartbeatMs}`);
    else if (electionMs > 50_000) refuse(election, `${electionName} of at most 50000, got ${electionMs}`);
    else if (electionMs < 5 * heartbeatMs)
      refuse(
        heartbeat ?? election,
        `${heartbeatName} of at most a fifth of ${electionName} (${electionMs} ms), got ${heartbeatMs} ms`,
      );
  }
  return timersOf(sources.length > 0 ? sources : [[]]);
}
