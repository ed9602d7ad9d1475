import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { ask } from '../../infra/remote/kube/api.js';
import { describeWait, readPod, statusOf } from '../../infra/remote/kube/pod.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { isRetired } from './replacement.js';

/** The program whose own answer proves the heal of a fault on a pod. */
export interface Awaited {
  /** Patroni, if absent. */
  program?: 'patroni' | 'postmaster' | undefined;
}

/**
 * Asks at the port that Patroni has announced, so a journal needs neither port nor certificate. A proxy in the pod
 * cannot answer in the program's place. A REST API that demands a certificate answers by its part of the handshake.
 */
const ASK = `
import http.client, json, socket, ssl, struct, sys, urllib.parse
program, member, address = sys.argv[1:]
def url(key): return urllib.parse.urlsplit(json.loads(member)[key])
def patroni(host):
    api = url('api_url')
    isTls = api.scheme == 'https'
    asked = http.client.HTTPConnection(host, api.port or (443 if isTls else 80), timeout=2)
    asked.connect()
    try:
        if isTls: asked.sock = ssl._create_unverified_context().wrap_socket(asked.sock)
    except ssl.SSLError as error: return 'ALERT' in str(error)
    try:
        asked.request('GET', '/patroni')
        return 'patroni' in json.loads(asked.getresponse().read().decode())
    except (ssl.SSLError, ConnectionError): return isTls
def postmaster(host):
    peer, hello = socket.create_connection((host, url('conn_url').port or ${USUAL_PORTS.postgres}), 2), b'user\\0postgres\\0\\0'
    peer.sendall(struct.pack('!II', len(hello) + 8, 3 << 16) + hello)
    return peer.recv(1) in (b'R', b'E')
def answers(host):
    try: return globals()[program](host)
    except (OSError, ValueError, KeyError, http.client.HTTPException): return False
if answers(address) or answers('127.0.0.1'): print('answers')`;

type Asked = Awaited & { ref: NodeRef };

/** As `awaitProgram`, for a run that may have ended long ago. */
export async function awaitUnlessRetired(remotes: Remotes, asked: Asked): Promise<string> {
  const isGone = asked.ref.via === 'kube' && (await isRetired(asked.ref).catch(() => false));
  return isGone ? 'its pod is no longer part of the cluster' : awaitProgram(remotes, asked, timeout('recovered'));
}

/**
 * Waits until the program itself answers in that container, and returns the proof. A container that runs proves
 * nothing.
 * @throws EnvironmentError `WAIT_TIMEOUT`
 */
export function awaitProgram(
  { remoteOf }: Remotes,
  { ref, program = 'patroni' }: Asked,
  timeoutMs: number,
): Promise<string> {
  if (ref.via !== 'kube') throw new Error(`${ref.id} is not on Kubernetes`);
  const name = ref.pod === undefined ? 'the API' : { patroni: 'Patroni', postmaster: 'PostgreSQL' }[program];
  const answered = { done: true, value: `${name} answers again` } as const;
  const look = async (): Promise<Seen<string>> => {
    if (ref.pod === undefined) return ask(ref.access, { path: 'pods?limit=1' }).then(() => answered);
    const pod = await readPod(ref);
    if (!pod || !statusOf(pod, ref.container)?.state.running)
      return { done: false, saw: describeWait(pod, ref.container) };
    if (pod.metadata.deletionTimestamp !== undefined) return { done: false, saw: 'its pod is terminating' };
    const member = pod.metadata.annotations?.['status'] ?? '{}';
    const command = pythonCommand(ASK, program, member, pod.status.podIP ?? '');
    const { stdout } = await remoteOf(ref).exec(command, { timeoutMs: timeout('answer') });
    if (stdout.trim() === 'answers') return answered;
    return { done: false, saw: `its container runs, but ${name} does not answer` };
  };
  return waitFor(look, { what: `${name} in ${ref.id}`, timeoutMs, intervalMs: 500 });
}
