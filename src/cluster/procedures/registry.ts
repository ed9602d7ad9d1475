import { DATA_PROCEDURES } from './data.js';
import type { Procedure } from './procedure.js';
import { PROCESS_PROCEDURES } from './processes.js';
import { SETTING_PROCEDURES } from './settings.js';
import { SURROUNDING_PROCEDURES } from './surroundings.js';

const BY_NAME = { ...PROCESS_PROCEDURES, ...DATA_PROCEDURES, ...SETTING_PROCEDURES, ...SURROUNDING_PROCEDURES };

/** The procedures under their headings in the manual. */
export const PROCEDURES_BY_SUBJECT: Readonly<Record<string, Readonly<Record<string, Procedure>>>> = {
  'Change the leader, or stop and start a program': PROCESS_PROCEDURES,
  'Rescue, replace or erase data': DATA_PROCEDURES,
  'Change a setting of Patroni or PostgreSQL': SETTING_PROCEDURES,
  'Change Consul, a proxy or a virtual IP': SURROUNDING_PROCEDURES,
};

/** Every procedure by its name, which is also its anchor in docs/reference/procedures.md. */
export const PROCEDURES: ReadonlyMap<string, Procedure> = new Map(Object.entries(BY_NAME));

/** For a rule whose fix is a procedure. The fix takes its needs and costs, and adds only what depends on the cluster. */
export function getProcedure<Name extends keyof typeof BY_NAME>(name: Name): (typeof BY_NAME)[Name] {
  return BY_NAME[name];
}
