import { z } from 'zod';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import { parseDuration } from '../../core/units.js';
import { upgradeName } from './former-names.js';

/** `expect.drill`, as the scenarios of drills had it up to 0.15.0. Today's schema checks the values that are passed on. */
const drillSchema = z
  .strictObject({
    takeover: z.boolean(),
    writesReturn: z.literal([true, 'any']),
    oldLeaderReturns: z.boolean(),
    readersLeave: z.boolean(),
    lagLimitBytes: z.unknown(),
    hungSessions: z.unknown(),
    foretoldOutage: z.string(),
    isRto: z.boolean(),
    rpo: z.string(),
    repeatsIfBusy: z.boolean(),
    excusedBugs: z.unknown(),
  })
  .partial();

/** Makes the stored scenario of a drill an ordinary one, which has its limits in `expect`. */
export function upgradeDrill(stored: unknown): unknown {
  const upgraded = upgradeLimits(stored);
  if (!isMapping(upgraded)) return upgraded;
  const { isDrill: wasDrill, ...scenario } = upgraded;
  if (wasDrill === undefined && upgraded === stored) return stored;
  return { ...scenario, name: upgradeName(String(scenario['name'])), isWorstCase: true, hasResolvedNames: true };
}

/** Turns `expect.drill` into ordinary limits. One that is not valid stays, and is refused. */
function upgradeLimits(stored: unknown): unknown {
  if (!isMapping(stored) || !isMapping(stored['expect'])) return stored;
  const { drill, ...expect } = stored['expect'];
  const { data } = drillSchema.safeParse(drill);
  if (!data) return stored;
  const { takeover, writesReturn, foretoldOutage, oldLeaderReturns, readersLeave, lagLimitBytes } = data;
  const { hungSessions, isRto, rpo, excusedBugs = [] } = data;
  const returns = foretoldOutage === 'until-heal' ? 'up' : 'recovered';
  const limits = {
    ...(takeover && { leader: 'fails-over' }),
    ...(writesReturn && { beforeHeal: writesReturn === 'any' ? 'any' : returns }),
    ...(oldLeaderReturns && (expect['rejoin'] ?? 'any') === 'any' && { rejoin: 'eventually' }),
    ...(readersLeave && { readersLeave: lagLimitBytes === undefined ? {} : { lagLimitBytes } }),
    ...(hungSessions !== undefined && { hungSessions }),
    ...(isRto && { worstCase: true }),
    ...(rpo !== undefined && { lostWrites: parseDuration(rpo) === 0 ? 0 : `<= ${rpo}` }),
    excusedBugs,
  };
  return { ...stored, expect: { ...expect, ...limits } };
}
