import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import { scalarText, sectionOf } from '../../../cluster/components/patroni/values.js';
import { maskPlaceholders, unmask } from '../../../cluster/source/placeholders.js';

/** What a file says of its node. Each value is empty where the file does not set it. */
interface Identity {
  scope: string;
  /** Its name, and the addresses of PostgreSQL and of the REST API. */
  own: string[];
  hasDataDir: boolean;
}

const OWN = [['name'], ['postgresql', 'connect_address'], ['restapi', 'connect_address']];

/** Of a broken file, only the scope and the name are read: its reader will name the mistake. */
export function identityOf({ text }: { text: string }): Identity {
  const yaml = tryPyYaml(maskPlaceholders(text));
  const lines = [...text.matchAll(/^(scope|name): *["']?([^\s"']+)/gm)].map(([, key = '', value]) => [key, value]);
  const values = yaml ? sectionOf(unmask(yaml.value)) : (Object.fromEntries(lines) as unknown);
  const at = (path: readonly string[]): string => scalarText(valueAt(values, path));
  return { scope: at(['scope']), own: OWN.map(at), hasDataDir: !yaml || at(['postgresql', 'data_dir']) !== '' };
}

/**
 * The nodes whose files lie in one folder, each with its files in their order. Patroni merges the files of its
 * configuration directory, but users also keep the files of all nodes side by side.
 */
export function nodesIn<File extends { text: string }>(files: readonly File[]): File[][] {
  const all = files.map((file) => ({ file, ...identityOf(file) }));
  const isWhole = ({ scope, hasDataDir }: Identity): boolean => scope !== '' && hasDataDir;
  const differ = (a: Identity, b: Identity): boolean =>
    a.own.some((value, index) => value !== '' && b.own[index] !== '' && value !== b.own[index]);
  const rivals = all.filter((a) => all.some((b) => a !== b && (differ(a, b) || (isWhole(a) && isWhole(b)))));
  const [first, second, third] = rivals;
  const overridesDefaults = first && second && !third && isWhole(first) && second.scope === '' && !second.hasDataDir;
  if (!first || overridesDefaults) return [[...files]];
  if (rivals.every(isWhole)) return files.map((file) => [file]);
  return rivals.map((own) => all.filter((one) => one === own || !rivals.includes(one)).map(({ file }) => file));
}
