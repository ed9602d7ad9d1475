import type { DrillKind } from './define-drill.js';
import { brief } from './parts.js';
import { placeWithDcsLeader } from '../../rules/question/worst-placement.js';

const CUT_MS = 3000;

export const shortCut: DrillKind = {
  name: 'short-cut',
  title: 'The leader loses its network for 3 s',
  failure: 'a short cut of the network',
  hits: "the leader's network, 3 s",
  harshness: 60,
  situations: ['network-blip', 'host-lost'],
  neededBy: [],
  demands: ['leader-stays'],
  course: (standard) => ({
    ...brief({ fault: 'partition', target: 'leader', hold: `${CUT_MS / 1000}s` }),
    // A drill takes the virtual IP from a host that it cuts off, which a real cut this short may not do.
    placement: placeWithDcsLeader('leader', 'other-host', standard),
    // TCP doubles its wait after each lost packet, so a client notices the end of a cut late.
    forecast: { outageMs: 2 * CUT_MS + 2000 },
  }),
};
