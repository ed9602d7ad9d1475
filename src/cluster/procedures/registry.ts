import { DATA_PROCEDURES } from './data.js';
import type { Procedure } from './procedure.js';
import { PROCESS_PROCEDURES } from './processes.js';
import { SETTING_PROCEDURES } from './settings.js';
import { SURROUNDING_PROCEDURES } from './surroundings.js';

/** Every procedure by its name, which is also its anchor in docs/reference/procedures.md. */
export const PROCEDURES: ReadonlyMap<string, Procedure> = new Map(
  Object.entries({ ...PROCESS_PROCEDURES, ...DATA_PROCEDURES, ...SETTING_PROCEDURES, ...SURROUNDING_PROCEDURES }),
);
