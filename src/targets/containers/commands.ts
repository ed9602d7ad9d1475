import type { Controls, Supervisor } from '../../cluster/components/host.js';
import type { LogSource } from '../../cluster/components/log-source.js';
import { shellQuoted } from '../../core/shell.js';
import type { Remote } from '../../infra/remote/remote.js';
import type { Container, HostEngine } from './engine.js';
import { failWith } from '../../core/command-failure.js';

/** Docker's default. */
const STOP_TIMEOUT_S = 10;
/** Stands for the stop timeout of a container that has none. */
const UNLIMITED_S = 300;
/** An entrypoint may work for this long before it starts the program. */
const SLOW_START_S = 60;
const SIGKILLED = 137;

/** Commands go by the name, since a unit or a boot may create the container anew. */
function commandsFor({ Name }: Container, engine: HostEngine) {
  const docker = `${shellQuoted(engine.docker)} container`;
  return {
    /** Prints nothing, so that no name is taken for what is left of a fault. */
    send: (verb: string): string => `${docker} ${verb} ${shellQuoted(Name)} >/dev/null`,
    show: (field: string): string => `${docker} inspect -f '{{.${field}}}' ${shellQuoted(Name)} 2>/dev/null`,
  };
}

export function processesOf(container: Container, engine: HostEngine): Pick<Controls, 'processes' | 'kill'> {
  const { send, show } = commandsFor(container, engine);
  return {
    processes: `id=$(${show('Id')}) && grep -lsF "$id" /proc/[0-9]*/cgroup | cut -d/ -f3`,
    // Unlike a signal from outside, this keeps the restart policy from starting it.
    kill: send('kill'),
  };
}

/** The engine as the supervisor of a container. */
export function supervisorOf(container: Container, engine: HostEngine): Supervisor {
  const { send, show } = commandsFor(container, engine);
  const limitS = container.Config.StopTimeout ?? STOP_TIMEOUT_S;
  // A start does nothing while a stop is under way, and the container would then stay down.
  const stopping = shellQuoted(`/run/patroni-chaos.stopping.${container.Name}`);
  const stop = `${send('stop')} && rm -f ${stopping}`;
  return {
    policy: `the restart policy ${container.HostConfig.RestartPolicy.Name || 'no'}`,
    start: `if [ -e ${stopping} ]; then ${stop}; fi; ${send('start')}`,
    restart: send('restart'),
    hasStarted: `[ $(ps -o etimes= -p "$(${show('State.Pid')})" 2>/dev/null || echo 0) -ge ${SLOW_START_S} ]`,
    stop: `touch ${stopping}; ${stop}`,
    stopTitle: `docker stop ${container.Name}`,
    stopMs: 1000 * (limitS < 0 ? UNLIMITED_S : limitS),
    wasKilled: `[ "$(${show('State.ExitCode')})" = ${SIGKILLED} ]`,
  };
}

/** `docker logs` ends with the container, so it is run again after each start. */
export function outputOf(container: Container, engine: HostEngine): LogSource {
  const { show } = commandsFor(container, engine);
  const script = `trap 'kill $! 2>/dev/null; exit' TERM
while :; do
  ${shellQuoted(engine.docker)} logs --follow --timestamps --since "$1" ${shellQuoted(container.Name)} 2>&1 &
  wait $! || ${failWith('docker logs fails: see its logging driver')}
  until sleep 0.5; [ "$(${show('State.Running')})" = true ]; do :; done
done`;
  return { kind: 'script', title: `the output of the container ${container.Name}`, script };
}

/** The host may not know the user, and with userns-remap it knows it by another number. */
const EXEC = `pid=$1 docker=$2; shift 2
read -r x first x < /proc/$pid/uid_map && set -- "$(($(ps -o uid= -p $pid) - first))" "$@" || exit
[ "$(ps -o uid= -p $pid)" != "$(ps -o uid= -p $0)" ] || { shift; exec "$docker" exec "$@"; }
exec "$docker" exec --user "$@"`;

/**
 * Runs commands in a container as the user of the process `pid`, who can read its files also where root has no
 * capabilities. The values of variables stay off the command line.
 */
export function remoteIn(host: Remote, container: Container, engine: HostEngine, pid: number): Remote {
  const wrapper = ['sh', '-c', EXEC, String(container.State.Pid), String(pid), engine.docker];
  return {
    ...host,
    exec: (argv, options = {}) => {
      const variables = Object.keys(options.environment ?? {}).flatMap((name) => ['--env', name]);
      return host.exec([...wrapper, ...variables, container.Name, ...argv], { ...options, user: 'root' });
    },
  };
}
