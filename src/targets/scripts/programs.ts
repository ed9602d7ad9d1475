import type { Controls, RunningProgram } from '../../cluster/components/host.js';
import { shellQuoted } from '../../core/shell.js';
import { NOTHING_TO_HIT } from '../../scenario/faults/optional.js';
import { ENDED_WITH_IT } from '../../scenario/faults/proofs.js';
import { notOnHosts, stamp, type HostAction } from './action.js';
import { failWith } from '../../core/command-failure.js';

/** pgrep compares only the beginning of a long command line. */
const COMPARED_CHARACTERS = 1000;

/**
 * Defines `pids`, which prints the processes of a program. They are known by their command line and unit, since a host
 * may run the same program for another cluster.
 */
export function pidsOf({ argv, unit, controls }: RunningProgram): string {
  // HAProxy adds these when it reloads, and drops them when it restarts.
  const end = argv.findIndex((word) => ['-sf', '-st', '-x'].includes(word));
  const line = (end < 0 ? argv : argv.slice(0, end)).join(' ');
  const compared = line.slice(0, COMPARED_CHARACTERS).replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  // From Python 3.14 on, a forked Patroni has the command line of Python's fork server.
  const forked = controls?.isForked ? '| -c from multiprocessing[.]forkserver ' : '';
  const pattern = shellQuoted(`^${compared}${line.length > COMPARED_CHARACTERS ? '' : '( |$)'}${forked}`);
  if (controls) return pidsWhere(pattern, `${controls.isForked ? `[ ${INNER_PID} != 1 ] && ` : ''}${isIn(controls)}`);
  const isNested = `grep -qs '^NSpid:.[0-9]*[[:space:]]' /proc/$p/status`;
  return pidsWhere(
    pattern,
    unit === undefined ? `! ${isNested}` : `grep -qsF ${shellQuoted(`/${unit}`)} /proc/$p/cgroup`,
  );
}

function pidsWhere(pattern: string, isOwn: string): string {
  return `pids() { for p in $(pgrep -f ${pattern}); do if ${isOwn}; then echo $p; fi; done; }`;
}

/** The pid by which the process `$p` knows itself. */
const INNER_PID = `"$(sed -n 's/^NSpid:.*[[:space:]]//p' /proc/$p/status 2>/dev/null)"`;

function isIn({ processes }: Controls): string {
  return `{ ${processes}; } | grep -qx $p`;
}

/** As `pidsOf`, for the postmaster. A pid file can outlive its process. */
function postmasterOf({ dataDirectory, controls }: RunningProgram): string {
  const isPostmaster = `[ "$(head -n 1 /proc/$p/cwd/postmaster.pid 2>/dev/null)" = ${INNER_PID} ]`;
  if (controls) return pidsWhere(`'^([^ ]*/)?(edb-)?post(gres|master)( |$)'`, `${isPostmaster} && ${isIn(controls)}`);
  if (dataDirectory === undefined) throw notOnHosts("Patroni's configuration names no data_dir");
  const file = shellQuoted(`${dataDirectory}/postmaster.pid`);
  return `pids() { for p in $(head -n 1 ${file} 2>/dev/null); do if grep -qsE 'post(gres|master)' /proc/$p/comm; then echo $p; fi; done; }`;
}

function until(condition: string, otherwise: string, seconds = 10): string {
  return `n=0; until ${condition}; do n=$((n + 1)); [ $n -lt ${seconds * 20} ] || ${failWith(otherwise)}; sleep 0.05; done`;
}

const STATES =
  'states() { for p in "$@"; do sed -n "s/^State:.\\(.\\).*/\\1/p" /proc/$p/status 2>/dev/null || true; done; }';
const IS_GONE = '! states $hit | grep -qv Z';
/** A killed process first finishes its writes to the disk. */
const GONE = until(IS_GONE, 'pid $hit is still there', 60);
/** systemd's default, for ExecStop and again for SIGTERM. */
const USUAL_STOP_MS = 180_000;
/** A crash does not stop the units that require a program, so the stop that keeps it down must not either. */
const KEEP_DOWN = 'systemctl stop --job-mode=ignore-dependencies';

function signal(pids: string, name: string, sent: 'KILL' | 'TERM' | 'STOP', command = `kill -${sent} $hit`): string {
  return `${pids}; ${STATES}
hit=$(echo $(pids)); [ -n "$hit" ] || ${failWith(`${NOTHING_TO_HIT} process ${name}`)}
echo "hit $hit"; ${stamp('before')}; ${command}; ${stamp('after')}`;
}

/** @throws NotPossibleError for a program that the host could not start again. */
export function unitOf({ name, unit, controls }: RunningProgram): string {
  if (controls?.refusal !== undefined) throw notOnHosts(`${controls.title} ${controls.refusal}`);
  if (unit === undefined) throw notOnHosts(`${name} has no systemd service of its own, by which to start it again`);
  return shellQuoted(unit);
}

/** The units of those programs that no other supervisor runs. @throws as `unitOf` */
function unitsOf(programs: readonly RunningProgram[]): string {
  const isSupervised = ({ controls }: RunningProgram): boolean =>
    controls?.supervisor !== undefined && controls.refusal === undefined;
  return programs
    .filter((program) => !isSupervised(program))
    .map(unitOf)
    .join(' ');
}

function lines(...scripts: (string | false | undefined)[]): string {
  return scripts.filter(Boolean).join('\n');
}

/** As `pidsOf`, also after a restart. */
function pidsOfAnyStart(program: RunningProgram): string {
  const { controls } = program;
  if (!controls) return pidsOf(program);
  // An entrypoint may give it other options at each start. No second one of its kind runs there, or it was refused.
  const argv = program.argv.slice(0, program.argv[1]?.startsWith('-') ? 1 : 2);
  return pidsOf({ ...program, argv, controls: { ...controls, isForked: false } });
}

/** The lapse of a fault that keeps programs down. One that was hit may still be shutting down. */
export function startedAgain(programs: readonly RunningProgram[]): string {
  const said = (program: RunningProgram): string =>
    `${pidsOfAnyStart(program)}; if ${IS_GONE} && [ -n "$(pids)" ]; then echo "something else had started ${program.name}"; fi`;
  return lines(STATES, ...programs.map(said));
}

/** What encloses a program may run on without it, so only the program's own process counts. */
function restoringEnclosed(program: RunningProgram, controls: Controls): Pick<HostAction, 'undo' | 'left'> {
  const { title, supervisor } = controls;
  const pids = pidsOfAnyStart(program);
  const [runs, missing] = ['[ -n "$(pids)" ]', `${program.name} does not run in ${title}`];
  const revive =
    supervisor && `(${until(runs, '', 3)}) >/dev/null || if ${supervisor.hasStarted}; then ${supervisor.restart}; fi`;
  return {
    undo: lines(pids, revive, until(runs, missing, 15)),
    left: `${pids}; ${runs} || echo "${missing}"`,
  };
}

/**
 * Starts the programs that do not run, and the units that have stopped with them. It does not wait for a unit: a member
 * of a DCS is ready only with a majority.
 */
export function restoring(
  programs: readonly RunningProgram[],
): Required<Pick<HostAction, 'undo' | 'left' | 'hits' | 'alsoStops'>> {
  const units = unitsOf(programs);
  const enclosed = programs.flatMap((program) =>
    program.controls ? restoringEnclosed(program, program.controls) : [],
  );
  const alsoStops = [...new Set(programs.flatMap(({ dependants = [] }) => dependants))].filter((name) =>
    programs.every(({ unit }) => unit !== name),
  );
  const others = alsoStops.map(shellQuoted).join(' ');
  const runs = 'systemctl show -p MainPID "$unit" | grep -q "=[1-9]"';
  // Without that mode, a target would also start what was stopped on purpose.
  const startOthers = others && `; systemctl start --no-block --job-mode=ignore-requirements -- ${others}`;
  const othersLeft =
    others && `\nfor unit in ${others}; do systemctl is-active -q -- "$unit" || echo "$unit does not run"; done`;
  return {
    undo: lines(
      ...programs.map(({ controls }) => controls?.supervisor?.start),
      units &&
        `systemctl reset-failed -- ${`${units} ${others}`.trim()} 2>/dev/null || true; systemctl start --no-block ${units}${startOthers}
for unit in ${units}; do ${until(runs, '$unit does not start')}; done`,
      ...enclosed.map(({ undo }) => undo),
    ),
    left: lines(
      units && `for unit in ${units}; do ${runs} || echo "$unit does not run"; done${othersLeft}`,
      ...enclosed.map(({ left }) => left),
    ),
    hits: programs,
    alsoStops,
  };
}

/** The kernel kills PostgreSQL when PID 1 of its namespace ends, which a killed Patroni may be or bring about. */
const AWAIT_SERVER = `[ -z "$server" ] || for n in $(seq 60); do
  states $server | grep -qv Z || { restart="$restart; ${ENDED_WITH_IT}"; break; }; sleep 0.05
done`;

/** A signal that ends a program. What follows is up to its unit. */
export function endProgram(program: RunningProgram, sent: 'KILL' | 'TERM'): HostAction {
  const restored = restoring([program]);
  const unit = unitsOf([program]);
  const { title, supervisor } = program.controls ?? {};
  const gone = `echo "proof pid $hit gone; "${title ? shellQuoted(title) : unit}" has $restart"`;
  // The settings of a unit say nothing of what a supervisor inside the enclosure does.
  const policy = title && shellQuoted(supervisor?.policy ?? `the unit ${program.unit ?? ''}`);
  const restart = `restart=${policy ?? `$(echo $(systemctl show -p Restart,KillMode ${unit}))`}`;
  const signalled = signal(pidsOf(program), program.name, sent);
  if (sent === 'KILL') {
    const hasServer = program.controls && program.name === 'patroni';
    const server = hasServer && `${postmasterOf(program)}; server=$(pids)`;
    const inject = lines(server, signalled, restart, GONE, hasServer && AWAIT_SERVER, gone);
    return { inject, ...restored, awaitsSupervisor: true };
  }
  const { stopMs = USUAL_STOP_MS } = program;
  // A start does nothing while the old process still shuts down, and the program would then stay down.
  const ending = shellQuoted(`/run/patroni-chaos.ending.${program.unit ?? title ?? ''}`);
  return {
    ...restored,
    inject: `${pidsOf(program)}; pids > ${ending}; ${restart}
${signalled}
end=$(($(date +%s) + ${Math.ceil(stopMs / 1000)})); until ${IS_GONE} || [ "$(date +%s)" -ge $end ]; do sleep 0.05; done
if ${IS_GONE}; then ${gone}; else echo "proof pid $hit got SIGTERM, and has not ended within ${Math.ceil(stopMs / 1000)} s"; fi`,
    undo: `${pidsOf(program)}
if pids | grep -qsxFf ${ending} 2>/dev/null; then ${supervisor?.restart ?? `systemctl restart --no-block ${unit}`}; fi; rm -f ${ending}
${restored.undo}`,
    stopMs,
    awaitsSupervisor: true,
  };
}

/** A signal that ends a program that has no unit. */
export function endScript(program: RunningProgram, sent: 'KILL' | 'TERM'): string {
  return `${signal(pidsOf(program), program.name, sent)}\n${GONE}\necho "proof pid $hit gone"`;
}

/** SIGKILL of a program. The stop of its unit cancels a restart. */
export function keepProgramDown(program: RunningProgram): HostAction {
  const unit = unitsOf([program]);
  const inject = `${lines(signal(pidsOf(program), program.name, 'KILL', program.controls?.kill), unit && `${KEEP_DOWN} ${unit}`)}
${GONE}
[ -z "$(pids)" ] || ${failWith('it runs again')}
echo "proof pid $hit gone; "${unit || shellQuoted(program.controls?.title ?? '')}" stays down"`;
  return {
    inject,
    ...restoring([program]),
    lapse: startedAgain([program]),
    keepsDown: true,
    stopMs: program.stopMs ?? USUAL_STOP_MS,
  };
}

/** The commands of an orderly stop. `title` is a word of the shell, and `limit` a text in double quotes. */
function stopOf(
  program: RunningProgram,
): Record<'stop' | 'title' | 'wasKilled' | 'limit', string> & { stopMs: number } {
  const { supervisor } = program.controls ?? {};
  if (supervisor) {
    const { stop, stopTitle, wasKilled, stopMs } = supervisor;
    const limit = `${stopMs / 1000}s`;
    return { stop: `sh -ec ${shellQuoted(stop)}`, title: shellQuoted(stopTitle), wasKilled, limit, stopMs: 2 * stopMs };
  }
  const unit = unitOf(program);
  return {
    stop: `systemctl stop ${unit}`,
    title: `"systemctl stop "${unit}`,
    wasKilled: `[ "$(systemctl show -p Result ${unit})" = Result=timeout ]`,
    limit: `$(systemctl show -p TimeoutStopUSec ${unit} | cut -d= -f2)`,
    stopMs: program.stopMs ?? USUAL_STOP_MS,
  };
}

/** A stop or a restart, with the program's own stop timeout. The judge reads the proof (`killedAfterMs`). */
export function stopProgram(program: RunningProgram, command: 'stop' | 'restart'): HostAction {
  const { stop, title, wasKilled, limit, stopMs } = stopOf(program);
  // 124: only our wait has ended. The stop goes on, and is the fault all the same.
  const inject = `${pidsOf(program)}; ${STATES}
hit=$(echo $(pids)); [ -n "$hit" ] || ${failWith(`${NOTHING_TO_HIT} process ${program.name}`)}
echo "hit $hit"; began=$(date +%s%N); ${stamp('before')}; ${stamp('after')}
code=0; timeout ${Math.ceil(stopMs / 1000) + 5} ${stop} || code=$?
tenths=$((($(date +%s%N) - began) / 100000000)); took="after $((tenths / 10)).$((tenths % 10)) s"
case $code in 0) ${GONE};; 124) ;; *) exit $code;; esac
if [ $code = 124 ]; then echo "proof "${title}" still hangs $took"
elif ${wasKilled}
then echo "proof killed after ${limit}: it did not stop in time, and ended $took"
else echo "proof stopped gracefully by "${title}" $took"; fi`;
  const restored = restoring([program]);
  if (command === 'stop') return { inject, ...restored, lapse: startedAgain([program]), keepsDown: true, stopMs };
  return { inject: `${inject}\n${restored.undo}`, ...restored, stopMs };
}

/** SIGSTOP of a program, or of the postmaster of a Patroni. */
export function freezeProgram(program: RunningProgram, which: 'itself' | 'postmaster' = 'itself'): HostAction {
  const pids = which === 'itself' ? pidsOf(program) : postmasterOf(program);
  const name = which === 'itself' ? program.name : which;
  return {
    inject: `${signal(pids, name, 'STOP')}
${until('! states $hit | grep -qv T', 'pid $hit is not stopped', 60)}
echo "proof pid $hit stopped (state T)"`,
    undo: `${pids}; for p in $(pids); do kill -CONT $p || true; done`,
    left: `${pids}; ${STATES}; if states $(pids) | grep -q T; then echo "${name} is stopped"; fi`,
    // One that is gone was ended by its supervisor or a watchdog, which is their answer to the fault.
    lapse: `${STATES}; if states $hit | grep -q '[RSD]'; then echo "something else had continued ${name}"; fi`,
    hits: [program],
    ...(which === 'postmaster' && { hitsPostgres: true }),
  };
}

/** SIGKILL of the postmaster, which Patroni starts again. */
export function crashPostgres(patroni: RunningProgram): HostAction {
  const inject = `${signal(postmasterOf(patroni), 'postmaster', 'KILL')}\n${GONE}\necho "proof pid $hit gone"`;
  return { inject, undo: 'true', left: 'true', hitsPostgres: true };
}

/** A signal to every process of these programs' units. PostgreSQL runs in that of its Patroni. */
export function signalAllScript(programs: readonly RunningProgram[], sent: 'STOP' | 'CONT' | 'KILL'): string {
  const units = unitsOf(programs.filter(({ controls }) => !controls));
  const enclosed = programs.flatMap(({ controls }) => (controls ? `kill -${sent} $(${controls.processes})` : []));
  const commands = [...enclosed, ...(units ? [`systemctl kill -s ${sent} ${units}`] : [])];
  return commands.map((command) => `${command} 2>/dev/null || true`).join('; ');
}

/** SIGKILL of all processes of these programs, PostgreSQL's too, which then stay down. */
export function killAllScript(programs: readonly RunningProgram[]): string {
  const units = unitsOf(programs);
  const patroni = programs.find(({ name, controls }) => name === 'patroni' && !controls);
  const enclosed = programs.flatMap(({ controls }) => controls?.kill ?? []);
  const postgres = patroni
    ? `${postmasterOf(patroni)}; for p in $(pids); do hit="$hit $p $(pgrep -P $p || true)"; done`
    : '';
  const ofUnits = `${STATES}
hit=$(systemctl show -p MainPID ${units} | sed -n 's/^MainPID=\\([1-9]\\)/\\1/p')
${postgres}
kill -KILL $hit 2>/dev/null || true; ${signalAllScript(programs, 'KILL')}
${KEEP_DOWN} ${units}
${GONE}`;
  return lines(...enclosed, units && ofUnits);
}
