import type { Program } from './program.js';
import { isSameHost, wayOf, type WayKeys } from './way.js';
import { programsOnHostOf } from '../layout.js';

/** A container of a twin that has some of the user's programs. A shared host has several, which fail together. */
export interface ProgramContainer {
  /** The name of its service. */
  name: string;
  /** `client` has only keepalived or vip-manager, on a host where nothing listens. */
  role: 'patroni' | 'haproxy' | 'pgbouncer' | 'client';
  /** As the stack's `programs` name it. */
  host: string;
  programs: Program[];
}

/**
 * Where the programs of the way run. PgBouncer joins the Patroni of its host, whose socket it may use, and HAProxy has
 * its own container. An address has to be in the container that answers at it, so its mover joins that one.
 */
export function containersOf(stack: WayKeys): ProgramContainer[] {
  const { movers, proxies, poolers, atAddress } = wayOf(stack);
  const containers: ProgramContainer[] = [];
  const nodeOn = (host: string): string | undefined =>
    [host, ...programsOnHostOf(host, stack.layout)].find((one) => one.startsWith('patroni'));
  const add = (program: Program, role: ProgramContainer['role'], name: string, host = program.host): void => {
    const known = containers.find((one) => one.name === name);
    if (known) known.programs.push(program);
    else containers.push({ name, role, host, programs: [program] });
  };
  const addTo = (program: Program, role: ProgramContainer['role'], name: string): void => {
    const node = nodeOn(program.host);
    if (node === undefined) add(program, role, name);
    else add(program, 'patroni', node, node);
  };
  for (const [index, proxy] of proxies.entries()) add(proxy, 'haproxy', numbered('haproxy', index, proxies));
  for (const [index, pooler] of poolers.entries()) addTo(pooler, 'pgbouncer', numbered('pgbouncer', index, poolers));
  for (const [index, mover] of movers.entries()) {
    const answering = containers.find(
      ({ host, programs }) =>
        isSameHost(host, mover.host, stack.layout) && programs.some(({ program }) => program === atAddress),
    );
    if (answering) answering.programs.push(mover);
    else addTo(mover, 'client', numbered(mover.program, index, movers));
  }
  return containers;
}

/** A single one has the name that scenarios know. */
function numbered(name: string, index: number, all: readonly unknown[]): string {
  return all.length === 1 ? name : `${name}${index + 1}`;
}

/** Whether clients come to an HAProxy through a PgBouncer on its host, whose container does not share its loopback. */
export function hasPoolerBefore(proxy: string, onHost: readonly ProgramContainer[]): boolean {
  const isAlone = onHost.some(({ name, programs }) => name === proxy && programs.length === 1);
  return isAlone && onHost.some(({ programs }) => programs.some(({ program }) => program === 'pgbouncer'));
}
