import { formatNodes } from '../../deployment/describe.js';
import { byHand, type Edit } from '../../cluster/source/edit.js';
import { inLayout, writtenFor } from '../../deployment/files.js';
import { requirement } from '../../deployment/fix.js';
import { STAYS_OUT, fileRule, judgeLackOfRewind } from '../rule.js';

const DIRECTORY = '/run/postgresql';

/** Source: patroni#781, and docs/reference/findings.md#socket-directory. */
export const socketInDataDir = fileRule('socket-in-data-dir', (files, subject) => {
  const nodes = files.nodes.filter(({ postgres }) => postgres?.sockets === 'data-directory');
  if (!nodes[0] || subject.configuration.rewind !== 'rewinds') return undefined;
  // After a reload, Patroni would look for a socket that exists only after the restart.
  const needsSocket = nodes.some((node) =>
    ['use_unix_socket', 'use_unix_socket_repl'].some((key) => writtenFor(files, node, key)),
  );
  const edits = nodes.map(({ name }): Edit => ({
    of: 'node',
    node: name,
    path: ['postgresql', 'parameters', 'unix_socket_directories'],
    value: DIRECTORY,
    inLayout: { path: ['postgres', 'sockets'], value: 'own-directory' },
  }));
  const remedy = `stop one replica at a time, and start it with \`unix_socket_directories: ${DIRECTORY}\` and \`local\` lines in pg_hba for Patroni's accounts, with a password and at the top; switch over for the last`;
  return {
    title: 'A socket in the data directory can break pg_rewind',
    severity: 'outage',
    ...judgeLackOfRewind(
      subject,
      `the socket of ${formatNodes(nodes)} is in the data directory: pg_rewind can fail at it, after a crash or on the new leader`,
    ),
    cause: inLayout(nodes[0], 'postgres.sockets'),
    logged: /\.s\.PGSQL/,
    symptoms: STAYS_OUT,
    fix: {
      edits: needsSocket ? [byHand(remedy)] : edits,
      preconditions: [
        requirement(
          `PostgreSQL may write to ${DIRECTORY} on each host, also after a boot. Otherwise it does not start.`,
        ),
      ],
      cost: 'PostgreSQL restarts. Local clients have to use the new socket.',
    },
  };
});
