import type { RunPart } from './part.js';
import { sharedSettings } from './shared-settings.js';
import { data } from './data.js';
import { amcheck } from './amcheck.js';
import { archive } from './archive.js';
import { firstLeader } from './first-leader.js';
import { clients } from './clients.js';
import { flushDisks } from './disks.js';
import { placement } from './placement.js';

/** At each hook, the parts are awaited in this order. */
export const PARTS: readonly RunPart[] = [
  sharedSettings,
  firstLeader,
  placement,
  data,
  archive,
  amcheck,
  clients,
  flushDisks,
];
