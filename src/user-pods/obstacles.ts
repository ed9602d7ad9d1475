import type { DrillPods } from '../components/pods.js';
import { timeout } from '../core/timeouts.js';
import { toolsRequest } from '../faults/on-pod/requests.js';
import { dataDirectoryOf } from '../import/hosts/read-node.js';
import type { PodPatroni } from '../import/hosts/read-pods.js';
import { volumeOf } from '../pods/open.js';
import { describeLack, lacking } from '../pods/rights.js';
import { ApiRefusal, ask } from '../remote/kube/api.js';

const HAS_TOOLS = 'command -v nft || command -v iptables-restore';
const PARENT =
  'p=$(sed -n "s/^PPid:.//p" "/proc/$0/status"); if [ "$p" = 0 ]; then echo none; else cat "/proc/$p/comm"; fi';
/** Supervisors, and those with whose child the container ends. */
const RESTARTS = /^(none|runsv|s6-supervise|tini|dumb-init|catatonit)$/;

/** Why faults cannot be done to these pods. It is known before the first one, and changes nothing. */
export async function obstaclesOf(
  patronis: readonly [PodPatroni, ...PodPatroni[]],
  toolsImage: string | undefined,
): Promise<DrillPods['obstacles']> {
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
  return {
    deletion: patronis.map(whyNotDeleted).find(Boolean),
    kill: (await Promise.all(patronis.map(whyNotKilled))).find(Boolean),
    eviction: await without('create pods/eviction'),
    rules: (await without('patch pods/ephemeralcontainers')) ?? (await refusal()) ?? (await noTools()),
  };
}

/** A Patroni that nothing starts again would leave its PostgreSQL as a second primary for good. */
async function whyNotKilled({ host, program }: PodPatroni): Promise<string | undefined> {
  const { stdout } = await host.remote.exec(['sh', '-c', PARENT, String(program.pid)], {
    timeoutMs: timeout('answer'),
  });
  return RESTARTS.test(stdout.trim()) ? undefined : `nothing is known to start Patroni again in ${host.name}`;
}

function whyNotDeleted(patroni: PodPatroni): string | undefined {
  const { host } = patroni;
  // A new pod may get another node, and with it another hostPath.
  if (!volumeOf(host, dataDirectoryOf(patroni))?.persistentVolumeClaim)
    return `${host.name} could lose its data with its pod: it is on no PersistentVolumeClaim`;
  const hasOwner = host.pod.metadata.ownerReferences?.some(({ kind }) => kind === 'StatefulSet');
  return hasOwner ? undefined : `no StatefulSet would bring ${host.name} back under its name`;
}
