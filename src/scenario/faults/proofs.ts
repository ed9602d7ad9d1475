/** Words that a target writes into the proofs of a history, and by which the judge knows what happened. */

/** Of a fault on a host, where no power command was given. */
export const STAND_IN = 'stood in for its death';
export const MAY_RESET = 'a watchdog may reset';
/** In the proof of the heal. */
export const WAS_RESET = 'the host was reset, and has booted';
/** Of a killed Patroni that shares the fate of PostgreSQL, as the main process of what encloses both. */
export const ENDED_WITH_IT = 'PostgreSQL has ended with it';
