import { Document, isMap, isSeq } from 'yaml';
import { formatTally, type Tally } from '../../bisect/sequential.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { formatVersions } from '../../../verdict/report/format.js';
import { describeSteps } from '../describe.js';
import { mapped, omitted } from '../smaller.js';
import { faultsIn, idReferredTo, type Written, type WrittenStep } from '../written.js';

/** The shrunk scenario as a file of its own, a step a line. */
export function renderScenario(
  scenario: Written,
  { check, tally, result }: { check: string; tally: Tally; result: Pick<RunResult, 'versions'> },
): string {
  const { expect, steps } = scenario;
  const document = new Document({
    name: `shrunk-${check}`,
    title: describeSteps(steps),
    description: `${formatTally(tally)} the check ${check}, with ${formatVersions(result.versions)}.`,
    ...omitted<object>(scenario, 'name', 'title', 'description', 'steps', 'expect'),
    steps: tidied(steps),
    expect,
  });
  const written = document.get('steps');
  for (const step of isSeq(written) ? written.items : []) if (isMap(step) && !step.has('parallel')) step.flow = true;
  return document.toString({ lineWidth: 0 });
}

/** Without ids that nothing refers to, and with references as people write them. */
function tidied(steps: readonly WrittenStep[]): WrittenStep[] {
  const values = [...steps, ...steps.flatMap(faultsIn)].flatMap((step) => Object.values(step));
  const used = new Set<unknown>([...values.map(idReferredTo), ...steps.map(({ heal }) => heal)]);
  return mapped(steps, (step) => {
    const id = idReferredTo(step['target']);
    const own = id === undefined ? step : { ...step, target: { step: id } };
    return used.has(step['id']) ? own : omitted(own, 'id');
  });
}
