import { keepalivedIps } from '../../keepalived/config-file.js';
import type { ParsedKeepalived } from '../../keepalived/deployment/parse.js';
import { vipManagerIps } from '../../vip-manager/config-file.js';
import type { ParsedVipManager } from '../../vip-manager/deployment/parse.js';
import type { SourceHost } from '../../../deployment/source.js';

/** OLD PATH */
type Placeable = { path: string; onHost: SourceHost | undefined };
export type KeepalivedSource = ParsedKeepalived & Placeable;
export type VipManagerSource = ParsedVipManager & Placeable;

export interface VipSources {
  keepalived: KeepalivedSource[];
  vipManager: VipManagerSource[];
}

export function virtualIpsOf({ keepalived, vipManager }: VipSources): string[] {
  return [
    ...keepalived.flatMap(({ statements }) => keepalivedIps(statements)),
    ...vipManager.flatMap(({ entries }) => vipManagerIps(entries)),
  ];
}
