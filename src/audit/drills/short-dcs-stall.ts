import type { DrillKind } from './define-drill.js';
import { brief } from './parts.js';

export const shortDcsStall: DrillKind = {
  name: 'short-dcs-stall',
  title: 'The DCS stalls for 5 s',
  failure: 'a short stall of the DCS',
  hits: 'the DCS, for 5 s',
  harshness: 10,
  situations: ['dcs-stalls'],
  neededBy: [],
  demands: ['leader-stays'],
  course: (standard) =>
    standard.configuration.dcsMembers ? brief({ fault: 'pause', target: 'all-dcs', hold: '5s' }) : undefined,
};
