import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { duration, durationOr } from '../../../core/duration.js';
import { notPredicted } from '../failure-mode.js';
import { TRIAL_RULE } from '../trial.js';

export const latency = defineFault({
  name: 'latency',
  description:
    'Delays TCP traffic between the target and the other nodes. TCP connections that are already open when ' +
    'the fault begins are reset.',
  parameters: z.strictObject({
    delay: duration('The delay in one direction, such as 50ms.'),
    jitter: durationOr('0ms', 'A random time between 0 and this value is added to the delay.'),
  }),
  targets: 'any',
  peers: [],
  needs: [
    {
      name: 'latency',
      how: {
        script: [
          `${TRIAL_RULE} -j REJECT --reject-with tcp-reset`,
          'iptables -t nat -A OUTPUT -p tcp -m mark ! --mark 1 -m comment --comment trial -j REDIRECT --to-ports 1',
          'perl -c /opt/tools/delay 2>/dev/null',
        ].join('\n'),
      },
    },
  ],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'network',
  variants: [{ with: { delay: '300ms' } }],
  traits: ({ delay }) => ({
    container: 'runs',
    // The observer connects via the bridge's gateway, whose connections are not redirected.
    nodeSilent: false,
    // Between two slowed members a round trip has it four times, and the observer waits for 1 s.
    slowsNode: delay.ms >= 200,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    // The proxies of both would listen on the same port.
    exclusiveKey: 'proxy',
    answer: null,
    failureMode: notPredicted,
  }),
});
