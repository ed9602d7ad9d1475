import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { LOAD } from '../../deployment/input/bounds.js';
import type { Input } from '../../deployment/input/input.js';
import { withoutAddress } from '../../deployment/input/without-address.js';
import { applyRules } from '../../rules/question/apply-rules.js';
import { fitFailure } from '../../rules/question/fit-failure.js';
import type { Job } from '../../run/jobs/job.js';
import { splitDataChoices, type DataChoices } from '../../scenario/file/data-files.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import type { Trial } from '../plan/plan.js';
import { listPlaces } from '../../deployment/input/list-places.js';

/** What the command line adds to the twin. */
export interface Additions extends DataChoices {
  clients?: string | undefined;
  appUrl?: string | undefined;
  clientTimeoutMs?: number | undefined;
  /** The stored twin, which the commands in the reports of its runs name. */
  twinFile?: string | undefined;
}

export type Runnable = Pick<Job, 'scenario' | 'topology' | 'settings'>;

/** Loads a failure's scenario as `run` does, with a lighter load. @throws UsageError if the stack does not take it. */
export async function prepareDrill(
  { drill, input, standard }: Omit<Trial, 'key'>,
  additions: Additions,
): Promise<Runnable> {
  const { rtoMs, rpoMs } = standard.objectives;
  const { clients, appUrl, twinFile, clientTimeoutMs } = additions;
  const scenario = await loadToRun(drill.source, {
    ...{ ...splitDataChoices(additions)[0], clients, appUrl },
    userStack: input.stack.project ? input.stack : makeTwin(input, twinFile),
    ...((rtoMs ?? rpoMs ?? clientTimeoutMs) !== undefined && { userOptions: { rtoMs, rpoMs, clientTimeoutMs } }),
    fitFailure: async (loaded, stack) => {
      await fitFailure(loaded, stack, standard);
      drill.adjust?.(loaded);
    },
    consultRules: (loaded) => applyRules(loaded, input),
  });
  scenario.load = { ...scenario.load, ...LOAD };
  return { scenario, ...(await resolveStack(scenario.stack)) };
}

function makeTwin({ stack, whyNoAddress, imported }: Input, file: string | undefined): Input['stack'] {
  const twin = whyNoAddress === undefined ? stack : withoutAddress(stack, whyNoAddress);
  return { ...twin, file, ...(imported && { places: listPlaces(imported, stack) }), isolated: true };
}
