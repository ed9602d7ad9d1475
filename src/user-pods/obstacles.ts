import type { DrillPods } from '../components/pods.js';
import { timeout } from '../core/timeouts.js';
import { toolsRequest } from '../faults/on-pod/requests.js';
import { dataDirectoryOf, type PodPatroni } from '../import/hosts/read-pods.js';
import { isLostWithPod } from '../pods/open.js';
import { describeLack, lacking } from '../pods/rights.js';
import { ApiRefusal, ask } from '../remote/kube/api.js';

const HAS_TOOLS = 'command -v nft || command -v iptables-restore';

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
      return void (await ask(access, { ...request, path: `${request.path}?dryRun=All` }));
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
    eviction: await without('create pods/eviction'),
    rules: (await without('patch pods/ephemeralcontainers')) ?? (await refusal()) ?? (await noTools()),
  };
}

function whyNotDeleted(patroni: PodPatroni): string | undefined {
  const { host } = patroni;
  if (isLostWithPod(host, dataDirectoryOf(patroni))) return `${host.name} would lose its data with its pod`;
  const hasOwner = host.pod.metadata.ownerReferences?.some(({ kind }) => kind === 'StatefulSet');
  return hasOwner ? undefined : `no StatefulSet would bring ${host.name} back under its name`;
}
