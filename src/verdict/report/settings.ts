import { describeFault } from '../measure/describe-fault.js';
import type { RunResult } from '../explain/run-result.js';
import { countChanges, formatRoutineChanges, tabulateChanges } from './changes.js';
import { findClock, formatMoment, type PageClock } from './clock.js';
import { coded, soft, type Block, type Section } from './document/model.js';
import { plural } from '../../core/units.js';
import { count, describeMachine, duration } from './format.js';
import type { FaultSummary } from '../measure/results.js';

/** The settings and faults in force during the run, and the health of the harness itself. */
export function settingsSection(result: RunResult): Section {
  const entries = Object.entries(result.settings);
  const faults = result.faults.map((fault) => describeFaultTimes(fault, findClock(result)));
  const blocks: Block = [
    { only: ['html', 'markdown'], blocks: entries.length === 0 ? 'The settings were not read.' : { rows: entries } },
    listDifferences(result),
    { title: 'Faults', blocks: faults.length === 0 ? 'None was injected.' : faults },
    { title: 'Harness', blocks: describeHarness(result) },
  ];
  return { id: 'settings', title: 'Settings, faults and harness', foldedIn: ['markdown'], blocks };
}

function describeFaultTimes(fault: FaultSummary, clock: PageClock): Block {
  const { target, node, effectiveAtMs, healedAtMs, isStillDown, proof } = fault;
  const begin = effectiveAtMs === null ? 'never took effect' : `in force at ${formatMoment(effectiveAtMs, clock)}`;
  const over = isStillDown ? 'over, but not healed' : 'healed';
  const end = healedAtMs === null ? 'not healed' : `${over} at ${formatMoment(healedAtMs, clock)}`;
  return { text: [`${describeFault(fault)} ${target} (${node}): ${begin}, ${end}`, soft(proof && ` (${proof})`)] };
}

function describeHarness(result: RunResult): Block {
  const { maxLoopDelayMs, gaps, skippedAttempts, connections, phasesMs } = result.harness;
  const machine = describeMachine(result);
  const phases = Object.entries(phasesMs).map(([phase, ms]) => `${phase} ${duration(ms)}`);
  return [
    `At most ${duration(maxLoopDelayMs)} late; ${plural(gaps, 'gap')} in what was observed; ` +
      `${count(skippedAttempts)} attempts not made.`,
    connections &&
      `At most ${connections.held} connections of its own, ${connections.newPerSecond} new ones a second at one node` +
        (connections.serverSessions === null ? '.' : `, ${connections.serverSessions} sessions at one server.`),
    machine && `Machine: ${machine}.`,
    soft(phases.join(' · ')),
  ];
}

/** The notes of an import name the options of `import` and `audit`. */
const ANSWERING =
  'You can also settle these without `import`. Put the missing files into the folder that you give to `--config`, or write the option as a line of audit-answers.yaml there, such as `--nodes: 3`, `--running patroni: 4.0.4` or `--show-config: dynamic.yml`.';

/** What differs from the user's own configuration. */
function listDifferences({ changes = [], projectOptions, userOptions }: RunResult): Section {
  const cells = tabulateChanges(changes);
  return {
    title: countChanges(changes, projectOptions !== undefined) || 'Differences from your configuration',
    foldedIn: ['html', 'markdown', 'terminal'],
    blocks: [
      { columns: ['line', 'yours', 'here'], cells },
      coded(formatRoutineChanges(changes)),
      userOptions?.config && coded(ANSWERING),
    ],
  };
}
