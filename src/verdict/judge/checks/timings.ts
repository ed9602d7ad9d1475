import { messageOf } from '../../../core/errors.js';
import { measureTimings } from '../timings.js';
import { inconclusive, type CheckDefinition } from './check.js';

/** Shown only where the timings could not be computed: their absence must not pass for a run without an outage. */
export const timings: CheckDefinition = {
  name: 'timings',
  machineCanExplain: false,
  judge: (analysis) => {
    try {
      measureTimings(analysis);
      return null;
    } catch (error) {
      return inconclusive('measured', 'unknown', `the timings could not be computed: ${messageOf(error)}`);
    }
  },
};
