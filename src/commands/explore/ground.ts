import { configurationOf } from '../../deployment/input/configuration.js';
import { hasSites } from '../../cluster/components/sites.js';
import { UsageError } from '../../core/errors.js';
import { ENOUGH_RETRY_TIMEOUT_S, type Configuration } from '../../verdict/hazards/promises.js';
import type { StackContext } from '../../scenario/file/check.js';
import { scenarioFrom, type Chosen } from '../../scenario/file/load.js';
import type { Scenario, ScenarioInput } from '../../scenario/file/schema.js';
import { loadStackFile } from '../../scenario/file/stack-file.js';
import { pinSource } from '../../scenario/file/to-run.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { REPLICATION_MODES } from '../../cluster/topology/replication-modes.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { variantsOf, type FaultVariant } from './variants.js';

/** What a search is of. */
export interface GroundOptions extends Pick<Chosen, 'replication' | 'suite' | 'versions' | 'patroniSource'> {
  /** The path of a stack file. */
  stack?: string | undefined;
  topology?: string | undefined;
  profile?: string | undefined;
  faults?: string | undefined;
}

/** A stack with one choice of the settings that a search varies. */
export interface Setup {
  /** It has no steps yet. */
  scenario: Scenario;
  context: StackContext;
  configuration: Configuration;
}

/** All that scenarios are drawn from. */
export interface Ground {
  setups: readonly Setup[];
  variants: readonly FaultVariant[];
}

/** @throws UsageError for a bad option or stack file */
export async function prepareGround(options: GroundOptions): Promise<Ground> {
  const { stack: file, topology, profile, replication, suite, versions, patroniSource } = options;
  const userStack = file === undefined ? undefined : await loadStackFile(file);
  const isOurs = file === undefined && profile === undefined;
  // With the profile's own, any election in the DCS may demote the leader, and nothing is promised.
  const settings = isOurs ? { retryTimeout: ENOUGH_RETRY_TIMEOUT_S } : undefined;
  const expect = { leader: 'any', writeOutage: 'any' } as const;
  const input: ScenarioInput = { name: 'explore', title: 'explore', stack: { topology, settings }, expect };
  const { scenario } = await checked(input, { userStack, replication, suite, versions, patroniSource });
  scenario.stack.profile = profile ?? scenario.stack.profile;
  await pinSource(scenario);
  const variants = variantsOf(options.faults, scenario.stack);
  // All scenarios get all add-ons, so that they can share a stack.
  const stack = variants.reduce((known, { fault }) => ({ ...fault.addOns, ...known }), scenario.stack);
  const given = await setupOf({ ...scenario, stack });
  if (file !== undefined) return { setups: [given], variants };
  const stacks = (replication ? [replication] : REPLICATION_MODES).flatMap((mode) =>
    [false, false, true].map((failsafeMode) => ({
      ...stack,
      replication: mode,
      settings: { ...stack.settings, ...(failsafeMode && { failsafeMode }) },
    })),
  );
  const tried = await Promise.allSettled(stacks.map((one) => setupOf({ ...scenario, stack: one })));
  const setups = tried.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  return { setups: setups.length > 0 ? setups : [given], variants };
}

/** @throws UsageError if the topology or the versions cannot do what the stack asks for */
async function setupOf(unchecked: Scenario): Promise<Setup> {
  const { stack } = unchecked;
  const { topology } = await resolveStack(stack);
  if (hasSites(topology.services)) {
    const message = `expected one cluster to explore, got ${topology.name}: nothing is promised between two sites`;
    throw new UsageError(message, { code: 'SETTINGS_REFUSED' });
  }
  const { scenario } = await checked(unchecked as unknown as ScenarioInput, { checksVersions: true });
  const context = { topology, profile: await loadProfile(stack.profile) };
  return { scenario, context, configuration: await configurationOf({ stack }) };
}

/** The user has written options, so a place in this scenario would tell them nothing. */
async function checked(...given: Parameters<typeof scenarioFrom>): ReturnType<typeof scenarioFrom> {
  try {
    return await scenarioFrom(...given);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(error.message.replace(/^scenario explore:\d+:\d+: /gm, ''), { code: error.code });
  }
}
