import { valuesOf, type ConfigSection } from '../config-file.js';
import { acceptsLeaderOnly } from '../health-check.js';
import {
  boundPorts,
  databaseListeners,
  otherListeners,
  useOf,
  type AllListeners,
  type Listener,
  type WriteAndReadListeners,
} from '../listeners.js';
import { isSameNode, splitAddress } from '../servers.js';
import { USUAL_PORTS } from '../../usual-ports.js';
import { parseVia } from '../../via.js';
import { UsageError } from '../../../../core/errors.js';

/** What tells the ports of the applications from those for administrators and reports. */
export interface PortSigns {
  /** The values of `--via`: for writes, then for reads. */
  via?: readonly string[] | undefined;
  postgresPorts?: readonly number[];
  pooler?: PoolerPorts | undefined;
}

export class UnknownPort extends UsageError {}

const SIDE_NAME = /(^|[^a-z])(admin|dba|default|direct|offline|reports?|reporting|etl|analytics|backup)$/i;

/**
 * Chooses the ports that the load uses. `usual` are the first that fit, and stand for the cluster.
 * @throws UsageError `IMPORT_HAPROXY` if `via` names no port of it.
 */
export function chooseListeners(
  sections: readonly ConfigSection[],
  usual: WriteAndReadListeners,
  signs: PortSigns,
): AllListeners {
  const { via = [], postgresPorts } = signs;
  const ofUsual = [...new Set([usual.write, usual.read, ...otherListeners(sections, usual)])];
  const forWrites = ofUsual.filter((one) => one === usual.write || useOf(one) === 'write');
  const all = databaseListeners(sections, postgresPorts);
  const write = named(via[0], [...ofUsual, ...all], signs) ?? best(forWrites, signs) ?? usual.write;
  const ofCluster = ofUsual.includes(write) ? ofUsual : [write, ...otherListeners(sections, { write, read: write })];
  // A port that is named for reads may ask for the leader by mistake.
  const isForReads = (one: Listener): boolean =>
    useOf(one) === 'read' || (one === usual.read && one !== usual.write && acceptsLeaderOnly(one.check));
  const forReads = ofCluster.filter((one) => one.back !== write.back && isForReads(one));
  const nearby = all.filter(({ servers }) => servers.some((one) => write.servers.some((own) => isSameNode(one, own))));
  const found = named(via[1], [...ofCluster, ...nearby], signs) ?? best(forReads, signs) ?? write;
  const read = found.back === write.back ? write : found;
  return { write, read, others: otherListeners(sections, { write, read }) };
}

/** Whether a port leads to PgBouncer, or PgBouncer to it. */
export function isPooled({ servers, front }: Listener, pooler: PortSigns['pooler']): boolean {
  if (servers.some(({ port }) => port === (pooler?.port ?? USUAL_PORTS.pgbouncer))) return true;
  return boundPorts(front).some((port) => port !== USUAL_PORTS.postgres && pooler?.upstreamPorts.includes(port));
}

/** The first of those that show the strongest signs. */
function best(listeners: readonly Listener[], { pooler }: PortSigns): Listener | undefined {
  const signs: ((one: Listener) => boolean)[] = [
    (one) => isPooled(one, pooler),
    ({ front }) => !SIDE_NAME.test(front.name),
    // A cluster may have no replica of one of these kinds.
    ({ check }) => !/ \/(a?sync|quorum)/.test(check),
    ({ servers }) => servers.length > 1,
  ];
  return signs.reduce((left, sign) => (left.some(sign) ? left.filter(sign) : left), listeners)[0];
}

/** Undefined without a text, and for the port of a PgBouncer in front of HAProxy. */
function named(text: string | undefined, listeners: readonly Listener[], { pooler }: PortSigns): Listener | undefined {
  if (text === undefined) return undefined;
  const { host, port } = { host: undefined, port: 0, ...parseVia(text) };
  const atPort = listeners.filter(({ front }) => boundPorts(front).includes(port));
  // The host may be a name or a virtual IP, so it only tells apart the sections that share a port.
  const binds = ({ front }: Listener): boolean =>
    valuesOf([front], 'bind').some(([list = '']) => list.split(',').some((one) => splitAddress(one).host === host));
  const found =
    listeners.find(({ front }) => front.name === text) ??
    listeners.find(({ back }) => back.name === text) ??
    atPort.find(binds) ??
    atPort[0];
  const isInFront = pooler?.port === port && listeners.some((one) => pooler.upstreamPorts.includes(one.port));
  if (found || isInFront) return found;
  const known = new Set(listeners.map((one) => `${one.port} (${one.front.name})`));
  throw new UnknownPort(`expected --via with a port of HAProxy that leads to this cluster, got ${text}`, {
    code: 'IMPORT_HAPROXY',
    hint: `There are: ${[...known].join(', ')}.`,
  });
}

/** Where a PgBouncer listens, and the ports that it connects to. */
export interface PoolerPorts {
  port: number;
  upstreamPorts: readonly number[];
}
