import { shellQuoted } from '../../../core/shell.js';
import { defineComposeFunctions } from './compose-steps.js';
import { DRIFT_FUNCTIONS } from './drift-step.js';
import { controlOf, patronictl } from './machines.js';
import { defineMemberChecks } from './member-checks.js';
import { localWord, PROXY, words, type ScriptStep } from './shell.js';
import type { Site } from './site.js';
import { PRINT_VALUES } from './values.js';

/** The shell functions that the steps call. They have no comment and no tab, which an interactive shell may misread. */

/** The name of a file's copy as the runbook wrote it. */
export function writtenCopy(backup: string): string {
  return backup.replace('before', 'after');
}

/** Not every host has fuser. In a container, root does not see the open files of other users. */
const IS_FREE =
  'for fd in /proc/[0-9]*/fd/*; do for device; do if [ "$fd" -ef "$device" ]; then echo "$fd has $device open" >&2; exit 1; fi; done; done';
const IS_OPEN = 'for fd in /proc/[0-9]*/fd/*; do [ "$fd" -ef "$1" ] && exit; done';

function definitionsOf(site: Site): Record<string, string | string[]> {
  const { machines, backup } = site;
  const { host, python } = controlOf(site, []);
  const [before, after] = [`"$f.${backup}"`, `"$f.${writtenCopy(backup)}"`];
  // Writing into the old file keeps its owner, mode and links.
  const replace = `f=$1; shift; cp -p "$f" ${after} && "$@" > ${after} && cp -p "$f" ${before} && cat ${after} > "$f"`;
  const restore = `f=$1; test ! -e ${before} || { { cmp -s "$f" ${before} || cmp "$f" ${after}; } && cp -p ${before} "$f" && rm -f ${before} ${after}; }`;
  // The copies of a file that a container mounts lie outside it.
  const mounted = (site.compose ? site.changed : []).map(
    ({ path }) => `on "$1" cat "$2" | cmp -s - ${localWord(`${path}.${writtenCopy(backup)}`)}`,
  );
  return {
    send: ['host=$1; shift; line=$(quoted "$@"); case $host in', ...site.logins, 'esac'],
    proxies: words('echo', ...site.proxyHosts),
    live: `if [ "\${read_once-}" ]; then cat "$saved/show-config"; else ${patronictl(site, ['show-config'])}; fi | ${words('send', host, ...python, '-c', PRINT_VALUES)} "$@"`,
    apply: String.raw`sed 's/^/--set=/' | tr '\n' '\0' | ${words('send', host, 'xargs', '-0', ...controlOf(site, ['edit-config', '--force']).patronictl)}`,
    ...defineMemberChecks(site),
    ...DRIFT_FUNCTIONS,
    status_of: [
      'case $1 in',
      ...machines.map((one) => `${words(one.host)}) ${words('on', one.host, ...one.status)} ;;`),
      'esac',
    ],
    quoted: String.raw`for word; do case $word in *\'*) word=$(printf '%s\n' "$word" | sed "s/'/'\\\\''/g") ;; esac; printf "'%s' " "$word"; done`,
    on: 'send "$@" < /dev/null',
    step: 'test "$(cat "$saved/due")" = "$1"',
    allow: 'echo "$1" > "$saved/due"',
    fail: 'echo "$*" >&2; false',
    stopped: [
      "if noted pausing; then echo 'The cluster may still be on pause, without failover.' >&2; fi",
      'fail "STOPPED. The step that is due: $(cat "$saved/due")"',
    ],
    by_hand: 'echo "$1" > "$saved/next"; fail "Do this step by hand, then run: allow $1"',
    accept: 'touch "$saved/$1" && cp "$saved/$1" "$saved/$1.accepted"',
    accepted: 'cmp -s "$saved/$1" "$saved/$1.accepted"',
    note: 'touch "$saved/$1.begun" "$saved/change.begun"',
    noted: 'test -e "$saved/$1.begun"',
    forget: 'rm -f "$saved/$1.begun"',
    soon: 'end=$(($(date +%s) + 90)); while [ $(date +%s) -lt $end ]; do "$@" > /dev/null 2>&1 && exit; sleep 2; done; "$@" || fail "Gave up: $*"',
    says: 'host=$1; shift; status_of "$host" | grep "$@" || fail "The status of $host fails: grep $*"',
    leader_last: String.raw`leader=$(leader); printf '%s\n' "$@" | grep -vxF -e "$leader"; printf '%s\n' "$@" | grep -xF -e "$leader"`,
    paused: "live pause | grep -Evq '=(null|false)$'",
    not_paused: "live pause | grep -Eq '=(null|false)$' || fail 'The cluster is paused, or does not answer.'",
    live_is: [
      String.raw`live $(printf '%s\n' "$@" | cut -d= -f1) > "$saved/live" && printf '%s\n' "$@" | diff - "$saved/live" ||`,
      "fail 'The live values (>) are not the expected ones (<).'",
    ],
    is_back: 'live $(cut -d= -f1 "$saved/$1") | diff "$saved/$1" -',
    put_back: 'name=$1; shift; is_back "$name" > /dev/null || { live_is "$@" && apply < "$saved/$name"; }',
    prints:
      'expected=$1; shift; seen=$(on "$@") && test "$seen" = "$expected" || fail "Expected $expected, got $seen: $*"',
    is_free: `host=$1 user=$2; shift 2; for as in root "$user"; do on "$host" runuser -u "$as" -- sh -c ${shellQuoted(IS_FREE)} sh "$@" || exit; done`,
    has_open: `on "$1" runuser -u "$2" -- sh -c ${shellQuoted(IS_OPEN)} sh "$3"`,
    is_ours: String.raw`host=$1 file=$2; shift 2; on "$host" test ! -e "$file" || printf '%s\n' "$@" | send "$host" cmp - "$file"`,
    add_drop_in: [
      'is_ours "$@" && host=$1 file=$2 && shift 2 && on "$host" mkdir -p "${file%/*}" &&',
      String.raw`printf '%s\n' "$@" | send "$host" tee "$file" && on "$host" systemctl daemon-reload`,
    ],
    remove_drop_in: 'is_ours "$@" && on "$1" rm -f "$2" && on "$1" systemctl daemon-reload',
    replace: `host=$1; shift; send "$host" sh -c ${shellQuoted(replace)} sh "$@"`,
    keep_inode: `f=$1; mv ${before} "$f" && cp -p "$f" ${before} && cat ${after} > "$f"`,
    replaced: [`on "$1" cmp -s "$2" "$2.${writtenCopy(backup)}"`, ...mounted].join(' || '),
    ...(site.compose && defineComposeFunctions(site, site.compose)),
    restore: `on "$1" sh -c ${shellQuoted(restore)} sh "$2"`,
  };
}

/** The first step. It defines the functions that the others call, and is harmless at any time. */
export function functionsStep(site: Site, others: readonly ScriptStep[]): ScriptStep {
  const all = Object.entries(definitionsOf(site)).map(([name, body]) => ({
    name,
    code: typeof body === 'string' ? `${name}() ( ${body} )` : `${name}() (\n  ${body.join('\n  ')}\n)`,
  }));
  const calledBy = (code: string): typeof all => all.filter(({ name }) => new RegExp(`\\b${name}\\b`).test(code));
  // The operator calls `accept`.
  const used = new Set(
    calledBy(
      others
        .flatMap(({ commands }) => commands)
        .concat('accept')
        .join('\n'),
    ),
  );
  // A set also visits what is added meanwhile.
  for (const { code } of used) for (const one of calledBy(code)) used.add(one);
  const proxies = site.proxies.flatMap(({ host, name }) =>
    host?.startsWith(PROXY) ? ` \`${host}\` stands for the host of ${name}.` : [],
  );
  const guesses =
    site.hosts || site.compose
      ? ''
      : ` A member's name stands for its host: put your own logins into \`send\`${[...used].some(({ name }) => name === 'proxies') ? `, and all hosts of HAProxy in the place of \`${PROXY}\`` : ''}.`;
  return {
    text: `Define the functions that the steps call. This changes nothing in the cluster.${guesses}${site.hosts ? '' : proxies.join('')}`,
    commands: [
      `saved=${localWord(site.saved)}`,
      ...all.filter((one) => used.has(one)).map(({ code }) => code),
      'mkdir -p -m 700 "$saved" && touch "$saved/members" && { test -e "$saved/due" || allow 2; }',
    ],
  };
}
