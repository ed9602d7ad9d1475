import { expect, it } from 'vitest';
import { requireRoleForServices } from '../../scenario/file/commands.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { announceServices } from './services.js';
import type { FoundProject } from './target.js';

const url = 'http://127.0.0.1:8000/orders?access_token=walrus';

it('announces a service without the secret of its URL, and says that it needs a role', () => {
  const project = { description: { database: 'shop' }, lacksRole: true } as FoundProject;
  const text = announceServices([{ clients: [{ url, command: 'serve' }] } as Scenario], project).join();
  expect(text).toMatch(/access_token=\[hidden\].*--via/);
});

it("gives the superuser's login to no service that it starts", () => {
  for (const own of [{ command: 'serve' }, { image: 'shop' }])
    expect(() => requireRoleForServices({ clients: [{ url, ...own }] } as Scenario)).toThrow('expected a role');
  expect(() => requireRoleForServices({ clients: [{ url }] } as Scenario)).not.toThrow();
});
