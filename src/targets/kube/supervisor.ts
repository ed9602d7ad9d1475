import type { Change } from '../../cluster/topology/changes.js';
import { timeout } from '../../core/timeouts.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import { UNIT, type Patroni } from '../inspect/patroni.js';

/**
 * Prints what follows the end of that pid: `container` if the container ends with it, or the folder of its service
 * under runit or s6. An orphan is a child of the init too, and a command of `kubectl exec` has no parent either.
 */
const SUPERVISOR = `
import os, sys
def read(pid, name):
    try: return open('/proc/%s/%s' % (pid, name), errors='replace').read()
    except OSError: return ''
own = [pid for pid in os.listdir('/proc') if pid.isdigit() and read(pid, 'cgroup') == read('self', 'cgroup')]
stats = {pid: read(pid, 'stat').rpartition(')')[2].split() for pid in own}
def eldest(parent): return min([(int(stat[19]), int(pid), pid) for pid, stat in stats.items() if stat[1:2] == [parent]] or [['']])[-1]
pid = sys.argv[1]
parent = stats[pid][1]
name, service = read(parent, 'comm').strip(), '/proc/%s/cwd' % parent
if name in ('runsv', 's6-supervise'):
    if os.access(service + '/supervise/control', os.W_OK): print(os.readlink(service))
elif pid == eldest('0') or (name in ('tini', 'dumb-init', 'catatonit') and parent == eldest('0') and pid == eldest(parent)): print('container')`;

/** As the script prints it; empty where that is not known. */
export async function supervisorOf({ host, program }: Patroni): Promise<string> {
  const command = pythonCommand(SUPERVISOR, String(program.pid));
  const { exitCode, stdout } = await host.remote.exec(command, { timeoutMs: timeout('answer') });
  return exitCode === 0 && /^(container|\/.*)$/.test(stdout.trim()) ? stdout.trim() : '';
}

/** An import assumes that PostgreSQL outlives its Patroni, which it does not where the container ends with that. */
export function withSupervisors(changes: readonly Change[], pods: ReadonlyMap<string, string>): Change[] {
  const ending = [...pods].flatMap(([name, supervisor]) => (supervisor === 'container' ? name : []));
  const why = 'left out: it is the main process of its container, so PostgreSQL ends with it; no drill tries that';
  return [
    ...changes.filter(({ was }) => was !== UNIT || ending.length < pods.size),
    // That is the death of a node, which other drills try.
    ...ending.map((at): Change => ({ at, was: 'the death of Patroni', why, kind: 'equivalent', routine: false })),
  ];
}
