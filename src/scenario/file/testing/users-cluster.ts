import type { SettingOverrides } from '../../../cluster/components/settings.js';
import { findScenario } from '../find.js';
import { loadScenarioFile } from '../load.js';
import { scenarioSchema, type Scenario } from '../schema.js';

export interface Shape {
  /** What differs from Patroni's defaults. */
  settings?: SettingOverrides;
  dcsMembers?: number;
  /** Each host has a member of the DCS and a proxy beside Patroni. */
  sharesHosts?: boolean;
  isCompose?: boolean;
}

/** The stack of a user's cluster of three. */
export function usersStack({ settings = {}, dcsMembers = 3, sharesHosts, isCompose }: Shape = {}): Scenario['stack'] {
  const nodes = (role: string, count: number) =>
    [1, 2, 3]
      .slice(0, count)
      .map((n) => ({ name: `${role}${n}`, role, ports: {}, ...(sharesHosts && { host: `db${n}` }) }));
  const end = { port: 'readWrite' };
  const project = {
    ...{ name: 'orders', file: '', options: '', user: 'postgres', database: 'postgres' },
    ...(isCompose ? {} : { hosts: ['db1', 'db2', 'db3'] }),
    services: [...nodes('patroni', 3), ...nodes('etcd', dcsMembers), ...nodes('haproxy', 3)],
    routes: { haproxy: { router: 'address', service: 'haproxy1', write: end, read: end } },
  };
  return scenarioSchema.shape.stack.parse({ profile: 'production', settings, project });
}

/** A scenario, by its name or file, as it runs on such a cluster. */
export async function onUsersCluster(name: string, shape: Shape = {}): Promise<Scenario> {
  return (await loadScenarioFile(await findScenario(name), { userStack: usersStack(shape) })).scenario;
}
