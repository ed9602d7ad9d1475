import { CONSUL_AGENT_PROCESS } from './consul/model.js';
import { DCS_MODELS, DCS_NAMES, isDcs, type DcsServerName } from './dcs-models.js';
import { KEEPALIVED_PROCESS } from './keepalived/model.js';
import { PATRONI_PROCESS, POSTGRESQL_PROCESSES, POSTMASTER_PROCESS } from './patroni/processes.js';
import type { ProcessModel } from './process-model.js';
import { PROXY_MODELS } from './router-models.js';

// HAProxy keeps its place among the names of schema.json. Other proxies come last.
const { haproxy, ...otherProxies } = PROXY_MODELS;

/** Every process that the fault `process` can signal, by its name in scenarios and in their order. */
export const PROCESS_MODELS = {
  patroni: PATRONI_PROCESS,
  postmaster: POSTMASTER_PROCESS,
  ...serversOfDcs(),
  haproxy,
  'consul-agent': CONSUL_AGENT_PROCESS,
  keepalived: KEEPALIVED_PROCESS,
  ...POSTGRESQL_PROCESSES,
  ...otherProxies,
};

export type ProcessName = keyof typeof PROCESS_MODELS;
export const PROCESS_NAMES = Object.keys(PROCESS_MODELS) as ProcessName[];

function serversOfDcs(): Record<DcsServerName, ProcessModel> {
  const servers = DCS_NAMES.map((name): [DcsServerName, ProcessModel] => {
    const { title, pgrep, command } = DCS_MODELS[name];
    return [name, { title, pgrep, command, roles: [name], isServer: true }];
  });
  return Object.fromEntries(servers) as Record<DcsServerName, ProcessModel>;
}

/** The name in reports of a program whose version a history has; of an unknown one, as the history has it. */
export function programTitle(program: string): string {
  // Its process is the postmaster.
  if (program === 'postgresql') return 'PostgreSQL';
  if (isDcs(program)) return DCS_MODELS[program].title;
  return (PROCESS_MODELS as Readonly<Record<string, ProcessModel>>)[program]?.title ?? program;
}
