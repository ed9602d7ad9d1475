import type { EffectiveConfig } from '../../../history/events.js';
import type { RouterModel } from '../router-model.js';

type VipSettings = NonNullable<EffectiveConfig['vip']>;

/** A setting of what moves an address, in ms. @throws Error (a bug) for a configuration without it. */
export function vipMs({ vip }: EffectiveConfig, name: keyof VipSettings & `${string}Ms`): number {
  const value = vip?.[name];
  if (value === undefined) throw new Error(`the configuration in force has no ${name}`);
  return value;
}

/** What all ways to give an address to the leader have in common. */
export function leaderModel(
  title: string,
  leaves: Pick<RouterModel, 'assumedMs' | 'leastRoutingMs' | 'untilGivenUp' | 'noticeMs' | 'polling'>,
): RouterModel {
  const policy = { text: title, leaderOnly: true, replicasOnly: false };
  return {
    title,
    hasView: true,
    movesAddress: true,
    // Its sessions stay with the old leader as long as that answers for the address.
    endsSessions: false,
    ...leaves,
    writePolicy: () => ({ ...policy, isAddress: true }),
    readPolicy: () => policy,
    describeEndpoint: (address) => `address ${address}`,
  };
}
