import { SETTINGS, type Setting, type SettingName } from '../../cluster/components/settings-table.js';
import { findBridgeObstacle } from '../../cluster/components/vip/bridge-access.js';
import { markRoutine, type Change } from '../../cluster/topology/changes.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import { EnvironmentError } from '../../core/errors.js';
import { connectEngine } from '../../infra/docker/engine.js';
import type { Input, Stack } from './input.js';

/** A twin on an engine whose networks this machine is not on, so that the load cannot reach a virtual IP. */

const VIRTUAL_IP = /\bvip\d+\.twin\b/g;

/** The input with the reason why its twin can have no virtual IP here. The rules still read all of its programs. */
export async function fittedToEngine(input: Input): Promise<Input> {
  if (wayOf(input.stack).movers.length === 0) return input;
  try {
    return { ...input, whyNoAddress: (await findBridgeObstacle(await connectEngine())) ?? undefined };
  } catch (error) {
    // The first drill reports it, on a page that has the warnings.
    if (error instanceof EnvironmentError) return input;
    throw error;
  }
}

export function addressLeftOut(why: string): Change {
  return markRoutine({
    at: 'not known',
    was: `the virtual IP, since ${why}`,
    why: 'left out: the load bypasses it',
    kind: 'left-out',
    affects: 'way',
    name: 'unreachable-virtual-ip',
  });
}

/** The stack without keepalived and vip-manager. What listened at the address listens at all of its host's. */
export function withoutAddress(stack: Stack, why: string): Stack {
  const { movers, poolers, upstream = [] } = wayOf(stack);
  const gone = [...movers, ...(upstream.some((host) => host.startsWith('vip')) ? poolers : [])];
  const anywhere = (text: string): string => text.replaceAll(VIRTUAL_IP, '0.0.0.0');
  const programs = (stack.programs ?? [])
    .filter((one) => !gone.includes(one))
    .map((one) => (one.file === undefined ? one : { ...one, file: anywhere(one.file) }));
  const isOfGone = ({ component }: Setting): boolean =>
    component === 'vip' || gone.some(({ program }) => program === component);
  const settings = Object.entries(stack.settings).filter(([name]) => !isOfGone(SETTINGS[name as SettingName]));
  return {
    ...stack,
    programs,
    settings: Object.fromEntries(settings),
    ...(stack.haproxy !== undefined && { haproxy: anywhere(stack.haproxy) }),
    changes: [addressLeftOut(why), ...(stack.changes ?? [])],
  };
}
