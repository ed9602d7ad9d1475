import { readTags } from '../../../cluster/components/patroni/tags.js';
import { shellQuoted } from '../../../core/shell.js';
import { hasApplyDelay } from '../../config/apply-delay.js';
import { controlOf, patronictl } from './machines.js';
import { words, type Instruction } from './shell.js';
import { UNKNOWN_SCOPE, type Site } from './site.js';

/** The checks of which cluster this is, and of the state of its members. */

/** Prints one row for each member. In patronictl's own TSV, the columns vary and a value can have several lines. */
const PRINT_MEMBERS =
  'import json, sys; [print(*[", ".join(str(m.get(k, "")).splitlines()) for k in ' +
  '("Cluster", "Member", "Role", "State", "TL", "Pending restart", "Pending restart reason", "Group")], sep="\\t") ' +
  'for m in json.loads(sys.stdin.read() or "[]")]';
const IS_UP = '$4 ~ /^(running|streaming|in archive recovery)$/';
/** Before 3.0.4, Patroni lists a replica that streams as `running`. */
const OLD_VERSION = String.raw` ([12]\.|3\.0\.[0-3]$)`;

function awk(program: string, options = ''): string {
  return String.raw`awk -F '\t' ${options}${shellQuoted(program)}`;
}

/** The shell functions. `members` leaves its rows in `now`; `members` and `healthy` in that folder are those of step 2. */
export function defineMemberChecks(site: Site): Record<string, string | string[]> {
  const { host, python } = controlOf(site, []);
  const { after } = site.stacks;
  // A delayed replica streams only once it has replayed the WAL that it has.
  const exempt = [...site.labels].flatMap(([node, name]) =>
    hasApplyDelay(after, node) || readTags(after.tags?.[node]).nostream ? ` || $2 == ${JSON.stringify(name)}` : [],
  );
  const follows = `$4 == "streaming" || old && $5 == tl${exempt.join('')}`;
  const healthy = `NR == FNR { if ($3 ~ /Leader/) { led = 1; tl = $5 }; next } led && ${IS_UP} && ($3 ~ /Leader/ || ${follows}) { print $2 }`;
  return {
    members: `test "\${read_once-}" || ${patronictl(site, ['list', '-f', 'json'])} | ${words('send', host, ...python, '-c', PRINT_MEMBERS)} > "$saved/now" && grep . "$saved/now"`,
    is_cluster: [
      'scope=$1 size=$2; shift 2; members || fail "patronictl lists no member." || exit',
      'test "$(cut -f1 "$saved/now" | sort -u)" = "$scope" || fail "This is not the cluster $scope." || exit',
      `test "$(cut -f8 "$saved/now" | sort -u)" = '${site.identity.group ?? ''}' || fail "The audit has not seen the Citus group of this cluster: audit the files of one group's nodes." || exit`,
      'for name; do cut -f2 "$saved/now" | grep -qxF -e "$name" || fail "The member $name is missing." || exit; done',
      'test "$size" = any || test "$(grep -c . "$saved/now")" -le "$size" || fail "The audit knew only $size members."',
    ],
    // A member without data has no system identifier yet.
    belongs: [
      'host=$1; shift; seen=$(status_of "$host") || fail "No answer from the Patroni of $host: see its address in status_of." || exit',
      'for pair; do case $seen in *"$pair"*) ;; *"${pair%%:*}"*) fail "The Patroni of $host does not say $pair." || exit ;; esac; done',
    ],
    all_up: `members | ${awk(`!(${IS_UP}) { down++ } $3 ~ /Leader/ { led++ } END { exit down || !led }`)} || fail 'A member is down, or there is no leader.'`,
    healthy: [
      `old=0; grep -qw streaming "$saved/now" || old=$(${patronictl(site, ['version'])} | grep -Ec '${OLD_VERSION}')`,
      `${awk(healthy, '-v old="$old" ')} "$saved/now" "$saved/now"`,
    ],
    are_healthy: String.raw`names=$(sort -u | grep -vxF -e "$(healthy < /dev/null)" | tr '\n' ' '); test -z "$names" || fail "Neither the leader nor streaming from it: $names"`,
    all_healthy: 'members && cut -f2 "$saved/now" "$saved/members" | are_healthy',
    healthy_again: 'if test -e "$saved/healthy"; then members && are_healthy < "$saved/healthy"; else all_healthy; fi',
    has_replica: `members && test "$(healthy | grep -c .)" -gt 1 || fail 'No replica streams.'`,
    none_pending: `members | ${awk('$6 && $3 !~ except { print; pending++ } END { exit pending || !NR }', '-v except="${1:-none}" ')} || fail 'A member waits for a restart.'`,
    no_old_pending: [
      `members | ${awk('$6 { print $2 " waits for a restart" ($7 ? " for " $7 : "") }')} > "$saved/pending"`,
      'test -s "$saved/pending" || exit 0; cat "$saved/pending" >&2; accepted pending ||',
      "fail 'The steps would put that in force too, and the rollback does not undo it. To go on all the same, run: accept pending'",
    ],
    no_new_pending: `members | ${awk('!now { was[$2] = $6; next } { rows++ } $6 && !was[$2] { print; pending++ } END { exit pending || !rows }')} "$saved/members" now=1 - || fail 'A member waits for a restart.'`,
    leader: `members | ${awk('$3 ~ /Leader/ { print $2 }')}`,
  };
}

/** The step that stops at another cluster. Each host that a step changes is asked too, since its name may be a guess. */
export function identityStep(site: Site): Instruction {
  const { identity, machines, operations, hosts } = site;
  const { scope, size, members, systemId, group } = identity;
  const changed = operations.flatMap((one) => ('nodes' in one ? one.nodes : []));
  const pairs = [
    // The answer spells a number or an unusual character differently. Step 3 compares each host's scope too.
    ...(/^[\w .:/@-]+$/.test(scope) && Number.isNaN(Number(scope)) ? [`"scope": "${scope}"`] : []),
    ...(systemId ? [`"database_system_identifier": "${systemId}"`] : []),
  ];
  const asked = machines.filter(({ node, host }) => changed.includes(node) || (hosts && host === site.control.host));
  const header = `${patronictl(site, ['list', '--extended'])} | ${words('grep', '-wF', systemId ?? '')}`;
  const text = [
    `Check that this is the audited cluster, by its scope${systemId ? ', its system identifier' : ''} and its members, and that all that later steps overwrite is as audited.`,
    `If it is not, audit it again${hosts ? '' : ', with `--show-config`'}.`,
    ...(scope === UNKNOWN_SCOPE ? [`The audit has not seen the scope: put it in the place of each \`${scope}\`.`] : []),
    'One member has to be the leader, and all others have to stream. If that is what you are fixing, run `accept unhealthy` first.',
  ];
  return {
    text: text.join(' '),
    commands: [
      words('is_cluster', scope, String(size ?? 'any'), ...members),
      ...(systemId && !hosts ? [`{ ${header} || fail 'This cluster has another system identifier.'; }`] : []),
      // The groups of Citus share their scope.
      ...asked.map(({ host, member }) =>
        words(
          'belongs',
          host,
          ...pairs,
          ...(group !== undefined && members.includes(member) ? [`"name": "${member}"`] : []),
        ),
      ),
      'cp "$saved/now" "$saved/members"',
      '{ accepted unhealthy || cut -f2 "$saved/now" | are_healthy || { $passed && soon all_healthy; }; }',
      'test -s "$saved/now" && healthy > "$saved/healthy"',
    ],
  };
}
