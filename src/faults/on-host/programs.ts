import type { RunningProgram } from '../../components/host.js';
import { shellQuoted } from '../../core/shell.js';
import { NOTHING_TO_HIT } from '../optional.js';
import { notOnHosts, stamp, type HostAction } from './action.js';

/** pgrep compares only the beginning of a long command line. */
const COMPARED_CHARACTERS = 1000;

/**
 * Defines `pids`, which prints the processes of a program. They are known by their command line and unit, since a host
 * may run the same program for another cluster.
 */
export function pidsOf({ argv, unit }: RunningProgram): string {
  // HAProxy adds these when it reloads, and drops them when it restarts.
  const end = argv.findIndex((word) => ['-sf', '-st', '-x'].includes(word));
  const line = (end < 0 ? argv : argv.slice(0, end)).join(' ');
  const compared = line.slice(0, COMPARED_CHARACTERS).replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const pattern = shellQuoted(`^${compared}${line.length > COMPARED_CHARACTERS ? '' : '( |$)'}`);
  const isOwn = unit === undefined ? 'true' : `grep -qsF ${shellQuoted(`/${unit}`)} /proc/$p/cgroup`;
  return `pids() { for p in $(pgrep -f ${pattern}); do if ${isOwn}; then echo $p; fi; done; }`;
}

/** As `pidsOf`, for the postmaster. A pid file can outlive its process. */
function postmasterOf({ dataDirectory }: RunningProgram): string {
  if (dataDirectory === undefined) throw notOnHosts("Patroni's configuration names no data_dir");
  const file = shellQuoted(`${dataDirectory}/postmaster.pid`);
  return `pids() { for p in $(head -n 1 ${file} 2>/dev/null); do if grep -qsE 'post(gres|master)' /proc/$p/comm; then echo $p; fi; done; }`;
}

/** Waits for up to 10 s. */
function until(condition: string, otherwise: string): string {
  return `n=0; until ${condition}; do n=$((n + 1)); [ $n -lt 200 ] || { echo "${otherwise}"; exit 1; }; sleep 0.05; done`;
}

const STATES =
  'states() { for p in "$@"; do sed -n "s/^State:.\\(.\\).*/\\1/p" /proc/$p/status 2>/dev/null || true; done; }';
const GONE = until('! states $hit | grep -qv Z', 'pid $hit is still there');

function signal(pids: string, name: string, sent: 'KILL' | 'TERM' | 'STOP'): string {
  return `${pids}; ${STATES}
hit=$(echo $(pids)); [ -n "$hit" ] || { echo "${NOTHING_TO_HIT} process ${name}"; exit 1; }
${stamp('before')}; kill -${sent} $hit; ${stamp('after')}`;
}

/** @throws NotPossibleError for a program that the host could not start again. */
function unitOf({ name, unit }: RunningProgram): string {
  if (unit === undefined) throw notOnHosts(`${name} has no systemd service of its own, by which to start it again`);
  return shellQuoted(unit);
}

/** Starts the programs that do not run. It does not wait for a unit: a member of a DCS is ready only with a majority. */
export function restoring(programs: readonly RunningProgram[]): Pick<HostAction, 'undo' | 'left'> {
  const units = programs.map(unitOf).join(' ');
  const runs = 'systemctl show -p MainPID "$unit" | grep -q "=[1-9]"';
  return {
    undo: `systemctl reset-failed ${units} 2>/dev/null || true; systemctl start --no-block ${units}
for unit in ${units}; do ${until(runs, '$unit does not start')}; done`,
    left: `for unit in ${units}; do ${runs} || echo "$unit does not run"; done`,
  };
}

/** A signal that ends a program. What follows is up to its unit. */
export function endProgram(program: RunningProgram, sent: 'KILL' | 'TERM'): HostAction {
  const inject = `${signal(pidsOf(program), program.name, sent)}
echo "proof pid $hit gone; "${unitOf(program)}" has $(systemctl show -p Restart ${unitOf(program)})"
${GONE}`;
  return { inject, ...restoring([program]), awaitsSupervisor: true };
}

/** A signal that ends a program that has no unit. */
export function endScript(program: RunningProgram, sent: 'KILL' | 'TERM'): string {
  return `${signal(pidsOf(program), program.name, sent)}\n${GONE}\necho "proof pid $hit gone"`;
}

/** SIGKILL of a program. The stop of its unit cancels a restart. */
export function keepProgramDown(program: RunningProgram): HostAction {
  const inject = `${signal(pidsOf(program), program.name, 'KILL')}
${GONE}
systemctl stop ${unitOf(program)}
[ -z "$(pids)" ] || { echo "it runs again"; exit 1; }
echo "proof pid $hit gone; "${unitOf(program)}" stays down"`;
  return { inject, ...restoring([program]) };
}

/** `systemctl stop` or `restart`, with the stop timeout of the unit. The judge reads the proof (`killedAfterMs`). */
export function stopProgram(program: RunningProgram, command: 'stop' | 'restart'): HostAction {
  const unit = unitOf(program);
  const inject = `${pidsOf(program)}; ${STATES}
hit=$(echo $(pids)); [ -n "$hit" ] || { echo "${NOTHING_TO_HIT} process ${program.name}"; exit 1; }
began=$(date +%s%N); ${stamp('before')}; ${stamp('after')}; systemctl stop ${unit}
tenths=$((($(date +%s%N) - began) / 100000000)); took="after $((tenths / 10)).$((tenths % 10)) s"
${GONE}
if [ "$(systemctl show -p Result ${unit})" = Result=timeout ]
then echo "proof killed after $(systemctl show -p TimeoutStopUSec ${unit} | cut -d= -f2): it did not stop in time, and ended $took"
else echo "proof stopped gracefully by systemctl stop "${unit}" $took"; fi`;
  const restored = restoring([program]);
  return { inject: command === 'stop' ? inject : `${inject}\n${restored.undo}`, ...restored };
}

/** SIGSTOP of a program, or of the postmaster of a Patroni. */
export function freezeProgram(program: RunningProgram, which: 'itself' | 'postmaster' = 'itself'): HostAction {
  const pids = which === 'itself' ? pidsOf(program) : postmasterOf(program);
  const name = which === 'itself' ? program.name : which;
  return {
    inject: `${signal(pids, name, 'STOP')}
${until('! states $hit | grep -qv T', 'pid $hit is not stopped')}
echo "proof pid $hit stopped (state T)"`,
    undo: `${pids}; for p in $(pids); do kill -CONT $p || true; done`,
    left: `${pids}; ${STATES}; if states $(pids) | grep -q T; then echo "${name} is stopped"; fi`,
  };
}

/** SIGKILL of the postmaster, which Patroni starts again. */
export function crashPostgres(patroni: RunningProgram): HostAction {
  const inject = `${signal(postmasterOf(patroni), 'postmaster', 'KILL')}\n${GONE}\necho "proof pid $hit gone"`;
  return { inject, undo: 'true', left: 'true' };
}

/** A signal to every process of these programs' units. PostgreSQL runs in that of its Patroni. */
export function signalAllScript(programs: readonly RunningProgram[], sent: 'STOP' | 'CONT' | 'KILL'): string {
  return `systemctl kill -s ${sent} ${programs.map(unitOf).join(' ')} 2>/dev/null || true`;
}

/** SIGKILL of all processes of these programs, PostgreSQL's too, which then stay down. */
export function killAllScript(programs: readonly RunningProgram[]): string {
  const units = programs.map(unitOf).join(' ');
  const patroni = programs.find(({ name }) => name === 'patroni');
  const postgres = patroni
    ? `${postmasterOf(patroni)}; for p in $(pids); do hit="$hit $p $(pgrep -P $p || true)"; done`
    : '';
  return `${STATES}
hit=$(systemctl show -p MainPID ${units} | sed -n 's/^MainPID=\\([1-9]\\)/\\1/p')
${postgres}
kill -KILL $hit 2>/dev/null || true; ${signalAllScript(programs, 'KILL')}
systemctl stop ${units}
${GONE}`;
}
