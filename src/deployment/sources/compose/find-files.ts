import { findDockerfile } from './dockerfile.js';
import { basename, dirname, join } from 'node:path';
import { withoutComments } from '../../file-forms.js';
import type { DeploymentTool, Repository } from '../folder/deployment-tool.js';
import { headOf, isFile } from '../folder/walk.js';
import { Boundary } from './boundary.js';
import { parseImageName } from './programs.js';

export type ComposeFile = Repository['files'][number] & { showsPatroni: boolean };

/** Loads the reader of Compose files only for a repository in which one shows a sign of Patroni. */
export const findComposeProjects: DeploymentTool = async (repository) => {
  const { roots, envFile } = repository;
  const all = repository.files.filter(
    ({ path, below, text }) => isComposeFile(path, text) && !/(^|\/)(templates|roles)\//.test(below),
  );
  const homes = [
    ...roots.filter((root) => !isFile(root)),
    ...all.flatMap(({ path, isNamed }) => (isNamed ? dirname(path) : [])),
  ];
  const boundary = new Boundary([...roots, ...envFile], homes);
  const files = all.map((file) => ({ ...file, showsPatroni: showsPatroni(file.path, new Set()) }));
  const namesPlaybook = repository.files.some(({ isNamed, text }) => isNamed && /^- [\w.]+:/m.test(text));
  if (repository.inventory !== undefined || namesPlaybook || !files.some((file) => file.showsPatroni)) return [];
  return (await import('./read-projects.js')).readProjects(files, repository, boundary);
};

function isComposeFile(path: string, text: string): boolean {
  const hasContainers =
    /^["']?services["']? *:\s*(\{|[\w"'])/m.test(text.replaceAll(/#.*/g, '')) &&
    /\b(image|build|extends) *:/.test(text);
  return (
    /\.ya?ml$/.test(path) &&
    (hasContainers || (basename(path).includes('compose') && /^(services|include):/m.test(text)))
  );
}

/** Also looks into the files that a Compose file names. An application's `DB_HOST=patroni` is no sign. */
function showsPatroni(path: string, seen: Set<string>): boolean {
  if (seen.has(path) || !isFile(path)) return false;
  seen.add(path);
  const head = headOf(path);
  const text =
    'text' in head ? withoutComments(head.text).replaceAll(/^[ "'-]*(?!PATRONI_|SPILO_)[A-Z_\d]+[:=].*/gm, '') : '';
  if (!isComposeFile(path, text))
    return (/dockerfile|\.sh$/i.test(basename(path)) ? /(patroni|spilo)\b/ : /^(restapi:|PATRONI_)/m).test(text);
  const names = [...new Set(text.match(/[\w./-]+/g))].map((word) => join(dirname(path), word));
  return (
    /patroni|spilo/i.test(dropSharedNames(text)) ||
    names.some((one) => showsPatroni(one, seen) || showsPatroni(findDockerfile(one), seen))
  );
}

/** The files of a cluster's DCS and proxy often name their network, or an image such as haproxy-patroni, after it. */
function dropSharedNames(text: string): string {
  return text
    .replaceAll(/^( *)networks:.*(\r?\n(\1[ -].*|\s*$))*/gm, '')
    .replaceAll(/^ *image: *["']?([^\s"']+)/gm, (line, image: string) =>
      (parseImageName(image).program ?? 'patroni') === 'patroni' ? line : '',
    );
}
