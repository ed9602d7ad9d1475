import type { Operation, Side } from '../../../scenario/steps/operations.js';
import { findComposeSteps } from './compose-steps.js';
import { initialSteps, patchSteps } from './file-steps.js';
import { functionsStep } from './functions.js';
import { instructionsFor } from './instructions.js';
import { patronictl } from './machines.js';
import { inTurn, OPEN_ROLLBACK, type Instruction, type ScriptStep } from './shell.js';
import type { Site } from './site.js';
import { driftSteps } from './drift-step.js';

/** The shell text of a runbook and of its rollback. An audit prints it for the user's site, and a twin runs it on its own. */
export function writeScript(site: Site, rollback: readonly Operation[]): Record<'steps' | 'back', ScriptStep[]> {
  if (site.operations.length === 0) return { steps: [], back: [] };
  const steps = inTurn(forwardSteps(site), 'after');
  const back = rollback.length === 0 ? [] : [OPEN_ROLLBACK, ...inTurn(backSteps(site, rollback), 'before')];
  return { steps: [functionsStep(site, [...steps, ...back]), ...steps], back };
}

function stepsOf(operation: Operation, site: Site, as: Side): Instruction[] {
  const steps =
    (site.compose && findComposeSteps(operation, site, site.compose)) ?? instructionsFor(operation, site, as);
  return steps.map((step, index) => (index === steps.length - 1 ? { ...step, operation } : step));
}

/** The first step also makes the checks of all others, so that a cluster that has drifted is not changed halfway. */
function forwardSteps(site: Site): Instruction[] {
  const steps = site.operations.map((operation) => stepsOf(operation, site, 'after'));
  // The device comes before the patch, which may be applied to the very file that Patroni reads.
  const patchAt = site.operations.findIndex((one) => !['verify-members', 'confirm', 'add-watchdog'].includes(one.do));
  const patching = patchSteps(site, 'after');
  const [first, ...others] = [...steps.toSpliced(patchAt, 0, patching).flat(), ...initialSteps(site, 'after')];
  // A scenario may leave the checks out.
  if (first?.operation?.do !== 'verify-members') return first ? [first, ...others] : [];
  const checks = new Set(others.flatMap(({ early = [] }) => early));
  // patronictl is slow to start, so these checks go by the members and the configuration that the step has just read.
  const keep = `${patronictl(site, ['show-config'])} > "$saved/show-config"`;
  // All of them run, so that `allow 3` passes over nothing that the operator has not seen.
  const lines = (all: Iterable<string>): string[] => [...all].map((check) => `${check} || passed=false`);
  return [
    {
      ...first,
      commands: [
        ['( passed=true', ...lines([...first.commands, keep]), 'read_once=yes', ...lines(checks), '$passed )'].join(
          '\n',
        ),
      ],
    },
    ...driftSteps(site, 'after'),
    ...others,
  ];
}

function backSteps(site: Site, operations: readonly Operation[]): Instruction[] {
  const steps = operations.flatMap((operation) => stepsOf(operation, site, 'before'));
  const devices = site.operations.flatMap((one) =>
    one.do === 'add-watchdog' ? instructionsFor(one, site, 'before') : [],
  );
  const [restore, unpatch] = [[...steps, ...initialSteps(site, 'before')], patchSteps(site, 'before')];
  const nonePending: Instruction = {
    text: 'Check that no restart has become pending since: the restarts below would put it in force.',
    commands: ['none_pending'],
    changes: 'restarted',
  };
  return [
    ...(operations.some((one) => one.do === 'restart-leader') ? [nonePending] : []),
    ...driftSteps(site, 'before'),
    // A container that mounts an audited file has to find the old text at its reload.
    ...(site.compose ? [...unpatch, ...restore] : [...restore, ...unpatch]),
    ...devices,
    {
      text: 'Forget the changes, so that the steps can be followed again after `allow 2`.',
      commands: ['rm -f "$saved"/*.begun "$saved"/*.accepted "$saved"/device.*'],
    },
  ];
}
