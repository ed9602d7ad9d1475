import { messageOf } from '../../../core/errors.js';
import { measureTimings } from '../../measure/timings.js';
import { defineCheck, inconclusive } from '../check.js';

/** Shown only where the timings could not be computed: their absence must not pass for a run without an outage. */
export const timings = defineCheck({
  name: 'timings',
  label: 'timings',
  failureSummary: null,
  rank: 420,
  tags: ['measurement'],
  machineCanExplain: false,
  judge: (analysis) => {
    try {
      measureTimings(analysis);
      return null;
    } catch (error) {
      return inconclusive('measured', 'unknown', `the timings could not be computed: ${messageOf(error)}`);
    }
  },
});
