import { withDebianPackages } from '../../../core/packages.js';
import type { StackPlan } from '../add-ons/add-on.js';
import { joined, type ComposeService } from '../compose-services.js';
import { escaped } from '../custom-haproxy.js';
import type { TwinHosts } from '../twin/hosts.js';
import { PREFIX_LENGTH } from '../twin/variables.js';
import type { ProgramContainer } from './containers.js';
import { isMover, type Program } from './program.js';
import type { RunnerContext } from './runner.js';
import { RUNNERS } from './runners.js';
import { ADDRESS_STAND_IN } from './stand-ins.js';
import { supervised, supervisorsOf } from './supervised.js';
import { nameNode } from '../../../core/node-names.js';

const WITH_PORT = new RegExp(`${ADDRESS_STAND_IN.source}(:(\\d+))?`, 'g');

/** The plan in which each container runs the user's programs, on their files with the twin's addresses. */
export function withServices(plan: StackPlan, programs: readonly Program[], hosts: TwinHosts): StackPlan {
  const nodes = plan.topology.services.filter(({ role }) => role === 'patroni');
  const bare = nodes.flatMap(({ name }): ProgramContainer[] =>
    hosts.containers.some((one) => one.name === name) ? [] : [{ name, role: 'patroni', host: name, programs: [] }],
  );
  const containers = [...hosts.containers, ...bare].filter((one) => one.role !== 'haproxy' || one.programs.length > 1);
  const changed = containers.map((one) => [one.name, serviceOf(plan, one, programs, hosts)] as const);
  const names = containers.flatMap((one) => one.programs.map(({ program }) => program));
  return {
    ...plan,
    topology: { ...plan.topology, proxySupervisor: supervisorsOf([...new Set(names)]) },
    compose: { ...plan.compose, ...Object.fromEntries(changed) },
  };
}

/** How long the programs may need to open the way, once the cluster is whole. */
export function patienceOf(programs: readonly Program[]): number {
  return Math.max(0, ...programs.map((one) => RUNNERS[one.program]?.patienceMs?.(one) ?? 0));
}

/** The longest pause of any of these programs after a failed connection to its server. */
export function findLongestRetryMs(programs: readonly Program[]): number {
  return Math.max(0, ...programs.map((one) => RUNNERS[one.program]?.retryMs?.(one) ?? 0));
}

function serviceOf(
  { compose, topology, names }: StackPlan,
  container: ProgramContainer,
  programs: readonly Program[],
  hosts: TwinHosts,
): ComposeService {
  const running = container.programs.flatMap((program) => {
    const runner = RUNNERS[program.program];
    return runner ? [{ program, runner }] : [];
  });
  const hasTls: RunnerContext['hasTls'] = (part) => topology.tls?.includes(part) ?? false;
  const nameMember = (host: string): string => nameNode(host, names);
  const services = running.map(
    ({ program, runner }) =>
      [
        program.program,
        runner.service(program, { ...contextOf(program, { container, programs, hosts }), hasTls, nameMember }),
      ] as const,
  );
  const movesAddress = container.programs.some(({ program }) => isMover(program));
  const service = joined(compose[container.name] ?? {}, {
    ...supervised(container.role, Object.fromEntries(services), { movesAddress }),
    ...(movesAddress && { sysctls: sysctlsOf(container) }),
  });
  const packages = [...running.flatMap(({ program, runner }) => runner.packages(program))];
  if (movesAddress) packages.push('iproute2');
  if (packages.length === 0) return service;
  // Compose would build the stage without the packages.
  delete service['build'];
  return { ...service, image: withDebianPackages(String(service['image']), packages) };
}

/**
 * As on a host, what clients still send to an address that has left is dropped. A proxy may bind an address that it
 * does not hold: no file tells whether the user's hosts allow that.
 */
function sysctlsOf({ programs }: ProgramContainer): Record<string, string> {
  const hasProxy = programs.some(({ program }) => !isMover(program));
  return { 'net.ipv4.ip_forward': '0', ...(hasProxy && { 'net.ipv4.ip_nonlocal_bind': '1' }) };
}

function contextOf(
  { program }: Program,
  { container, programs, hosts }: { container: ProgramContainer; programs: readonly Program[]; hosts: TwinHosts },
): Omit<RunnerContext, 'hasTls' | 'nameMember'> {
  const addressOf = (host: string, port?: number): string => hosts.addressFor(host, { port, program });
  return {
    programs,
    prefixLength: PREFIX_LENGTH,
    addressOf,
    resolve: (text) =>
      escaped(text).replaceAll(
        WITH_PORT,
        (_all, host: string, suffix = '', port?: string) =>
          `${addressOf(host, port === undefined ? undefined : Number(port))}${suffix}`,
      ),
    isInContainer: (wanted) => container.role === wanted || container.programs.some((one) => one.program === wanted),
  };
}
