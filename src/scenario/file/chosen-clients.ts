import { dirname } from 'node:path';
import { z } from 'zod';
import { APP, CLIENT_WORDS, clientsOf, clientsSchema, type WrittenClients } from '../clients/schema.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import { listExpectationIssues } from './checks/clients.js';
import { expectedClientsSchema } from './expected-clients.js';
import type { Scenario } from './schema.js';
import { resolveFolders, type ServiceOptions } from '../clients/service/options.js';
import { findUrlProblem } from '../clients/service/schema.js';
import { maskScenario } from './mask.js';

const code = 'CLIENTS';
const fileSchema = z
  .strictObject({ clients: clientsSchema, expect: z.strictObject({ clients: expectedClientsSchema }).optional() })
  .superRefine(({ clients, expect }, context) => {
    for (const { path, message } of listExpectationIssues({ clients, expect: { clients: expect?.clients } }))
      context.addIssue({ code: 'custom', path: [...path], message });
  });

interface ClientsFile {
  clients: WrittenClients;
  expect?: Pick<Scenario['expect'], 'clients'> | undefined;
}

/**
 * Replaces the clients of a scenario by those of `--clients` and `--url`, or else by those of its stack. What the
 * scenario expects of a client that it thereby loses is dropped, and what a file of clients expects is added.
 * @throws UsageError `CLIENTS` or `FILE_MISSING`
 */
export async function chooseClients(
  scenario: Scenario,
  option: string | undefined,
  service: ServiceOptions,
): Promise<void> {
  const { clients: ofStack, ...stack } = scenario.stack;
  const chosen = option === undefined ? undefined : await readClients(option);
  const clients = addService(chosen?.clients, service) ?? ofStack;
  if (clients === undefined) return;
  const namesIn = (written?: WrittenClients) => clientsOf(written).flatMap(({ name }) => ['all', name]);
  const [before, after] = [namesIn(scenario.clients), namesIn(clients)];
  Object.assign(scenario, { stack, clients }, option === undefined ? {} : { clientsOption: option });
  if (service.appUrl !== undefined) scenario.serviceOption = { app: service.app, appUrl: service.appUrl };
  scenario.expect.clients &&= Object.fromEntries(
    Object.entries(scenario.expect.clients).filter(([name]) => after.includes(name) || !before.includes(name)),
  );
  if (chosen?.expect) scenario.clientLimits = chosen.expect.clients;
}

function addService(
  others: WrittenClients | undefined,
  { app, appUrl: url }: ServiceOptions,
): WrittenClients | undefined {
  if (url === undefined) {
    if (app === undefined) return others;
    const hint = 'Name an address of the service that uses the database: --url http://127.0.0.1:8000/orders';
    throw new UsageError('expected --url with --app', { code, hint });
  }
  const problem = findUrlProblem(url);
  if (problem) throw new UsageError(`--url: ${problem}`, { code });
  if (app?.trim() === '') throw new UsageError('--app: expected a command, got nothing', { code });
  if (clientsOf(others).some(({ name }) => name === APP))
    throw new UsageError(`--clients: expected no client with the name ${APP}, which that of --url has`, { code });
  return [...[others ?? []].flat(), { url, ...(app !== undefined && { command: app, cwd: process.cwd() }) }];
}

/** The clients that `--clients` names. @throws as chooseClients */
export async function readClients(option: string): Promise<ClientsFile> {
  if (/[./]/.test(option)) {
    const text = await readUserText(option, 'a file of clients');
    const { value } = readYaml(text, fileSchema, { file: option, code, learnSecrets: maskScenario });
    resolveFolders(value.clients, dirname(option));
    return value;
  }
  const words = option.split(',').map((word) => word.trim());
  const unknown = words.find((word) => !CLIENT_WORDS.includes(word));
  if (unknown === undefined) return { clients: [...new Set(clientsOf(words).map(({ name }) => name))] };
  const got = `${unknown || 'nothing'}${didYouMean(unknown, CLIENT_WORDS)}`;
  throw new UsageError(`--clients: expected ${CLIENT_WORDS.join(', ')} or a YAML file, got ${got}`, { code });
}
