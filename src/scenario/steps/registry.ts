import { z } from 'zod';
import type { StepKind, StepTraits } from './define-step.js';
import { change } from './kinds/change.js';
import { configure } from './kinds/configure.js';
import { exec } from './kinds/exec.js';
import { fault } from './kinds/fault.js';
import { heal } from './kinds/heal.js';
import { lead } from './kinds/lead.js';
import { parallel } from './kinds/parallel.js';
import { sql } from './kinds/sql.js';
import { surge } from './kinds/surge.js';
import { waitForLog } from './kinds/wait-for-log.js';
import { wait } from './kinds/wait.js';

/** The only list of the kinds of steps. */
export const STEP_KINDS = [fault, heal, wait, parallel, sql, exec, configure, surge, waitForLog, lead, change] as const;

export const stepSchema = z.union(STEP_KINDS.map(({ schema }) => schema));

type Step = z.infer<typeof stepSchema>;

/** The definition of a step, by its key. */
export function kindOf(step: Step): StepKind {
  const kind = STEP_KINDS.find(({ key }) => key in step);
  if (!kind) throw new Error(`no kind of step has the keys ${Object.keys(step).join(', ')}`);
  return kind;
}

/** What a step says of itself. */
export function stepTraits(step: Step): StepTraits {
  return kindOf(step).traits(step);
}
