import type Docker from 'dockerode';
import { portOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { dcsNodes, dcsOf } from '../../cluster/components/dcs-registry.js';
import { layoutSchema } from '../../cluster/topology/layout.js';
import { membersOf, type EtcdMember } from '../../cluster/topology/programs/etcd/member.js';
import { DcsWalk } from '../../cluster/topology/programs/etcd/walk.js';
import { OBSERVER_PORT } from '../../cluster/topology/programs/etcd/with-etcd.js';
import { programsSchema } from '../../cluster/topology/programs/program.js';
import { wordsOf } from '../../cluster/topology/programs/refusals.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen, type WaitOptions } from '../../core/wait.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { lastLogLines } from '../../infra/docker/container-log.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { findKey } from '../../core/node-names.js';

type Twin = Omit<Cluster, 'versions'>;

const LOG_LINES = 3000;
/** A member logs it after each 5 s and two election timeouts without a majority. */
const UNPUBLISHED = /failed to publish local member|publish error/;
const OF_PEERS = /cluster ID mismatch|rejected connection|prober detected unhealthy/;
/** Patroni logs one of these every 5 s. */
const WITHOUT_DCS = /waiting on etcd|Can not get cluster from dcs|Error communicating with DCS/;
const OF_REQUEST = /Failed to get list of machines|Request to server .* failed/;

/** Gives the harness its way to a member: the API that Patroni uses, and its own port if the member runs a user's file. */
export function adoptDcsPort({ topology }: Twin, node: StackNode): void {
  const api = topology.twin?.dcsApi;
  if (api === undefined) return;
  const client = portOf(node, 'client');
  const port = { ...(node.ports.get(OBSERVER_PORT) ?? client), container: client.container, api };
  node.ports = new Map([...node.ports].filter(([name]) => name !== OBSERVER_PORT)).set('client', port);
}

/** Watches whether the members that run the user's files form one DCS, and whether each Patroni can use it. */
export class DcsLooks {
  private readonly walk: DcsWalk;
  private readonly members: { node: StackNode; member: EtcdMember }[];
  /** By member, once it has served: the ID of its cluster, or an empty text if it does not tell. */
  private readonly ids = new Map<StackNode, string>();
  /** By node: how often it had failed when all members first served. */
  private readonly excused = new Map<string, number>();

  constructor(
    private readonly docker: Docker,
    private readonly cluster: Twin,
  ) {
    const { layout = {}, programs = {} } = cluster.topology.twin ?? {};
    this.walk = new DcsWalk(
      layoutSchema.parse(layout),
      membersOf(programsSchema.parse(Object.values(programs).flat())),
    );
    this.members = dcsNodes(cluster).flatMap((node, index) =>
      this.walk.members.flatMap((member) => (member.host === `dcs${index + 1}` ? { node, member } : [])),
    );
  }

  /** `unready` are the nodes that neither lead nor stream. */
  async look(unready: readonly StackNode[]): Promise<ClusterProblem[]> {
    if (this.members.length === 0) return [];
    const silent = await this.silentMembers();
    if (silent.length > 0) return (await Promise.all(silent.map((one) => this.outside(one)))).flat();
    const split = this.splitOff();
    return split.length > 0 ? split : (await Promise.all(unready.map((node) => this.lockedOut(node)))).flat();
  }

  /** A cluster may work without one member, or by chance on one of several DCS. Returns those that have split off. */
  async awaitAll(options: Pick<WaitOptions, 'signal' | 'onTimeout'>): Promise<ClusterProblem[]> {
    const look = async (): Promise<Seen<null>> => {
      const silent = (await this.silentMembers()).map(({ node }) => node.name);
      return silent.length === 0 ? { done: true, value: null } : { done: false, saw: `${silent.join(', ')} silent` };
    };
    await waitFor(look, {
      what: 'all members of the DCS',
      timeoutMs: timeout('firstLeader'),
      intervalMs: 500,
      ...options,
    });
    return this.splitOff();
  }

  private async silentMembers(): Promise<DcsLooks['members']> {
    const silent = (): DcsLooks['members'] => this.members.filter(({ node }) => !this.ids.has(node));
    await Promise.allSettled(
      silent().map(async ({ node }) => this.ids.set(node, (await dcsOf(this.cluster).clusterId?.(node)) ?? '')),
    );
    return silent();
  }

  private async outside({ node, member }: DcsLooks['members'][number]): Promise<ClusterProblem[]> {
    const lines = await lastLogLines(this.docker, containerIdOf(node), LOG_LINES);
    const failures = lines.filter((line) => UNPUBLISHED.test(line));
    if (failures.length < 3) return [];
    const { why = 'finds no majority', setting = member.placeOf('initial-cluster') } = this.walk.whyOut(member) ?? {};
    const logLine = wordsOf(lines.findLast((line) => OF_PEERS.test(line)) ?? failures[0] ?? '');
    return [{ node: node.name, text: `${member.host} ${why}`, logLine, setting: setting.path, sign: 'dcs-member-out' }];
  }

  /** The members of the smaller clusters. */
  private splitOff(): ClusterProblem[] {
    const known = this.members.filter(({ node }) => this.ids.get(node));
    const alike = (node: StackNode): number =>
      known.filter((one) => this.ids.get(one.node) === this.ids.get(node)).length;
    const [first, ...others] = known.toSorted((a, b) => alike(b.node) - alike(a.node));
    return others
      .filter(({ node }) => first && this.ids.get(node) !== this.ids.get(first.node))
      .map(({ node, member }) => ({
        node: node.name,
        text: `${member.host} has formed another DCS than ${first?.member.host}, and each can grant the leader key`,
        setting: member.placeOf('initial-cluster').path,
        sign: 'dcs-split',
      }));
  }

  /** A node that has failed twice at a DCS that serves. A time-out alone may be the machine's. */
  private async lockedOut(node: StackNode): Promise<ClusterProblem[]> {
    const lines = await lastLogLines(this.docker, containerIdOf(node), LOG_LINES);
    const failures = lines.filter((line) => WITHOUT_DCS.test(line)).length;
    const excused = this.excused.get(node.name) ?? failures;
    this.excused.set(node.name, excused);
    const logLine = lines.findLast((line) => OF_REQUEST.test(line))?.trim();
    if (failures < excused + 2 || logLine === undefined) return [];
    const [broken] = this.walk.from(findKey(node)).breaks;
    if (!broken && /time(d )?out/i.test(logLine)) return [];
    const text = `${node.name} cannot use the DCS${broken ? `: ${broken.host} ${broken.why}` : ''}`;
    const setting = broken?.setting.path ?? `nodes.${findKey(node)}.dcs`;
    return [{ node: node.name, text, logLine, setting, sign: broken?.kind === 'api' ? 'dcs-api' : 'dcs-address' }];
  }
}
