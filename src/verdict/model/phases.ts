/** In order: T0→T3, T3→T4, T4→T6, T6→T7, T7→T8 and heal→T9. */
export const PHASES = ['detection', 'election', 'promotion', 'routing', 'client', 'rejoin'] as const;

export type PhaseName = (typeof PHASES)[number];
