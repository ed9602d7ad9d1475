import type { Section } from '../../verdict/report/document/model.js';
import { describePlacement, describeUntried } from '../../verdict/report/placement.js';
import type { AuditResult, DrillOutcome } from '../result.js';
import { byReason } from './drill-table.js';

/** Where the DCS's leader and the virtual IP were in each drill; after the runbook only where that differs. */
export function placementSection({ drills, runbook }: Pick<AuditResult, 'drills' | 'runbook'>): Section {
  const before = drills.flatMap(describeCase);
  const after = (runbook?.repeated ?? [])
    .flatMap(describeCase)
    .filter((one) => !before.some(({ name, reason }) => name === one.name && reason === one.reason))
    .map(({ name, reason }) => ({ name: `${name} after the runbook`, reason }));
  return { id: 'placements', title: 'Placements that were tried', blocks: { list: byReason([...before, ...after]) } };
}

function describeCase({ name, placement }: DrillOutcome): { name: string; reason: string }[] {
  return placement ? [{ name, reason: [describePlacement(placement), ...describeUntried(placement)].join(' ') }] : [];
}
