import { CLIENT_LOAD } from '../../scenario/clients/drivers.js';
import { clientsOf } from '../../scenario/clients/schema.js';
import { chooseMethod } from '../../scenario/clients/service/request.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { FoundProject } from './target.js';
import { maskUrl } from '../../core/secrets/places.js';

/** What the services of these scenarios will do on the user's cluster, as sentences for a plan. */
export function announceServices(
  scenarios: readonly Scenario[],
  { description, way, lacksRole }: FoundProject,
): string[] {
  const role = way?.role === undefined ? 'the superuser' : `the role ${way.role}`;
  const services = scenarios.flatMap(({ clients }) => clientsOf(clients)).filter(({ url }) => url !== undefined);
  const sentences = services.flatMap((service) => {
    const { name, url, command, image, stored, rate = 1000 / CLIENT_LOAD.intervalMs } = service;
    const lines = [
      `The service ${name} gets ${chooseMethod(service)} ${maskUrl(url ?? '')} at ${rate}/s. What it writes stays.`,
    ];
    if ((command ?? image) && lacksRole) lines.push(`${name} is not started until --via names a role for it.`);
    else if (command ?? image)
      lines.push(`${name} is started with the login of ${role} to the database ${description.database}.`);
    if (stored) lines.push(`The superuser runs the query of ${name}, in a read-only transaction.`);
    return lines;
  });
  return [...new Set(sentences)];
}
