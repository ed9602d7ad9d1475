import { roughly } from '../../report/format.js';
import { setProxy } from '../edit.js';
import type { Rule } from '../rule.js';

export const noShutdownSessions: Rule = ({ promises: { sessionHangMs = 0 } }) => {
  if (sessionHangMs === 0) return [];
  return [
    {
      about: 'no-shutdown-sessions',
      text:
        'HAProxy has no on-marked-down shutdown-sessions: open sessions stay with a silent leader until timeout ' +
        `server, ${roughly(sessionHangMs)}`,
      symptoms: [
        { harm: 'hang', drills: ['silent-cut', 'patroni-frozen', 'host-dies'] },
        { harm: 'outage', drills: ['silent-cut'], lastsUntilHeal: true },
      ],
      fix: {
        edits: [setProxy('write', 'on-marked-down', 'shutdown-sessions')],
        preconditions: ['Your clients connect again when a session ends.'],
        cost: 'Whenever the health check fails, also while Patroni restarts, HAProxy ends all sessions of that node.',
      },
    },
  ];
};
