import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import type { FileNode, Files } from '../../deployment/files.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import type { PodLayout } from '../../cluster/topology/layout.js';
import { formatBound } from '../../core/units.js';
import { type Remedy, fileRule } from '../rule.js';
import { USUAL_STOP_MS } from './units.js';

type InPod = FileNode & { pod: PodLayout };

const IN_OPERATOR = "You make the change in your operator's resource, if there is one. It overwrites its StatefulSet.";
const DATA_FIRST =
  'The data is on persistent volumes by then. Until it is, this change can replace all pods at once, and erase the database.';
const ROLLS = 'Each pod is replaced once, so the leader changes.';

function inPods({ nodes }: Files, isWanted: (pod: PodLayout) => boolean = () => true): InPod[] {
  return nodes.filter((node): node is InPod => node.pod !== undefined && isWanted(node.pod));
}

function fixOf(remedy: string, cost: string, ...preconditions: string[]): Fix {
  return {
    edits: [byHand(remedy)],
    preconditions: [requirement(IN_OPERATOR), ...preconditions.map((text) => requirement(text))],
    cost,
  };
}

/** A change of the template would replace the pods faster than each copies the data. */
function replacing(files: Files): string[] {
  return inPods(files, ({ losesData }) => losesData).length > 0 ? [DATA_FIRST] : [];
}

const oneNode = fileRule('pods-on-one-node', (files, { configuration: { patroni } }) => {
  const pods = inPods(files);
  const [together = []] = pods
    .map(({ pod }) => pods.filter((other) => other.pod.node === pod.node))
    .toSorted((a, b) => b.length - a.length);
  if (together.length < 2) return undefined;
  const hasSurvivor = files.nodes.some((node) => node.mayLead && !together.some(({ name }) => name === node.name));
  const standby = patroni.synchronousMode ? ', and they may be the leader and its synchronous standby' : '';
  return {
    title: 'Several pods fail with one node',
    severity: hasSurvivor && !patroni.synchronousMode ? 'advice' : 'no-failover',
    text: `${formatNodes(together)} run on the same node: they fail together${hasSurvivor ? standby : ', and no other pod may become the leader'}`,
    rulesOut: hasSurvivor ? undefined : 'rto',
    fix: fixOf(
      'give the pods a required `podAntiAffinity` against each other, with `topologyKey: kubernetes.io/hostname`',
      `${ROLLS} A pod for which no node is free stays pending.`,
      'There is a node for each pod, and their volumes can move there. A pod with a local volume needs a new one, and a copy of the data.',
      ...replacing(files),
    ),
  };
});

const noBudget = fileRule('no-disruption-budget', (files) => {
  if (inPods(files, ({ hasBudget }) => !hasBudget).length < 2) return undefined;
  return {
    title: 'A drain can evict all pods at once',
    severity: 'outage',
    canMissRto: true,
    text: 'no PodDisruptionBudget keeps any member running: when nodes are drained, all pods can be evicted at the same time',
    fix: fixOf(
      'give the members one PodDisruptionBudget with `maxUnavailable: 1`',
      'A drain waits while another member is not ready.',
      'No other budget selects these pods. If one does, change that one: a pod with two cannot be evicted at all.',
      'The pods have a readiness probe. Without one, a replica counts as available before it streams.',
    ),
  };
});

const emptyDir = fileRule('data-on-emptydir', (files) => {
  const pods = inPods(files, ({ losesData }) => losesData);
  if (pods.length === 0) return undefined;
  const isAll = pods.length === files.nodes.length;
  return {
    title: 'The data directory is deleted with its pod',
    severity: isAll ? 'data-loss' : 'outage',
    text: `the data directory of ${formatNodes(pods)} is on an emptyDir or another volume that is deleted with the pod: each deletion or eviction erases it${isAll ? ', and when all pods go, the database is lost' : ''}`,
    rulesOut: isAll ? 'rpo' : undefined,
    fix: {
      edits: [
        byHand('make a new cluster with a PersistentVolumeClaim, as a standby or from a backup, and move the clients'),
      ],
      preconditions: [
        requirement("You have a fresh backup, and leave these pods' template alone: a change of it replaces them all."),
      ],
      cost: 'It takes a copy of all data, and a short outage when the clients move.',
    },
  };
});

/** What fences a leader in a pod, which has no watchdog: the time after which a probe ends it, or the fix that adds one. */
export function fenceInPods(files: Files, ttlMs: number): { afterMs?: number; remedy: Remedy } {
  const pods = inPods(files).filter(({ mayLead }) => mayLead);
  if (pods.every(({ pod }) => pod.liveness?.asksPatroni)) {
    // /liveness fails once the last loop is ttl ago, and the kubelet then waits for a Patroni that does not stop.
    const afterMs =
      ttlMs +
      Math.max(
        0,
        ...pods.map(({ pod }) => (pod.liveness?.afterMs ?? 0) + (pod.liveness?.gracePeriodMs ?? pod.gracePeriodMs)),
      );
    const whyNoFix = 'A watchdog in a pod would reset the whole node, and the probe that takes its place is there.';
    return { afterMs, remedy: { whyNoFix } };
  }
  const fix = fixOf(
    `give Patroni's container a liveness probe of \`/liveness\`, with a \`periodSeconds\` × \`failureThreshold\` of ${ttlMs / 1000}, and \`terminationGracePeriodSeconds: 5\` in the probe`,
    `${ROLLS} The probe only shortens the time with two primaries. When it fails, PostgreSQL restarts with the container.`,
    ...replacing(files),
  );
  return { remedy: { fix } };
}

/** A leader survives a stall of ttl − loop_wait. A probe that kills it sooner turns the stall into a crash. */
const liveness = fileRule('short-liveness-probe', (files, { configuration: { patroni } }) => {
  const neededMs = patroni.ttlMs - patroni.loopWaitMs;
  const ofPostgres = inPods(files, (pod) => pod.liveness?.needsPostgres === true);
  const short = inPods(files, (pod) => (pod.liveness?.afterMs ?? Infinity) < neededMs);
  const pods = ofPostgres.length > 0 ? ofPostgres : short;
  if (!pods[0]) return undefined;
  const after = `the liveness probe of ${formatNodes(pods)} kills the container after ${formatBound(pods[0].pod.liveness?.afterMs ?? 0)}`;
  return {
    title: 'The liveness probe kills a pod too soon',
    severity: 'outage',
    text:
      pods === ofPostgres
        ? `${after} in which PostgreSQL does not serve: a crash recovery, rewind or base backup that takes longer is cut short, and begins again`
        : `${after}, less than ttl − loop_wait, ${formatBound(neededMs)}: a stall that the leader would survive becomes a restart of PostgreSQL`,
    fix: fixOf(
      `let the probe ask Patroni's \`/liveness\`, with a \`periodSeconds\` × \`failureThreshold\` of ${patroni.ttlMs / 1000}`,
      `${ROLLS} A Patroni that hangs is killed later, and its PostgreSQL can take writes until then.`,
      ...replacing(files),
    ),
  };
});

const gracePeriod = fileRule('short-grace-period', (files) => {
  const pods = inPods(files, ({ gracePeriodMs }) => gracePeriodMs < USUAL_STOP_MS);
  if (!pods[0]) return undefined;
  return {
    title: 'Patroni gets too little time to stop',
    severity: 'outage',
    text: `${formatNodes(pods)} get ${formatBound(pods[0].pod.gracePeriodMs)} to stop: if the last checkpoint takes longer, Patroni is killed before it gives up the leader key, and the failover waits for ttl`,
    fix: fixOf(
      'set `terminationGracePeriodSeconds: 90`',
      `${ROLLS} A deletion or a drain can take up to 90 s for each pod.`,
      'A checkpoint of your leader takes less than 90 s. Switch over before its pod is replaced: it still has the short period.',
      ...replacing(files),
    ),
  };
});

export const POD_RULES = [emptyDir, oneNode, liveness, gracePeriod, noBudget];
