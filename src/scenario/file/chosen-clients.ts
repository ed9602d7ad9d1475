import { z } from 'zod';
import { CLIENT_WORDS, clientsOf, clientsSchema, type WrittenClients } from '../clients/schema.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import type { Scenario } from './schema.js';

const code = 'CLIENTS';
const fileSchema = z.strictObject({ clients: clientsSchema });

/**
 * Replaces the clients of a scenario by those of `--clients`, or else by those of its stack. What the scenario expects
 * of a client that it thereby loses is dropped.
 * @throws UsageError `CLIENTS` or `FILE_MISSING`
 */
export async function chooseClients(scenario: Scenario, option: string | undefined): Promise<void> {
  const { clients: ofStack, ...stack } = scenario.stack;
  const clients = option === undefined ? ofStack : await readClients(option);
  if (clients === undefined) return;
  const namesIn = (written?: WrittenClients) => clientsOf(written).flatMap(({ name }) => ['all', name]);
  const [before, after] = [namesIn(scenario.clients), namesIn(clients)];
  Object.assign(scenario, { stack, clients }, option === undefined ? {} : { clientsOption: option });
  scenario.expect.clients &&= Object.fromEntries(
    Object.entries(scenario.expect.clients).filter(([name]) => after.includes(name) || !before.includes(name)),
  );
}

/** The clients that `--clients` names. @throws as chooseClients */
export async function readClients(option: string): Promise<WrittenClients> {
  if (/[./]/.test(option)) {
    const text = await readUserText(option, 'a file of clients');
    return readYaml(text, fileSchema, { file: option, code }).value.clients;
  }
  const words = option.split(',').map((word) => word.trim());
  const unknown = words.find((word) => !CLIENT_WORDS.includes(word));
  if (unknown === undefined) return [...new Set(clientsOf(words).map(({ name }) => name))];
  const got = `${unknown || 'nothing'}${didYouMean(unknown, CLIENT_WORDS)}`;
  throw new UsageError(`--clients: expected ${CLIENT_WORDS.join(', ')} or a YAML file, got ${got}`, { code });
}
