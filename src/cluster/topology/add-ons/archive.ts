import { z } from 'zod';
import { valueAt } from '../../components/patroni/node-config.js';
import { duration } from '../../../core/duration.js';
import { changeNodes, defineAddOn } from './add-on.js';
import { switchOr } from './switch-or.js';

/** Where each node mounts the volume with the repository. */
export const ARCHIVE_MOUNT = '/srv/archive';
export const ARCHIVE_SCRIPTS = '/opt/patroni/add-ons/archive';
export const PGBACKREST = 'pgbackrest --stanza=chaos';

const options = z.strictObject({
  restoreWal: z.boolean().default(true).describe('Replicas have a restore_command.'),
  createReplicas: z.boolean().default(true).describe('Replicas are made from the archive, or else by pg_basebackup.'),
  commandTimeout: duration('Ends an archive_command or restore_command that takes longer.').optional(),
});

export const DEFAULT_ARCHIVE = options.parse({});

export const archive = defineAddOn({
  schema: switchOr(options).describe('A pgBackRest repository with a full backup and the WAL of the cluster.'),
  problem: ({ name, services }) =>
    services.some(({ site }) => site !== undefined)
      ? `expected a topology with one cluster for an archive, got ${name}`
      : null,
  apply: (plan, chosen) => ({
    ...changeNodes(plan, 'patroni', () => ({
      script: 'archive',
      packages: ['pgbackrest'],
      service: { volumes: [`archive:${ARCHIVE_MOUNT}`] },
      patroni: patroniConfig(chosen),
    })),
    // The labels let the clean-up find it.
    volumes: { ...plan.volumes, archive: { labels: valueAt(plan.volumes, ['patroni1', 'labels']) } },
  }),
});

function patroniConfig({
  restoreWal,
  createReplicas,
  commandTimeout,
}: z.output<typeof options>): Record<string, unknown> {
  // In a process group of its own, the command would miss PostgreSQL's signals.
  const limit = commandTimeout ? `timeout --foreground ${commandTimeout.ms / 1000} ` : '';
  const postgresql = {
    parameters: { archive_mode: 'on', archive_command: `${limit}${PGBACKREST} archive-push %p` },
    ...(restoreWal && { recovery_conf: { restore_command: `${limit}${PGBACKREST} archive-get %f "%p"` } }),
  };
  // The pgBackRest of Debian 11 does not make the directory.
  const command = `sh -c 'mkdir -p -m 0700 /var/lib/postgresql/data && exec ${PGBACKREST} --delta restore'`;
  const pgbackrest = { command, keep_data: true, no_params: true };
  return {
    bootstrap: { dcs: { postgresql }, post_bootstrap: `${ARCHIVE_SCRIPTS}/post-bootstrap` },
    ...(createReplicas && { postgresql: { create_replica_methods: ['pgbackrest', 'basebackup'], pgbackrest } }),
  };
}
