import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { formatList } from '../../core/words.js';
import { formatNodes, withPlace } from '../../deployment/describe.js';
import { byHand, type Edit } from '../../cluster/source/edit.js';
import { covers, inLayout, type FileNode, type Files } from '../../deployment/files.js';
import { caveat, requirement } from '../../deployment/fix.js';
import type { Login } from '../../cluster/topology/layout.js';
import { STAYS_OUT, type Subject, cannotStream, type Symptom, fileRule } from '../rule.js';
import { findLogins, judgeFailedLogins } from '../hba.js';
import { needsPassword } from '../../deployment/programs/patroni/layout/logins.js';

/** The symptoms of failsafe calls that are refused. */
function listFailsafeSymptoms(isOfEveryLeader: boolean): Symptom[] {
  return [
    { harm: 'outage', when: ['dcs-gone'], lastsUntilHeal: true, ...(isOfEveryLeader && { isExpected: true }) },
    { harm: 'outage', when: ['dcs-member-gone'], unless: ['leader-gone'], lastsUntilHeal: true },
    { harm: 'failover', when: ['dcs-gone', 'dcs-stalls'] },
  ];
}

/** The nodes whose login is not the most common one. */
function differing(nodes: readonly FileNode[], loginOf: (node: FileNode) => Login | undefined): FileNode[] {
  const keys = nodes.map((node) => JSON.stringify(loginOf(node) ?? null));
  const countOf = (key: string): number => keys.filter((one) => one === key).length;
  const [usual] = keys.toSorted((a, b) => countOf(b) - countOf(a));
  return nodes.filter((_node, index) => keys[index] !== usual);
}

/** What follows when a login fails, the most severe first. */
const HARM_OF_LOGIN = {
  patroni: 'Patroni cannot log in to its own PostgreSQL',
  replication: 'such a node cannot stream',
  rewind: 'pg_rewind cannot log in, so an old primary stays on its own timeline',
  timeline: 'Patroni cannot read the timeline of its own replica',
};

function findPasswordLogins(files: Files, { promises }: Subject): ReturnType<typeof findLogins> {
  return (Object.keys(HARM_OF_LOGIN) as (keyof typeof HARM_OF_LOGIN)[])
    .flatMap((purpose) => (purpose !== 'rewind' || promises.rejoins ? findLogins(files, purpose) : []))
    .filter((login) => needsPassword(files.layout, { ...login, to: login.to.name }));
}

export const noPassword = fileRule('no-password', (files, subject) => {
  const failed = findPasswordLogins(files, subject).filter(
    ({ caller, role }) => files.layout.nodes[caller]?.postgres?.accounts?.[role]?.password === null,
  );
  if (!failed[0]) return undefined;
  const { purpose, role, caller } = failed[0];
  const nodes = formatNodes(
    files.nodes.filter(({ name }) => failed.some((one) => one.caller === name && one.role === role)),
  );
  const stopsNode = purpose === 'patroni' || purpose === 'replication';
  return {
    title: 'An account lacks the password that pg_hba asks for',
    severity: stopsNode ? 'no-failover' : 'outage',
    text: `the ${role} account of ${nodes} has no password, and pg_hba asks for one: ${HARM_OF_LOGIN[purpose]}`,
    cause: inLayout({ name: caller }, `postgres.accounts.${role}`),
    logged: /no password supplied|\.accounts\./,
    symptoms: stopsNode ? cannotStream(subject) : STAYS_OUT,
    ...judgeFailedLogins(files, subject, failed),
    fix: {
      edits: [
        byHand(`write the role's password into \`postgresql.authentication.${role}\` on ${nodes}, and reload Patroni`),
      ],
      preconditions: [
        requirement(
          'The role has that password. If it has none, set one with `\\password` in psql on the primary: Patroni does not.',
        ),
      ],
      cost: 'With the password, the role can log in from every host that pg_hba admits.',
    },
  };
});

export const loginsDiffer = fileRule('logins-differ', (files, subject) => {
  const wrong = (['superuser', 'replication', 'rewind'] as const).flatMap((role) => {
    const loginOf = ({ postgres }: FileNode): Login | undefined =>
      postgres?.accounts?.[role]?.password === null ? undefined : postgres?.accounts?.[role];
    return differing(files.nodes.filter(loginOf), loginOf).map((node) => {
      const cause = inLayout(node, `postgres.accounts.${role}`);
      // Another user may be a second role that exists.
      const hasSameUser = files.nodes.every((one) => loginOf(one)?.user === loginOf(node)?.user);
      const failed = findPasswordLogins(files, subject).filter(
        (one) => hasSameUser && one.caller === node.name && one.role === role,
      );
      return { cause, failed, text: withPlace(files, `the ${role} account of ${node.label}`, cause) };
    });
  });
  if (!wrong[0]) return undefined;
  return {
    title: 'The logins of PostgreSQL differ among the nodes',
    severity: 'no-failover',
    text: `the user or password in ${formatList(wrong.map(({ text }) => text))} differs from the other files: all nodes share the roles that the first leader made, so one of the logins can fail`,
    cause: wrong[0].cause,
    logged: /password|role "\w+" does not exist|to start WAL ?sender/i,
    symptoms: cannotStream(subject),
    ...judgeFailedLogins(
      files,
      subject,
      wrong.flatMap(({ failed }) => failed),
    ),
    fix: {
      edits: [byHand('write the same accounts into every file, and reload Patroni')],
      preconditions: [requirement('You have tried with psql which user and password the leader takes.')],
      cost: 'Patroni does not change the role. With the wrong password in all files, all replicas lose the leader.',
    },
  };
});

export const restLoginsDiffer = fileRule('rest-logins-differ', (files, { promises }) => {
  // Patroni calls the others with the login of `ctl`, where it has one (request.py).
  const callers = files.nodes.filter(({ rest, written }) => rest && !valueAt(written, ['ctl', 'authentication']));
  const wrong = differing(callers, ({ rest }) => rest?.login);
  if (!wrong[0]) return undefined;
  return {
    title: 'The logins of the REST API differ among the nodes',
    severity: promises.writesWithoutDcs ? 'outage' : 'advice',
    text: `restapi.authentication of ${formatNodes(wrong)} differs from the other files: the nodes refuse each other's calls, so failsafe mode and patronictl fail between them`,
    cause: { of: 'node', node: wrong[0].name, path: ['restapi', 'authentication'] },
    symptoms: promises.writesWithoutDcs
      ? listFailsafeSymptoms(files.nodes.every((node) => callers.includes(node) && node.rest?.login))
      : [],
    fix: {
      edits: [byHand('write the same restapi.authentication into every file, and send each Patroni a SIGHUP')],
      preconditions: [requirement('Your scripts that call the API have that login.')],
      cost: 'The other login stops working.',
    },
  };
});

/**
 * POST /failsafe ignores allowlist_include_members since 4.0 (#3113). Before, that option alone refused the call,
 * since the members come from the DCS (api.py, check_access).
 */
export const failsafeRefused = fileRule('failsafe-refused', (files, { configuration: { patroni, version } }) => {
  const refusedBy = ({ name, rest }: FileNode): FileNode[] => {
    const list = rest?.allowlist ?? (rest?.allowsMembers && !isSince(version, '4.0') ? [] : ['all']);
    return files.nodes.filter((one) => one.name !== name && one.mayLead && !covers(files, list, one.name));
  };
  const refusing = files.nodes.filter((node) => refusedBy(node).length > 0);
  const [first] = refusing;
  if (!patroni.failsafeMode || !first) return undefined;
  const leaders = files.nodes.filter((node) => refusing.flatMap(refusedBy).includes(node));
  const members = first.rest?.allowsMembers ? '; allowlist_include_members does not count for that call' : '';
  return {
    title: 'The REST API refuses the calls of failsafe mode',
    severity: 'outage',
    text: `restapi.allowlist of ${formatNodes(refusing)} refuses the failsafe call of ${formatNodes(leaders)}: without its DCS, such a leader stops taking writes${members}`,
    cause: inLayout(first, first.rest?.allowlist ? 'rest.allowlist' : 'rest.allowsMembers'),
    symptoms: listFailsafeSymptoms(files.nodes.every((node) => !node.mayLead || leaders.includes(node))),
    fix: {
      // With the node itself, or patronictl on a node would be admitted by all but its own.
      edits: refusing.map((node) => {
        const own = covers(files, node.rest?.allowlist ?? [], node.name) ? [] : [node];
        return allow(
          files,
          node,
          files.nodes.filter((one) => [...refusedBy(node), ...own].includes(one)),
        );
      }),
      preconditions: [caveat('The nodes call each other from these addresses, and not through NAT.')],
      cost: 'These hosts may make every call of the API, also a restart or a failover.',
    },
  };
});

function allow({ names }: Files, { name, label, rest }: FileNode, callers: readonly FileNode[]): Edit {
  const value = callers.flatMap((one) => names[one.name] ?? []);
  if (value.length < callers.length)
    return byHand(`add ${formatNodes(callers)} to \`restapi.allowlist\` of ${label}, and send its Patroni a SIGHUP`);
  const twin = { path: ['rest', 'allowlist'], value: [...callers.map((one) => one.name), ...(rest?.allowlist ?? [])] };
  return { of: 'node', node: name, path: ['restapi', 'allowlist'], value, inLayout: twin };
}
