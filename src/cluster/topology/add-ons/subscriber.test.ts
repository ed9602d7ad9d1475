import { join } from 'node:path';
import { expect, it } from 'vitest';
import { composeDirectory } from '../../../core/paths.js';
import { readCompose } from '../compose-services.js';

it("has a home that postgres may read, since libpq gives up TLS in root's", () => {
  const { services } = readCompose(join(composeDirectory(), 'topologies', 'logical', 'docker-compose.yml'));
  expect(services['subscriber']).toMatchObject({ environment: { HOME: '/var/lib/postgresql' } });
});
