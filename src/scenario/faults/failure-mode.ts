import type { EffectiveConfig } from '../../history/events.js';

export type { FailureMode } from '../../history/failure-mode.js';

/** The settings in force that decide the failure mode. */
export type FailureSettings = Pick<EffectiveConfig['patroni'], 'failsafeMode' | 'primaryStartTimeoutMs'>;

/** For faults whose outage no rule predicts. `writeOutage: predicted` cannot be judged then. */
export const notPredicted = () => null;
