import { firstLine } from '../../../core/errors.js';
import { defineCheck, fail } from '../check.js';
import { plural } from '../../../core/units.js';

/** Whether the user's own test held. Only its failure is in the history, and no doubt about the run reaches it. */
export const assertions = defineCheck({
  name: 'assertions',
  label: 'assertions',
  failureSummary: 'the test failed',
  rank: 10,
  tags: ['before-load', 'of-end', 'told-apart'],
  machineCanExplain: false,
  judge: ({ facts: { testFailed } }) => {
    const [first] = testFailed?.errors ?? [];
    if (!testFailed || !first) return null;
    const reason = `The test failed${first.at === undefined ? '' : ` at ${first.at}`}: ${firstLine(first.message)}`;
    return fail('the test passes', plural(testFailed.errors.length, 'error'), reason, [testFailed.id]);
  },
});
