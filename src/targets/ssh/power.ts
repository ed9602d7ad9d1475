import { isIP } from 'node:net';
import { notOnHosts, stamp, type HostAction } from '../scripts/action.js';
import { cutOff, firewall, type Cut } from '../scripts/firewall.js';
import { killAllScript, restoring, signalAllScript, startedAgain } from '../scripts/programs.js';
import { withdrawVirtualIps } from './virtual-ip.js';
import type { DrillHost, DrillHosts } from './hosts.js';
import { STAND_IN } from '../../scenario/faults/proofs.js';

/** The cut of a host from these other hosts, or from all of the cluster. */
export function cutOf(
  host: DrillHost,
  peers: readonly DrillHost[] | 'all',
  drill: DrillHosts,
): Pick<Cut, 'addresses' | 'sshPorts' | 'isAlone' | 'forwards'> {
  if (peers === 'all' && drill.dcsAddresses.length === 0) {
    throw notOnHosts('the addresses of the DCS are not known, so a host cannot be cut off from it');
  }
  const named = (peers === 'all' ? drill.hosts : peers).flatMap(({ addresses }) => addresses);
  const virtual = drill.hosts.flatMap(({ programs }) => programs.flatMap(({ virtualIps = [] }) => virtualIps));
  const all = peers === 'all' ? [...named, ...drill.dcsAddresses, ...virtual] : named;
  // A virtual IP that the host has now will be another's during the cut.
  const isOwn = (address: string): boolean => host.addresses.includes(address) && !virtual.includes(address);
  return {
    addresses: [...new Set(all)].filter((address) => isIP(address) !== 0 && !isOwn(address)),
    sshPorts: [...new Set(drill.hosts.map(({ sshPort }) => sshPort))],
    isAlone: peers === 'all',
    forwards: host.programs.some(({ controls }) => controls?.isForwarded),
  };
}

/**
 * A boot ends the guard, so only the units themselves can bring the host back into the cluster.
 * @throws NotPossibleError, whose reason begins with `why`.
 */
export function requireStartAtBoot({ name, notEnabled }: DrillHost, why = ''): void {
  if (notEnabled.length === 0) return;
  const units = notEnabled.join(', ');
  throw notOnHosts(`${why}${name} would not come back by itself, since it does not start ${units} at boot`);
}

function afterBoot(host: DrillHost): Omit<HostAction, 'inject'> {
  requireStartAtBoot(host);
  return { ...restoring(host.programs.map((program) => ({ ...program, dependants: [] }))), isWholeHost: true };
}

export function reboot(host: DrillHost): HostAction {
  const inject = `${stamp('before')}; ${stamp('after')}; systemctl --no-block reboot`;
  return { inject, ...afterBoot(host), boots: 'by-itself' };
}

/** By the user's power commands. Without them, the host falls silent and its programs get SIGKILL. */
export function killHost(host: DrillHost, drill: DrillHosts, tag: string): HostAction {
  if (host.power) return { inject: 'true', ...afterBoot(host), boots: host.power };
  const rules = firewall({ ...cutOf(host, 'all', drill), direction: 'both', action: 'drop', closed: host.ports }, tag);
  const programs = restoring(host.programs);
  const vips = withdrawVirtualIps(host);
  // A killed keepalived would leave its addresses on the host.
  const killed = host.programs.filter(({ virtualIps }) => !virtualIps);
  const names = killed.map(({ name }) => name).join(', ');
  const power = killed.some(({ watchdog }) => watchdog) ? '' : 'the host kept its power: ';
  const steps = [
    // Frozen first: between the cut and the kill, the leader would acknowledge writes that a dead one cannot.
    `${stamp('before')}; ${signalAllScript(killed, 'STOP')}; ${stamp('after')}`,
    vips?.begin,
    rules.insert,
    killAllScript(killed),
    vips?.finish,
    `echo "proof ${power}SIGKILL of ${names} and a cut of its network ${STAND_IN}"`,
  ];
  return {
    ...programs,
    inject: steps.filter(Boolean).join('\n'),
    undo: `${signalAllScript(killed, 'CONT')}\n${rules.undo}\n${programs.undo}`,
    left: `${rules.left}\n${programs.left}`,
    lapse: `${rules.lapse}\n${startedAgain(killed)}`,
    isWholeHost: true,
    ...(vips && { withdraws: true }),
  };
}

/** With a light load, only the heartbeats of Patroni and PostgreSQL may be there to be stopped. */
const FIRST_PACKET_S = 60;

/** Cuts a host off. Unless only some ports are cut, it also gives up its virtual IPs. */
export function cutHost(host: DrillHost, cut: Cut, tag: string): HostAction {
  const rules = { ...cutOff(cut, tag, FIRST_PACKET_S), hits: host.programs };
  const vips = cut.ports?.length ? undefined : withdrawVirtualIps(host);
  if (!vips) return rules;
  const { begin, finish, ...restored } = vips;
  return {
    ...restored,
    ...rules,
    inject: `${begin}\n${cutOff(cut, tag, FIRST_PACKET_S, finish).inject}`,
    undo: `${rules.undo}\n${restored.undo}`,
    left: `${rules.left}\n${restored.left}`,
  };
}
