import { messageOf, NotPossibleError } from '../../core/errors.js';
import { askedBy, guarded } from '../../scenario/faults/on-host/inject.js';
import { drillOf, type HostScene } from '../../scenario/faults/on-host/action.js';
import { describeVirtualIps } from '../../scenario/faults/on-host/side-effects.js';
import { titlesOf } from '../../scenario/faults/undo/host-script.js';
import { LEASE_S, leaseScript, releaseScript, RENEW_EVERY_MS } from '../../scenario/faults/guard.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { topologyOfProject } from '../../cluster/topology/project.js';
import type { FoundProject } from '../compose/project.js';
import { CREATE_TABLES } from '../../scenario/workload/tables.js';
import { lackingConsent, planOnHosts, type PlannedFault } from './plan.js';

/** Commands that a drill would run, and where. */
export interface PlannedCommands {
  hosts: string[];
  purpose: string;
  commands: string;
}

/** What `--dry-run` prints. */
export interface DryRun {
  cluster: string;
  /** The value of `--allow-faults` that the scenarios need. */
  consent: string[];
  always: PlannedCommands[];
  scenarios: { name: string; skipped: string | null; steps: PlannedCommands[] }[];
}

/** Stands for the id of the run. */
const RUN = 'RUN';
const LEASE = leaseScript(RUN);

export const TABLES: PlannedCommands = {
  hosts: ['the primary'],
  purpose: 'SQL for the tables of the load, which are dropped at the end',
  commands: CREATE_TABLES,
};

/** The commands of these scenarios on the hosts of a cluster. `reading`: those that found it, and that follow it. */
export function dryRunOf(scenarios: readonly Scenario[], project: FoundProject, reading: PlannedCommands[]): DryRun {
  const cluster = { ...project, topology: topologyOfProject(project.description) };
  const hosts = project.drill?.hosts.map(({ name }) => name) ?? [];
  const planned = scenarios.map((scenario) => {
    try {
      return { name: scenario.name, skipped: null, plan: planOnHosts(scenario, cluster) };
    } catch (error) {
      if (!(error instanceof NotPossibleError)) throw error;
      return { name: scenario.name, skipped: messageOf(error), plan: [] };
    }
  });
  const renewal = `take the host, and renew its lease of ${LEASE_S} s every ${RENEW_EVERY_MS / 1000} s and before a fault`;
  return {
    cluster: project.scope,
    consent: [
      project.scope,
      ...lackingConsent(
        planned.flatMap(({ plan }) => plan),
        [project.scope],
      ),
    ],
    always: [
      ...reading,
      { hosts, purpose: renewal, commands: LEASE },
      TABLES,
      { hosts, purpose: 'free the host at the end', commands: releaseScript(RUN) },
    ],
    scenarios: planned.map(({ plan, ...scenario }) => ({
      ...scenario,
      steps: merged(plan.flatMap((fault) => commandsOf(fault, cluster))),
    })),
  };
}

function commandsOf(
  { number, step, tag, action, node }: PlannedFault,
  cluster: HostScene['cluster'],
): PlannedCommands[] {
  const host = drillOf(node, cluster)?.host.name ?? '';
  const name = `step ${number}, ${'operation' in step ? step.operation : step.fault} of ${step.target}`;
  const at = (purpose: string, commands: string, where = host): PlannedCommands => ({
    hosts: [where],
    purpose: `${name}: ${purpose}`,
    commands,
  });
  const notes = action?.notes ?? describeVirtualIps(cluster.drill);
  const beyond = notes.length > 0 ? [at('what else it can do', notes.map((note) => `# ${note}`).join('\n'))] : [];
  if (!action) return [...beyond, at('no command', '# one POST to the REST API of its Patroni')];
  const { boots, left } = action;
  const { inject, undo } = guarded(action, RUN, tag);
  const asked = titlesOf(askedBy(action, node));
  const proof = at(`look for what is left${asked && `, then wait for an answer of ${asked}`}`, left);
  if (typeof boots === 'object') {
    // The commands themselves may hold a password.
    const power = (way: 'off' | 'on'): PlannedCommands =>
      at(`switch ${host} ${way}`, `# your command of --power-${way}, with ${host} for {host}`, 'this machine');
    return [...beyond, power('off'), power('on'), proof];
  }
  const fault = inject.slice(LEASE.length + 1);
  const own = boots ? [at('inject', fault)] : [at('arm the undo, then inject', fault), at('heal', undo)];
  return [...beyond, ...own, proof];
}

/** Hosts with the same commands are listed together. */
export function merged(all: readonly PlannedCommands[]): PlannedCommands[] {
  const byText = new Map<string, PlannedCommands>();
  for (const one of all) {
    const key = `${one.purpose}\n${one.commands}`;
    byText.set(key, { ...one, hosts: [...new Set([...(byText.get(key)?.hosts ?? []), ...one.hosts])].sort() });
  }
  return [...byText.values()];
}

export function formatDryRun({ cluster, consent, always, scenarios }: DryRun, user = 'root'): string {
  const block = ({ hosts, purpose, commands }: PlannedCommands): string =>
    `# on ${hosts.join(', ')}: ${purpose}\n${commands.trim().replaceAll(/^/gm, '    ')}\n`;
  const own = scenarios.flatMap(({ name, skipped, steps }) => [
    skipped === null
      ? `## ${name}: a step goes only to the nodes that have its role at that time\n`
      : `## ${name} is skipped, ${skipped}\n`,
    ...steps.map(block),
  ]);
  const end = `Nothing was changed. To break ${cluster}, replace --dry-run by --allow-faults ${consent.join(',')}\n`;
  return [
    `## Every drill of ${cluster}: commands run as ${user}, and ${RUN} is the id of the run\n`,
    ...always.map(block),
    ...own,
    end,
  ].join('\n');
}
