import type { Block, Row, Span } from '../../verdict/report/document/model.js';
import type { AuditResult, ObjectiveOutcome } from '../result.js';
import {
  describeDrill,
  describeState,
  DRILL_TONES,
  formatDrillState,
  linkToRuns,
  nameOfObjective,
  OBJECTIVE_STATES,
} from './words.js';

/** Each objective before and after a runbook that was rehearsed, and the drills that ran again for it. */
export function comparisonOf({ objectives, runbook }: AuditResult): Block {
  const compared = objectives.flatMap(({ after, ...now }) => (after ? { name: nameOfObjective(now), now, after } : []));
  const cells = compared.map(({ name, now, after }) => [name, formatState(now), formatState(after)]);
  const rows = compared.map(({ name, now, after }): Row => [
    name,
    { text: ['now ', formatState({ ...now, reason: undefined }), '; after it ', formatState(after)] },
  ]);
  const drills = (runbook?.repeated ?? []).map((drill) => [
    linkToRuns(drill),
    { text: formatDrillState(drill.state), tone: DRILL_TONES[drill.state] ?? 'inconclusive' },
    describeDrill(drill),
  ]);
  return [
    {
      only: ['html', 'markdown'],
      blocks: { columns: [{ title: 'objective', whole: true }, 'now', 'after the runbook'], cells },
    },
    // A terminal cuts a wide table off.
    { only: ['terminal'], blocks: { rows } },
    {
      title: `The drills that ran again (${drills.length})`,
      foldedIn: ['html', 'markdown', 'terminal'],
      blocks: { columns: [{ title: 'drill', whole: true }, { title: '', whole: true }, 'measured'], cells: drills },
    },
  ];
}

function formatState(objective: NonNullable<ObjectiveOutcome['after']>): Span {
  const { label, tone } = OBJECTIVE_STATES[objective.state];
  const note = describeState(objective);
  return { text: [{ text: label, tone }, note && `${objective.except === undefined ? ':' : ''} ${note}`] };
}
