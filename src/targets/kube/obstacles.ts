import type { DrillPods, PodMember } from './pods.js';
import { timeout } from '../../core/timeouts.js';
import { probesOf } from './probes.js';
import { whyNotEvicted, whyNotReplaced } from './replacement.js';
import { toolsRequest } from './requests.js';
import { dataDirectoryOf } from '../inspect/patroni.js';
import type { PodPatroni } from './members.js';
import { volumeOf } from './open-pod.js';
import { describeLack, lacking } from '../../infra/remote/kube/rights.js';
import { ApiRefusal, ask } from '../../infra/remote/kube/api.js';
import { supervisorOf } from './supervisor.js';

const HAS_TOOLS = 'command -v nft || command -v iptables-restore';

/** What can be done to these pods, and why the rest cannot. It is known before the first fault, and changes nothing. */
export async function surveyPods(
  patronis: readonly [PodPatroni, ...PodPatroni[]],
  leader: PodPatroni,
  toolsImage: string | undefined,
): Promise<Pick<DrillPods, 'obstacles' | 'members'>> {
  const [{ host }] = patronis;
  const { access } = host.ref;
  const without = async (right: string): Promise<string | undefined> => {
    const missing = await lacking(access, [right]);
    return missing.length > 0 ? describeLack(access, missing) : undefined;
  };
  const refusal = async (): Promise<string | undefined> => {
    const request = toolsRequest(host.name, toolsImage ?? host.container.image, 'trial');
    try {
      await ask(access, { ...request, path: `${request.path}?dryRun=All` });
      return undefined;
    } catch (error) {
      if (!(error instanceof ApiRefusal)) throw error;
      return `a cut takes an ephemeral container with NET_ADMIN, which is refused: ${error.message.replace(/": .*/, '"')}`;
    }
  };
  const noTools = async (): Promise<string | undefined> =>
    toolsImage !== undefined ||
    (await host.remote.exec(['sh', '-c', HAS_TOOLS], { timeoutMs: timeout('answer') })).exitCode === 0
      ? undefined
      : "Patroni's image has neither nft nor iptables: name one that has with --tools-image";
  const mayNotEvict = await without('create pods/eviction');
  const survey = async (
    patroni: PodPatroni,
  ): Promise<{ name: string; member: PodMember; kill: string | undefined }> => {
    const { name, pod, remote } = patroni.host;
    const supervisor = await supervisorOf(patroni);
    const member = {
      isLeader: patroni === leader,
      service: supervisor.startsWith('/') ? supervisor : undefined,
      probes: await probesOf(pod, remote),
      whyNotReplaced: await whyNotReplaced(access, pod),
      whyNotEvicted: mayNotEvict ?? (await whyNotEvicted(access, pod)),
    };
    // A Patroni that nothing starts again would leave its PostgreSQL as a second primary for good.
    const returns = member.service !== undefined || (supervisor === 'container' && pod.spec.restartPolicy === 'Always');
    return { name, member, kill: returns ? undefined : `nothing is known to start Patroni again in ${name}` };
  };
  const surveys = await Promise.all(patronis.map(survey));
  const onNode = patronis.find((one) => one.host.pod.spec.hostNetwork)?.host.name;
  const rules =
    onNode === undefined
      ? ((await without('patch pods/ephemeralcontainers')) ?? (await refusal()) ?? (await noTools()))
      : `${onNode} has the network of its node, so a cut would hit all of the node`;
  return {
    members: Object.fromEntries(surveys.map(({ name, member }) => [name, member])),
    obstacles: {
      deletion: patronis.map(whyNotDeleted).find(Boolean),
      signal: patronis.map(whyNoSignal).find(Boolean),
      kill: surveys.map(({ kill }) => kill).find(Boolean),
      rules,
    },
  };
}

/** The end of a process, or a probe that then fails, can restart the container. */
function whyNoSignal(patroni: PodPatroni): string | undefined {
  const { host } = patroni;
  if (host.pod.spec.hostPID) return `${host.name} sees the processes of its node, so a signal could hit another pod`;
  const volume = volumeOf(host, dataDirectoryOf(patroni));
  return volume ? undefined : `${host.name} could lose its data with its container: it is on no volume`;
}

/** A new pod may get another node, and with it another hostPath. */
function whyNotDeleted(patroni: PodPatroni): string | undefined {
  const { host } = patroni;
  if (volumeOf(host, dataDirectoryOf(patroni))?.persistentVolumeClaim) return undefined;
  return `${host.name} could lose its data with its pod: it is on no PersistentVolumeClaim`;
}
