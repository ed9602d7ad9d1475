import { resolve } from 'node:path';
import { HIDDEN } from '../../../core/secrets/hidden.js';
import { formatFlags } from '../../../core/shell.js';
import { APP, clientsOf, type Client, type WrittenClients } from '../schema.js';

/** `--app` and `--url`. */
export interface ServiceOptions {
  app?: string | undefined;
  appUrl?: string | undefined;
}

export function hasService(clients: WrittenClients | undefined): boolean {
  return clientsOf(clients).some(({ url }) => url !== undefined);
}

/** Whether a client's command runs on this machine, outside any container. */
export function startsLocally({ command, image }: Pick<Client, 'command' | 'image'>): boolean {
  return command !== undefined && image === undefined;
}

/** Makes the `cwd` of each command absolute, since a run's copy of the scenario is in another folder. */
export function resolveFolders(clients: WrittenClients | undefined, folder: string): void {
  for (const entry of [clients ?? []].flat())
    if (typeof entry !== 'string' && startsLocally(entry)) entry.cwd = resolve(folder, entry.cwd ?? '.');
}

/** The options that a command needs to repeat a run with the same services. */
export function formatServiceOptions(scenario: {
  clients?: WrittenClients | undefined;
  stack: { project?: unknown };
  serviceOption?: ServiceOptions | undefined;
}): { serviceOptions?: string } {
  const { app, appUrl: url } = scenario.serviceOption ?? {};
  const allowCommands = clientsOf(scenario.clients).some(
    (client) =>
      startsLocally(client) && (client.name !== APP || app === undefined || scenario.stack.project !== undefined),
  );
  const isMasked = url?.includes(HIDDEN) === true;
  // With :? the shell refuses the command while the variable is not set.
  const options = [
    app !== undefined && '--app "${APP:?}"',
    isMasked ? '--url "${URL:?}"' : formatFlags({ url }),
    formatFlags({ allowCommands }),
  ];
  const serviceOptions = options.filter(Boolean).join(' ');
  return serviceOptions === '' ? {} : { serviceOptions };
}

/** A service that runs already cannot know a new stack, so the command that repeats its run has `--attach`. */
export function detectAttach({
  clients,
  stack,
  userOptions,
}: Parameters<typeof formatServiceOptions>[0] & { userOptions?: { needsAttach?: true | undefined } | undefined }): {
  needsAttach?: true;
} {
  const isRunning = clientsOf(clients).some(({ url, command, image }) => url !== undefined && !command && !image);
  return (isRunning && !stack.project) || userOptions?.needsAttach ? { needsAttach: true } : {};
}
