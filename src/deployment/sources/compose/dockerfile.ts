import { basename, dirname, join, posix } from 'node:path';
import type { EnvEntry } from '../../../cluster/source/env-file.js';
import { matchesName } from '../../../core/glob.js';
import { readProgramText, type FileLine } from '../../../core/user-text.js';
import { isFile } from '../folder/walk.js';
import type { Boundary } from './boundary.js';
import type { Mount } from './container-files.js';
import type { Service } from './read-services.js';
import { expandText, expandWord, splitCommands } from './shell-commands.js';

/** What the repository tells of an image. */
export interface Image {
  /** The image from elsewhere that it is, or that it is built on. */
  base: string;
  dockerfile?: string;
  /** Its Dockerfile lies outside the boundary. */
  isWithheld?: true;
  folder: string;
  env: EnvEntry[];
  copies: Mount[];
  runs: FileLine[];
  entrypoint?: FileLine[];
  command?: FileLine[];
}

const createImage = (base: string): Image => ({ base, folder: '/', env: [], copies: [], runs: [] });

/** Reads the Dockerfile of a service, if it has one. Nothing is built. */
export async function readImage({ context, boundary, config, inlineDockerfile }: Service): Promise<Image> {
  const { build, image: name = '' } = config;
  const path = inlineDockerfile?.path ?? findDockerfile(context ?? '', build?.dockerfile);
  let image = createImage(name);
  if (context === undefined || !isFile(path)) return image;
  if (boundary.excludes(path)) return { ...image, isWithheld: true };
  const [stages, args] = [new Map<string, Image>(), new Map<string, string | undefined>()];
  const lookUp = (key: string): string | undefined =>
    image.env.findLast((one) => one.name === key)?.value ?? args.get(key);
  const file = inlineDockerfile ?? { path, line: 1, text: await readProgramText(path, 'a Dockerfile') };
  for (const { keyword, ...rest } of splitInstructions(file)) {
    const list = parseList(rest.text);
    // The keyword stands in for a command's name, so that no argument is taken for a word of the shell's grammar.
    const [command] = splitCommands({ ...rest, text: `${keyword} ${rest.text}` });
    const raw = list ?? command?.words.slice(1).map(({ text }) => text) ?? [];
    const words = raw
      .filter((word) => !word.startsWith('--'))
      .map((word) => (list ? expandText : expandWord)(word, lookUp));
    const [first = '', ...others] = words;
    const pairs = first.includes('=') ? words.map((word) => word.split(/=(.*)/s)) : [[first, others.join(' ')]];
    const argv = (list ?? ['sh', '-c', rest.text]).map((text) => ({ ...rest, text }));
    if (keyword === 'FROM') {
      image = { ...structuredClone(stages.get(first) ?? createImage(first)), dockerfile: path };
      stages.set(others[1] ?? `${stages.size}`, image);
    } else if (keyword === 'ARG')
      for (const [key = '', value] of pairs) args.set(key, build?.args?.[key] ?? (value || args.get(key)));
    else if (keyword === 'ENV')
      image.env.push(...pairs.map(([key = '', value = '']) => ({ name: key, value, file: path, line: rest.line })));
    else if (keyword === 'WORKDIR') image.folder = posix.resolve(image.folder, first);
    else if (keyword === 'RUN')
      image.runs.push({
        ...rest,
        text: rest.text.replaceAll(/'#![^']*'|\$\{?(\w+)\}?/g, (all, key?: string) => lookUp(key ?? '') ?? all),
      });
    else if (keyword === 'ENTRYPOINT') image.entrypoint = argv;
    else if (keyword === 'CMD') image.command = argv;
    else if (/^(COPY|ADD)$/.test(keyword) && !rest.text.includes('--from='))
      image.copies.push(...listCopies(words, context, image.folder, boundary));
  }
  return stages.get(build?.target ?? '') ?? image;
}

/** `name` is what `docker compose config` reports. In place of a missing Dockerfile, the builder takes `dockerfile`. */
export function findDockerfile(context: string, name = 'Dockerfile'): string {
  const path = join(context, name);
  const other = join(dirname(path), 'dockerfile');
  return basename(path) === 'Dockerfile' && !isFile(path) && isFile(other) ? other : path;
}

function splitInstructions({ path, line, text: file }: FileLine): (FileLine & { keyword: string })[] {
  const instruction = /^[ \t]*([a-z]+)[ \t]+(.*<<-?["']?(\w+)[^]*?\n\3$|(?:.*\\[ \t]*\n(?:[ \t]*(?:#.*)?\n)*)*.*)/gim;
  return [...file.matchAll(instruction)].map(({ 1: keyword = '', 2: text = '', index }) => ({
    keyword: keyword.toUpperCase(),
    path,
    line: line + file.slice(0, index).split('\n').length - 1,
    text: text.replaceAll(/\\[ \t]*\n([ \t]*(#.*)?\n)*/g, '').replace(/^<<.*/, ''),
  }));
}

function parseList(text: string): string[] | undefined {
  try {
    return text.startsWith('[') ? (JSON.parse(text) as unknown[]).map(String) : undefined;
  } catch {
    return undefined;
  }
}

function listCopies(words: readonly string[], context: string, folder: string, boundary: Boundary): Mount[] {
  const destination = words.at(-1) ?? '';
  const target = posix.resolve(folder, destination);
  const sources = words.slice(0, -1).flatMap((word) => {
    const path = join(context, word);
    if (!/[*?]/.test(word)) return path;
    return boundary
      .list(dirname(path))
      .flatMap((name) => (matchesName(name, basename(path)) ? join(dirname(path), name) : []));
  });
  // Without a final slash, only the base image knows whether the target is a folder.
  return sources.flatMap((source) => [
    ...(isFile(source) ? [{ source, target: posix.join(target, basename(source)), isCopy: true }] : []),
    ...(isFile(source) && /[/.]$/.test(destination) ? [] : [{ source, target, isCopy: true }]),
  ]);
}
