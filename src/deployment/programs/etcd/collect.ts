import { readUserText, readProgramText, REPLACEMENT } from '../../../core/user-text.js';
import { findHostEnv, type EnvEntry } from '../../../cluster/source/env-file.js';
import type { LooseFiles } from '../../program-kind.js';
import type { Launch, SourceFile } from '../../../cluster/source/source.js';
import { flagOf, isWhole } from '../../../cluster/topology/programs/etcd/file.js';
import { isEtcdVariable, pickVariables } from './command-line.js';
import { placeOf, sortFiles } from './source.js';

/**
 * Returns a launch for each member in the files of `--etcd`, or else in the env files. Units and files of variables are
 * paired in their order.
 * @throws UsageError
 */
export async function collectEtcd({ paths, envFiles, fileSystem, findings }: LooseFiles): Promise<Launch[]> {
  const all: SourceFile[] = [];
  for (const path of new Set(paths.flat())) all.push({ path, text: await readProgramText(path, "etcd's file") });
  const { units, variables, yaml } = sortFiles(all);
  // Unlike systemd, etcd refuses a file that is not UTF-8.
  for (const { path, text } of yaml) if (text.includes(REPLACEMENT)) await readUserText(path, "etcd's file");
  const launch = (files: SourceFile[], env: EnvEntry[]): Launch => ({ program: 'etcd', files, env, fileSystem });
  const inEnv = splitMembers(envFiles);
  const takesEnv =
    all.length === 0 || (all.length === units.length && units.some(({ text }) => /^[ \t]*EnvironmentFile/m.test(text)));
  for (const { name, file, line } of new Set(takesEnv ? [] : inEnv.flat()))
    if (!all.some(({ text }) => new RegExp(`[$ {]${name}\\b`).test(text)))
      findings.changes.push({
        at: placeOf({ path: file, line }),
        was: name,
        why: 'left out: with its own file, etcd ignores variables',
        kind: 'ignored',
      });
  const placeholders = envFiles.flat().filter((entry) => !isEtcdVariable(entry));
  const count = Math.max(units.length, takesEnv ? inEnv.length : variables.length);
  const started = Array.from({ length: count }, (_one, index) => {
    const files = [variables, units].flatMap((some) => some[index] ?? some[0] ?? []);
    const own = inEnv[index] ?? inEnv[0] ?? [];
    return launch(files, takesEnv ? [...placeholders, ...own] : findHostEnv(variables, index, envFiles));
  });
  return [...yaml.map((file, index) => launch([file], findHostEnv(yaml, index, envFiles))), ...started];
}

/** Each env file that names a member or its addresses is one member. The other files hold for all members. */
function splitMembers(envFiles: readonly EnvEntry[][]): EnvEntry[][] {
  const files = envFiles.map((entries) => entries.filter(isEtcdVariable)).filter(({ length }) => length > 0);
  const whole = files.filter((entries) => isWhole(pickVariables(entries)));
  const named = files.filter((entries) =>
    pickVariables(entries).some((one) => ['name', 'initial-cluster'].includes(flagOf(one) ?? '')),
  );
  const members = whole.length > 0 ? whole : named;
  if (members.length === 0) return files.length > 0 ? [files.flat()] : [];
  return members.map((own) => files.filter((one) => one === own || !members.includes(one)).flat());
}
