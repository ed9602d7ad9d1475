import { clientsOf } from '../../clients/schema.js';
import { didYouMean, oneOf } from '../../../core/nearest.js';
import type { Scenario } from '../schema.js';
import type { Issue, StackContext } from './issue.js';

/** Clients on routes that the topology does not have, and expectations of clients that the run does not have. */
export function clientIssues(scenario: Scenario, context: StackContext): Issue[] {
  // Those of `--clients` have no place in the file, and `--compose` or `--routes` may still change their topology.
  const routes = scenario.clientsOption === undefined ? clientRouteIssues(scenario, context) : [];
  return [...routes, ...listExpectationIssues(scenario)];
}

export function clientRouteIssues(scenario: Scenario, { topology }: Pick<StackContext, 'topology'>): Issue[] {
  const routes = Object.keys(topology.routes);
  const { clients: ofStackFile } = scenario.stack;
  const key = ofStackFile ? ['stack', 'clients'] : ['clients'];
  return clientsOf(ofStackFile ?? scenario.clients).flatMap(({ name, route, place }): Issue[] => {
    if (route === undefined || routes.includes(route)) return [];
    const expected = `expected a route of topology ${topology.name} (${oneOf(routes)}) for the client ${name}`;
    const more = topology.withRoutes === undefined ? '' : `; topology ${topology.withRoutes} has more`;
    return [
      { path: [...key, place, 'route'], message: `${expected}, got ${route}${didYouMean(route, routes) || more}` },
    ];
  });
}

export function listExpectationIssues(
  scenario: Pick<Scenario, 'clients' | 'testFunctions'> & { expect: Pick<Scenario['expect'], 'clients'> },
): Issue[] {
  const clients = clientsOf(scenario.clients);
  const issues: Issue[] = [];
  const { testFunctions = [] } = scenario;
  const own = [...clients.map(({ name }) => name), ...testFunctions];
  const names = own.length === 0 ? [] : ['all', ...own];
  const known = names.length === 0 ? 'it has none: add `clients: all`' : oneOf(names);
  for (const name of Object.keys(scenario.expect.clients ?? {}).filter((one) => !names.includes(one))) {
    const message = `expected a client of the run (${known}), got ${name}${didYouMean(name, names)}`;
    issues.push({ path: ['expect', 'clients', name], atKey: true, message });
  }
  const unchecked = clients.filter(({ url, stored }) => url !== undefined && stored === undefined);
  for (const name of [...unchecked.map((one) => one.name), ...testFunctions]) {
    for (const key of ['lost', 'doubled'] as const) {
      const message = `expected ${key} only for a service with a \`stored\` query, which ${name} lacks`;
      if ((scenario.expect.clients?.[name]?.[key] ?? 'any') !== 'any')
        issues.push({ path: ['expect', 'clients', name, key], atKey: true, message });
    }
  }
  return issues;
}
