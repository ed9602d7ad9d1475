import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import type { Input } from '../../deployment/input/input.js';
import { listFailures, type ListedFailure } from '../../scenario/file/failures.js';
import type { Entrance } from '../../verdict/hazards/promises.js';
import { SINGLE_PROXY } from '../kinds/single-proxy.js';
import type { Objectives } from '../rule.js';
import { standardOf } from '../weigh/configuration.js';
import type { Standard } from '../weigh/standard.js';
import { findUnmetNeed } from './needs.js';
import { addAcceptances } from './apply-rules.js';

/** Returns why a failure of the list does not run on a cluster unless the user names it; undefined if it does. */
export function whyLeftOut(
  { acceptance }: ListedFailure,
  standard: Standard,
  accepted: Input['accepted'] = {},
): string | undefined {
  const unmet = findUnmetNeed(acceptance, standard);
  if (unmet !== undefined) return `It needs ${unmet}.`;
  const isAccepted = standard.configuration.singleProxies?.some(({ program }) => acceptance.needs.includes(program));
  if (isAccepted && SINGLE_PROXY in accepted) return `You have accepted ${SINGLE_PROXY}: ${accepted[SINGLE_PROXY]}`;
  return acceptance.onlyByName && `${acceptance.onlyByName} It runs only if you name it.`;
}

/** Returns the reason for each failure that the acceptance test leaves out on the user's cluster, by its name. */
export async function listLeftOut(given: Input): Promise<Map<string, string>> {
  const input = await addAcceptances(given);
  const standard = await readStandard(input, {});
  return new Map(
    listFailures().flatMap((failure) => {
      const ofCopy = input.stack.project && failure.acceptance.onlyOnCopy;
      const reason = whyLeftOut(failure, standard, input.accepted) ?? ofCopy;
      return reason === undefined ? [] : [[failure.name, reason]];
    }),
  );
}

/** As `standardOf`. The proxies of a running cluster are those of its first route. */
export async function readStandard(input: Input, objectives: Objectives): Promise<Standard> {
  const standard = await standardOf(input, objectives);
  const { project } = input.stack;
  return project
    ? { ...standard, configuration: { ...standard.configuration, entrance: findEntrance(project) } }
    : standard;
}

function findEntrance({ routes, services }: ProjectDescription): Entrance | undefined {
  const [route] = Object.values(routes);
  const program = PROXY_NAMES.find((role) => services.some((one) => one.name === route?.service && one.role === role));
  const count = services.filter(({ role }) => role === program).length;
  const isShared = route?.write.address !== undefined;
  return program && { program, count, ...(isShared && { address: 'shared', isBesideNodes: true }) };
}
