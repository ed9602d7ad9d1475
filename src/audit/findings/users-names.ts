import type { Configuration } from '../../verdict/hazards/promises.js';

/** A run speaks of the twin. What the audit quotes of it gets the words for the user's cluster. */

/** The twin names the members of the DCS by itself. */
export function withUsersNames(text: string, { nodes }: Pick<Configuration, 'nodes'>): string {
  // A compose project, or a stack file without `nodeNames`, has the very names of the run.
  if (nodes.every(({ name, label }) => name === label)) return text;
  return text.replaceAll(/(?<![\w.-])(?:etcd|consul|zookeeper|dcs)(\d)\b/g, (service, number: string) =>
    nodes.some(({ label }) => label === service) ? service : `DCS member ${number}`,
  );
}

/** `names` are those of the legend. The address of a container changes with each run, so none of the user's fits it. */
export function quoteLog(
  line: string,
  configuration: Pick<Configuration, 'nodes'>,
  names: Readonly<Record<string, string>>,
): string {
  const translated = line
    .replaceAll(/\b(?!127\.|0\.)\d{1,3}(\.\d{1,3}){3}\b/g, (own) => (Object.values(names).includes(own) ? own : '…'))
    .replaceAll(/(?<=, port )\d+/g, '…')
    .replaceAll(/(?<=(?:user|role) ")\w+(?=")/g, (own) => (Object.hasOwn(names, own) ? (names[own] ?? own) : own))
    .replaceAll(/\bnobody\d+\b/g, (own) => names[own] ?? own);
  return withUsersNames(translated, configuration);
}
