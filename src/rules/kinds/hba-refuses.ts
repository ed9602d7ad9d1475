import { formatList } from '../../core/words.js';
import { formatNodes, nameOf } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout, type FileNode, type Files } from '../../deployment/files.js';
import { caveat, requirement } from '../../deployment/fix.js';
import {
  admit,
  describeHba,
  refusalOf,
  assumeUnedited,
  findLogins,
  isRejectedByLine,
  judgeFailedLogins,
} from '../hba.js';
import {
  cannotStream,
  inAnyDrill,
  LASTING_OUTAGE,
  judgeLackOfRewind,
  STAYS_DIVERGED,
  STAYS_OUT,
  type Problem,
  type Found,
  type Subject,
  type Symptom,
  fileRule,
} from '../rule.js';
import { judgeTakeover } from '../takeover.js';

const REFUSED_REPLICATION = /pg_hba\.conf.*replication connection/;
const REFUSED_REWIND = /pg_hba\.conf.*host "(?!127\.|::1|\[local).*database "/;

function hbaRule(
  name: string,
  needed: (files: Files, subject: Subject) => ReturnType<typeof findLogins>,
  harm: (callers: string) => string,
  shows: Pick<Found, 'title' | 'severity' | 'logged' | 'sign'> & { symptoms: (subject: Subject) => readonly Symptom[] },
): Problem {
  return fileRule(name, (files, subject) => {
    const refused = needed(files, subject).filter((one) => refusalOf(files, one));
    const [first] = refused;
    if (!first) return undefined;
    const callers = formatList(refused.map(({ from }) => nameOf(files, from).replace(/^(loopback|socket)$/, 'the $1')));
    const purpose = first.database === 'replication' ? 'for replication' : 'to the database postgres';
    const since = first.to.postgres?.hbaFrom === 'bootstrap' ? 'as bootstrap wrote it, ' : '';
    const ipv6 =
      first.from === 'loopback' ? [caveat('Where localhost is ::1 too, you add the same line for ::1/128.')] : [];
    const isRejected = refused.some((one) => isRejectedByLine(files, one));
    const text = `${since}pg_hba of ${formatNodes(refused.map(({ to }) => to))} does not admit ${nameOf(files, first.user)} from ${callers} ${purpose}: ${harm(callers)}`;
    // A pg_hba that only bootstrap wrote may have been replaced since.
    const isCertain = first.purpose === 'rewind' && first.to.postgres?.hbaFrom !== 'bootstrap';
    const ruling = isCertain ? judgeLackOfRewind(subject, text) : { text };
    return {
      title: shows.title,
      severity: shows.severity,
      ...ruling,
      cause: refusalOf(files, first),
      logged: shows.logged,
      sign: shows.sign,
      ...judgeFailedLogins(files, subject, refused),
      symptoms: shows.symptoms(subject),
      fix: {
        edits: admit(files, refused),
        preconditions: [
          caveat('The account has the password that Patroni is given.'),
          requirement('No line of pg_hba shuts the account out on purpose.', !isRejected),
          ...ipv6,
        ],
        cost: 'Any program on that host that has the password gets all rights of the account, and so can read all data.',
      },
    };
  });
}

const invalidLine = fileRule('hba-invalid', (files, subject) => {
  const indexIn = (node: FileNode): number => node.postgres?.hba?.findIndex(({ method }) => method === 'invalid') ?? -1;
  const wrong = files.nodes.filter((node) => indexIn(node) >= 0);
  if (!wrong[0]) return undefined;
  return {
    title: 'PostgreSQL cannot read a line of pg_hba',
    severity: 'outage',
    text: `pg_hba of ${formatNodes(wrong)} has a line that PostgreSQL cannot read: it keeps its old rules at a reload, and does not start again`,
    cause: inLayout(wrong[0], `postgres.hba.${indexIn(wrong[0])}`),
    ...judgeTakeover(files, subject, () => true, wrong),
    ...assumeUnedited(wrong[0]),
    logged: /could not load \S*pg_hba/,
    symptoms: inAnyDrill('no-cluster', 'stuck'),
    fix: {
      edits: [
        byHand(
          `in ${describeHba(wrong[0])}, correct each line that has an error in \`pg_hba_file_rules\`, and reload before any restart`,
        ),
      ],
      preconditions: [requirement('The other lines in `pg_hba_file_rules` are as you want them.')],
      cost: 'All changes since the last good reload come into force.',
    },
  };
});

export const HBA_RULES = [
  invalidLine,
  hbaRule(
    'hba-patroni',
    (files) => findLogins(files, 'patroni'),
    () => 'Patroni cannot log in to its own PostgreSQL',
    {
      title: 'pg_hba locks Patroni out of its own PostgreSQL',
      severity: 'no-failover',
      sign: 'patroni-locked-out',
      symptoms: () => [...inAnyDrill('no-cluster', 'no-lead'), ...STAYS_OUT, LASTING_OUTAGE],
    },
  ),
  hbaRule(
    'hba-replication',
    (files) => findLogins(files, 'replication'),
    (callers) => `${callers} cannot stream once such a node is the leader`,
    {
      title: 'pg_hba refuses a replica',
      severity: 'no-failover',
      logged: REFUSED_REPLICATION,
      sign: 'replication-refused',
      symptoms: (subject) => [...cannotStream(subject), { harm: 'stuck', when: ['each-node-leads'], isExpected: true }],
    },
  ),
  // Patroni needs this login also to decide on a new copy (postgresql/rewind.py, _check_timeline_and_lsn).
  hbaRule(
    'hba-rewind',
    (files, { promises }) => (promises.rejoins ? findLogins(files, 'rewind') : []),
    () => 'pg_rewind cannot log in, so an old leader stays on its own timeline',
    {
      title: 'pg_hba refuses pg_rewind',
      severity: 'outage',
      logged: REFUSED_REWIND,
      sign: 'rewind-refused',
      symptoms: () => [...STAYS_OUT, STAYS_DIVERGED],
    },
  ),
  hbaRule(
    'hba-timeline',
    (files) => findLogins(files, 'timeline'),
    () => 'Patroni cannot read the timeline of its own replica, and does not rewind a running one that has diverged',
    { title: 'pg_hba keeps Patroni from reading the timeline', severity: 'outage', symptoms: () => STAYS_OUT },
  ),
];
