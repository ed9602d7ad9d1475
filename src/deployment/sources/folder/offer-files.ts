import { basename, dirname, relative, resolve } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { shellQuoted } from '../../../core/shell.js';
import { formatList } from '../../../core/words.js';
import type { Project } from './deployment-tool.js';
import { fillNodes } from './fill-gaps.js';
import type { Survey } from './survey.js';
import { headOf } from './walk.js';

interface Given {
  paths?: readonly string[] | undefined;
  pathOption?: string;
}

const MOST_OFFERED = 5;
const WRITES_YAML = /^[^#]*(>|\btee\b) *["']?\S*(\.ya?ml|\$\{?\w*(CONF|YML|YAML|FILE)\w*)/;

/** Adds to the refusal of a project whose nodes have no known patroni.yml what the folder has in its place. */
export async function offerNodeFiles(
  project: Project,
  error: UsageError,
  found: Survey,
  { paths = [], pathOption }: Given,
): Promise<UsageError> {
  const format = (files: readonly string[]): string =>
    `  ${[...paths, ...files].map((path) => [pathOption ?? [], shellQuoted(path)].flat().join(' ')).join(' ')}`;
  const choices = (await listChoices(project, found)).slice(0, MOST_OFFERED);
  const scripts = describeScripts(project, found);
  const offer =
    choices.length > 0
      ? [
          `If the nodes run with ${choices.map(formatList).join(', or with ')}, give the command these paths:`,
          ...choices.map(format),
        ]
      : [
          `${scripts.length > 0 ? 'Otherwise, copy' : 'Copy'} the patroni.yml of each running node here, and name each copy:`,
          format(['FILE']),
        ];
  const steps = choices.length > 0 ? [...offer, ...scripts] : [...scripts, ...offer];
  return new UsageError(error.message, {
    code: error.code,
    hint: [...steps, error.hint].join('\n'),
    advises: error.advises,
  });
}

/** Returns the sets of files with which every node has a configuration: one file for all, or one for each. */
async function listChoices({ deployed }: Project, { candidates }: Survey): Promise<string[][]> {
  const mounted = deployed.launches.flatMap(({ files }) => files.map(({ path }) => resolve(path)));
  const unused = candidates.filter(
    ({ kind, isNamed, path }) => kind === 'patroni' && !isNamed && !mounted.includes(resolve(path)),
  );
  const finished = unused.filter(({ draft }) => draft === undefined);
  const paths = (finished.length > 0 ? finished : unused).map(({ path }) => path);
  const fits = async (files: string[]): Promise<boolean> => {
    const filled = await fillNodes(deployed, files).catch((error: unknown) => {
      // A file that cannot be read is no way out.
      if (error instanceof UsageError) return undefined;
      throw error;
    });
    return filled !== undefined && filled.unconfigured === undefined;
  };
  if (paths.length > 0 && (await fits(paths))) return [paths];
  const choices: string[][] = [];
  for (const path of paths) if (await fits([path])) choices.push([path]);
  return choices;
}

/** Names the scripts that write a patroni.yml, and that no service is seen to run. None of them is interpreted here. */
function describeScripts({ used, deployed }: Project, { paths }: Survey): string[] {
  const read = (path: string): string => {
    const head = headOf(path);
    return 'text' in head ? head.text : '';
  };
  const unused = paths.filter((path) => !used.some((one) => resolve(one) === resolve(path)));
  const services = formatList(deployed.unconfigured?.nodes.flatMap(({ compose }) => compose?.name ?? []) ?? []);
  const scripts = unused.filter((path) => /\.(ba)?sh$|^[^.]+$/.test(basename(path)));
  const lines = scripts.flatMap((script) => {
    const text = read(script);
    const isOfPatroni = (line: string): boolean => /patroni/i.test(line) || /^\s*restapi:/m.test(text);
    const line = text.split('\n').findIndex((one) => WRITES_YAML.test(one) && isOfPatroni(one)) + 1;
    if (line === 0 || basename(script) === 'Dockerfile') return [];
    const dockerfile = unused.find((path) => basename(path) === 'Dockerfile' && read(path).includes(basename(script)));
    const writes = `${script}:${line} writes a patroni.yml.`;
    if (dockerfile === undefined) return writes;
    const context = relative(dirname(used[0] ?? ''), dirname(dockerfile)) || '.';
    return `${writes} If ${dockerfile} builds the nodes' image, add \`build: ${context}\` to ${services} in ${used[0]}, so that this script is read.`;
  });
  return lines.slice(0, MOST_OFFERED);
}
