import { plural } from '../../core/units.js';
import type { Client } from '../../scenario/clients/schema.js';

/** Tells the user where the requests to a service may have gone, and how to point it at the test cluster. */
export function describeOtherDatabase({ command, image, stored }: Client, requests: number): string {
  const isStarted = (command ?? image) !== undefined;
  return [
    `Another database may have received ${plural(requests, 'request')}: check the one that the service is set up for.`,
    isStarted
      ? `If the service does not read DATABASE_URL, pass it on: --app 'export MY_DB_URL="$DATABASE_URL"; COMMAND', or ` +
        "`env: { MY_DB_URL: '${DATABASE_URL}' }` in a file of clients."
      : 'Give the URL of a service that connects to this cluster, or have --app start one: it gets DATABASE_URL.',
    stored === undefined &&
      'If it writes in the background, give a `stored` query. If it connects later, raise its key `startTimeout`. If its URL needs no database, set `cached: true`.',
  ]
    .filter(Boolean)
    .join(' ');
}
