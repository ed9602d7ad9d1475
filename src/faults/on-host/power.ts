import type { DrillHost, DrillHosts } from '../../components/host.js';
import { notOnHosts, stamp, type HostAction } from './action.js';
import { cutOf, firewall } from './firewall.js';
import { killAllScript, restoring, signalAllScript } from './programs.js';

/** How a proof, and with it the report, begins where no power command was given. */
export const STAND_IN = 'the host kept its power';

/** A boot ends the guard, so only the units themselves can bring the host back into the cluster. */
function afterBoot({ name, programs, notEnabled }: DrillHost): Pick<HostAction, 'undo' | 'left' | 'isWholeHost'> {
  if (notEnabled.length > 0) {
    throw notOnHosts(`${name} would not come back by itself, since it does not start ${notEnabled.join(', ')} at boot`);
  }
  return { ...restoring(programs), isWholeHost: true };
}

export function reboot(host: DrillHost): HostAction {
  const inject = `${stamp('before')}; ${stamp('after')}; systemctl --no-block reboot`;
  return { inject, ...afterBoot(host), boots: 'by-itself' };
}

/** By the user's power commands. Without them, the host falls silent and its programs get SIGKILL. */
export function killHost({ host, drill }: { host: DrillHost; drill: DrillHosts }, tag: string): HostAction {
  if (host.power) return { inject: 'true', ...afterBoot(host), boots: host.power };
  const rules = firewall({ ...cutOf(host, 'all', drill), direction: 'both', action: 'drop', closed: host.ports }, tag);
  const programs = restoring(host.programs);
  const names = host.programs.map(({ name }) => name).join(', ');
  return {
    // Frozen first: between the cut and the kill, the leader would acknowledge writes that a dead one cannot.
    inject: `${stamp('before')}; ${signalAllScript(host.programs, 'STOP')}; ${stamp('after')}
${rules.insert}
${killAllScript(host.programs)}
echo "proof ${STAND_IN}: SIGKILL of ${names} and a cut of its network stood in for its death"`,
    undo: `${signalAllScript(host.programs, 'CONT')}\n${rules.undo}\n${programs.undo}`,
    left: `${rules.left}\n${programs.left}`,
    isWholeHost: true,
  };
}
