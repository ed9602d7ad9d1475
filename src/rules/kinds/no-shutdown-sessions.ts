import { roughly } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import { nameOf } from '../../deployment/describe.js';
import { setProxy } from '../../cluster/source/edit.js';
import { caveat } from '../../deployment/fix.js';
import { rule } from '../rule.js';
import { shutdownSessionsCaveats } from './frozen-connections.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const SHUTDOWN_SESSIONS = getProcedure('shutdown-sessions');

export const noShutdownSessions = rule('no-shutdown-sessions', ({ configuration, promises, objectives, files }) => {
  if (!promises.sessionHangMs) return undefined;
  const port = files?.ports[0];
  const servers = port?.servers ?? [];
  const lacking = servers.filter(({ options }) => !options.includes('shutdown-sessions'));
  const isPartly = files !== undefined && lacking.length < servers.length;
  const isEndless = port?.valuesOf('timeout server').includes(undefined);
  const until = isEndless
    ? 'without a timeout server to end them'
    : `until timeout server, ${roughly(promises.sessionHangMs)}`;
  const which = isPartly ? ` for ${formatList(lacking.map(({ host }) => nameOf(files, host)))}` : '';
  const why = port?.lateOptions.includes('shutdown-sessions')
    ? ', since default-server holds only for later lines'
    : '';
  return {
    title: 'Open sessions stay with a silent leader',
    severity: 'outage',
    text: `HAProxy${port ? `'s ${port.label}` : ''} has no on-marked-down shutdown-sessions${which}${why}: open sessions stay with a silent leader ${until}`,
    cause: isPartly ? lacking[0]?.setting : undefined,
    symptoms: [
      { harm: 'hang', when: ['leader-silent'], isExpected: promises.sessionHangMs > (objectives.rtoMs ?? Infinity) },
      { harm: 'hang', when: ['leader-gone'] },
      { harm: 'outage', when: ['leader-silent'], lastsUntilHeal: true },
    ],
    fix: {
      edits: [setProxy('write', 'on-marked-down', 'shutdown-sessions')],
      preconditions: [caveat(SHUTDOWN_SESSIONS.needs), ...shutdownSessionsCaveats(configuration)],
      isTrade: true,
      cost: SHUTDOWN_SESSIONS.costs,
    },
  };
});
