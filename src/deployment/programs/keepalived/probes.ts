import { type Files, hasRestTls } from '../../files.js';
import { isDead, leads, needsLeader, nodeOn, VIRTUAL_IP, type Listener, type FailureCase } from '../../hop.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import { isSameHost } from '../../../cluster/topology/programs/way.js';
import { passedBy } from '../../../cluster/components/haproxy/health-check.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import type { Answer, Probe } from '../../../cluster/components/keepalived/check.js';

/** What the question of a script, or of vip-manager, gets on the host `own`. Undefined: the files do not tell. */
export function answerTo(
  probe: Probe,
  own: string,
  moment: FailureCase,
  { files, listeners }: { files: Files; listeners: readonly Listener[] },
): Answer | undefined {
  const asked = 'host' in probe ? probe.host : own;
  // Whichever host has the virtual IP, all that ask it get the same answer. At worst, that is the host that has failed.
  const holder = files.way.movers.find((one) => isSameHost(one.host, moment.dead?.host ?? '', files.layout))?.host;
  const host = asked === VIRTUAL_IP ? (needsLeader(files.way) ? moment.leader.name : (holder ?? own)) : asked;
  const node = isDead(files, moment, host) ? undefined : nodeOn(files, host);
  const role = leads(files, moment, host) ? 'primary' : 'replica';
  const runs = (isAsked: (one: Listener) => boolean): boolean | undefined => {
    const found = listeners.find((one) => isAsked(one) && isSameHost(one.host, host, files.layout));
    return found && !isDead(files, moment, host, found.program);
  };
  if (/^(nobody|vip)/.test(host)) return undefined;
  if (probe.kind === 'recovery' || probe.kind === 'leader') return node ? role : 'none';
  if (probe.kind === 'process') {
    if (/^(keepalived|etcd)$/.test(probe.name)) return 'yes';
    if (/^(patroni|postgres)$/.test(probe.name)) return yesOrNo(node !== undefined);
    return yesOrNo(runs(({ program }) => program === probe.name));
  }
  const isRest = probe.port === USUAL_PORTS.rest;
  const isOpen = isRest
    ? node !== undefined
    : probe.port !== CLOSED_PORT && runs(({ ports }) => ports.includes(probe.port));
  if (probe.kind !== 'http') return yesOrNo(isOpen);
  if (!isOpen) return isOpen === undefined ? undefined : 'none';
  if (!node || !isRest) return 'ok-other';
  if (hasRestTls(node) === !probe.tls) return 'none';
  const passing = passedBy(`GET ${probe.path}`);
  return `${passing === 'all' || passing === (role === 'primary' ? 'leader' : 'replicas') ? 'ok' : 'error'}-${role}`;
}

function yesOrNo(isSo: boolean | undefined): Answer | undefined {
  return isSo === undefined ? undefined : isSo ? 'yes' : 'no';
}
