import { shellQuoted } from '../../core/shell.js';
import { failWith } from '../../core/command-failure.js';

/**
 * The guard is a small shell loop on each host of a drill. Its folder is the lock against a second drill, and holds the
 * undo of every fault in force. When the harness stops renewing its lease, the guard runs them. /run is gone after a
 * reboot, and so are the faults.
 */
const GUARD_FOLDER = '/run/patroni-chaos';
export const LEASE_S = 30;
export const RENEW_EVERY_MS = 5000;
/** What a person runs on a host to undo everything at once. */
export const RELEASE_BY_HAND = `sudo sh ${GUARD_FOLDER}/release`;

/** The place and the lease of a guard, which differ in a pod and in tests. */
export interface GuardOptions {
  folder?: string;
  leaseS?: number;
}

/** Newest first. An undo that fails stays, and with it the lock. */
const RELEASE = `d=\${0%/*}; PATH=$PATH:/usr/sbin:/sbin
for undo in $(ls -r "$d/undo"); do sh -e "$d/undo/$undo" && rm -f "$d/undo/$undo"; done
[ -z "$(ls "$d/undo" 2>/dev/null)" ] && rm -rf "$d"`;

/** Goes by the uptime, which no change of the clock moves. */
const GUARD = `d=\${0%/*}; echo $$ > "$d/pid"
while [ "$(cat "$d/pid" 2>/dev/null)" = $$ ]; do
  if [ "$(cut -d. -f1 /proc/uptime)" -ge "$(cat "$d/until")" ]; then cp "$d/owner" "$d.expired"; sh "$d/release" || sleep 10; fi
  sleep 1
done`;

/**
 * Takes the host for `owner`, or renews its lease, and proves that the guard runs. Fails if another run has the host,
 * or if the lease had run out.
 */
export function leaseScript(owner: string, { folder = GUARD_FOLDER, leaseS = LEASE_S }: GuardOptions = {}): string {
  return `d=${shellQuoted(folder)}; me=${shellQuoted(owner)}
if [ "$(cat "$d.expired" 2>/dev/null)" = "$me" ]; then ${failWith('its lease ran out, and it has undone its faults')}; fi
if mkdir -m 700 "$d" 2>/dev/null; then
  echo "$me" > "$d/owner"; mkdir "$d/undo"; rm -f "$d.expired"
  printf '%s\\n' ${shellQuoted(RELEASE)} > "$d/release"
  printf '%s\\n' ${shellQuoted(GUARD)} > "$d/guard"
fi
if [ "$(cat "$d/owner")" != "$me" ]; then ${failWith('another run has it: $(cat "$d/owner")')}; fi
echo $(($(cut -d. -f1 /proc/uptime) + ${leaseS})) > "$d/next.$$"; mv "$d/next.$$" "$d/until"
guarded() { grep -qsF "$d/guard" "/proc/$(cat "$d/pid" 2>/dev/null || echo none)/cmdline"; }
if ! guarded; then
  (exec </dev/null >/dev/null 2>&1; systemd-run --quiet --description='patroni-chaos guard' /bin/sh "$d/guard" ||
    exec env -i PATH="$PATH" setsid sh "$d/guard") &
  for round in $(seq 100); do guarded && break; sleep 0.05; done
  guarded || ${failWith('its guard does not start')}
fi`;
}

/** Leaves an undo with the guard. `name` orders them, so that a later one is run first. */
export function armScript(name: string, undo: string, { folder = GUARD_FOLDER }: GuardOptions = {}): string {
  return `printf '%s\\n' ${shellQuoted(undo)} > ${shellQuoted(`${folder}/undo/${name}`)}`;
}

export const UNDONE_BY_GUARD = 'its guard had undone it';

/** Prints that the guard has run this undo, if it has. */
export function firedScript(name: string, { folder = GUARD_FOLDER }: GuardOptions = {}): string {
  return `[ -e ${shellQuoted(`${folder}/undo/${name}`)} ] || echo '${UNDONE_BY_GUARD}'`;
}

export function disarmScript(name: string): string {
  return `rm -f ${shellQuoted(`${GUARD_FOLDER}/undo/${name}`)}`;
}

/** Undoes what `owner` has armed, and frees the host. Leaves the drill of another owner alone. */
export function releaseScript(owner: string, { folder = GUARD_FOLDER }: GuardOptions = {}): string {
  return `d=${shellQuoted(folder)}; me=${shellQuoted(owner)}
if [ "$(cat "$d/owner" 2>/dev/null)" = "$me" ]; then sh "$d/release"; fi
if [ "$(cat "$d.expired" 2>/dev/null)" = "$me" ]; then rm -f "$d.expired"; fi`;
}

/** Prints the owner of the drill that has the host, if any. */
export const OWNER_SCRIPT = `cat ${GUARD_FOLDER}/owner 2>/dev/null || true`;
