import { formatDuration } from '../../../core/units.js';
import { couldNotKeepUp, describeUnknown, type MachineHealth } from '../../measure/harness/machine.js';
import { defineCheck, inconclusive, pass } from '../check.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { isExplainedByMachine } from '../turning-doubts.js';

const EXPECTED = 'CPU and disk to spare, or no failed check that a busy machine may explain';

/** Whether the machine could keep up, as far as that may explain failures of the checks before this one. */
export const machine = defineCheck({
  name: 'machine',
  label: 'machine',
  failureSummary: null,
  rank: 360,
  tags: ['machine'],
  machineCanExplain: false,
  judge: ({ machine: health }, others) => {
    // Nothing was measured: an older history, or a kernel that reports nothing. Then no failure is excused either.
    if (!health.measured) return null;
    const measured = describePressure(health);
    const doubtful = others.filter(isExplainedByMachine).map(({ name }) => name);
    const evidence = firstIds(health.doubtfulSpells.flatMap(({ events }) => events.map((id) => ({ id }))));
    if (doubtful.length === 0) return pass(EXPECTED, measured, evidence);
    const reason = `${couldNotKeepUp(health)}, which may explain ${formatList(doubtful)}`;
    return inconclusive(EXPECTED, measured, reason, evidence);
  },
});

/** "CPU saturated for 12.0 s of 61.0 s; in the worst second tasks waited for 96 % of it, and 0 % was idle". */
function describePressure(health: MachineHealth): string {
  const { worst, saturatedMs, measuredMs, unknownMs, askedForMs, hasBusyDisk } = health;
  if (unknownMs === measuredMs && saturatedMs === 0) return describeUnknown(health);
  const percent = (share: number) => `${(share * 100).toFixed(0)} %`;
  const { cpuStalledShare, ioStalledShare = 0, idleShare, stealShare = 0 } = worst;
  const parts = [
    ...(cpuStalledShare === undefined ? [] : [`tasks waited for ${percent(cpuStalledShare)} of it`]),
    ...(idleShare === undefined ? [] : [`${percent(idleShare)} was idle`]),
    ...(stealShare < 0.01 ? [] : [`the host took ${percent(stealShare)}`]),
    ...(hasBusyDisk ? [`tasks waited for a disk for ${percent(ioStalledShare)}`] : []),
  ];
  const worstSecond = parts.length === 0 ? '' : `; in the worst second ${parts.join(', ')}`;
  const what = hasBusyDisk ? 'CPU or disk' : 'CPU';
  const saturated = saturatedMs === 0 ? 'never saturated in' : `saturated for ${formatDuration(saturatedMs)} of`;
  const asked = askedForMs > 0 ? `, apart from ${formatDuration(askedForMs)} of the scenario's own work` : '';
  const unknown = unknownMs === 0 ? '' : `; ${describeUnknown(health)}`;
  const knownMs = saturatedMs === 0 ? measuredMs - unknownMs : measuredMs;
  return `${what} ${saturated} ${formatDuration(knownMs)}${asked}${worstSecond}${unknown}`;
}
