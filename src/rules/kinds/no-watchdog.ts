import type { Rule } from '../rule.js';

export const noWatchdog: Rule = ({ configuration: { hasWatchdog }, promises }) => {
  if (hasWatchdog) return [];
  // In synchronous mode it takes a leader that has no standby at that moment.
  const takes = promises.keepsWrites
    ? 'can take writes beside its successor, if it has no standby'
    : 'goes on taking writes beside its successor';
  return [
    {
      about: 'no-watchdog',
      text: `no watchdog is set up: without one, a leader whose Patroni hangs ${takes}`,
      isGuess: hasWatchdog === undefined,
      symptoms: [
        { harm: 'split-brain', drills: ['patroni-frozen'] },
        { harm: 'loss', drills: ['patroni-frozen'] },
      ],
      fix: {
        edits: [{ of: 'node', path: ['watchdog', 'mode'], value: 'required' }],
        preconditions: ['Each host has a watchdog device that Patroni may write to.'],
        cost:
          'A host whose Patroni hangs is reset. First give each host a device that Patroni may write to ' +
          '(modprobe softdog): a node without one can no longer lead.',
      },
    },
  ];
};
