import { basename } from 'node:path';
import { classifyFile } from '../../cluster/components/patroni/source/node-section.js';
import { INVALID, prepareText } from '../../cluster/components/patroni/source/source.js';
import { findLaunches, locateLine, type Source, type SourceFile } from '../../cluster/source/source.js';
import { packagesOf, type WrittenPackages } from '../../cluster/topology/packages.js';
import { UsageError } from '../../core/errors.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { suiteOfImage } from '../../infra/images/build-context.js';
import { askImage, type Answer, type Unchecked } from './ask-image.js';

/** What Patroni's loader has made of a file: its settings, or where and why it has failed. */
export type Loaded = { value: unknown } | { line: number; column: number; problem: string };

/**
 * Loads each line of its input, a file in Base64, as Patroni does. A problem loses its longer quotations, which may be
 * secrets. Errors without a place, such as a bad date, get line 1.
 */
const LOADER = String.raw`
import base64, json, logging, re, sys
from patroni.config import Config
logging.disable(logging.CRITICAL)
for encoded in sys.stdin:
    with open('/tmp/patroni.yml', 'wb') as file:
        file.write(base64.b64decode(encoded))
    try:
        value = Config._load_config_path(None, '/tmp/patroni.yml')
    except Exception as error:
        mark = getattr(error, 'problem_mark', None)
        problem = re.sub(r"""(['"]).{3,}\1""", '…', getattr(error, 'problem', None) or type(error).__name__)
        place = {'line': mark.line + 1, 'column': mark.column + 1} if mark else {'line': 1, 'column': 1}
        print(json.dumps({**place, 'problem': problem}))
    else:
        print(re.sub(r'-?Infinity|NaN', 'null', json.dumps({'value': value}, default=str, skipkeys=True)))
`;

/** Returns what the loader in Patroni's image says of each file. @throws as askImage */
export async function askLoader(
  files: readonly Buffer[],
  stack: WrittenPackages,
  logBuild?: (line: string) => void,
): Promise<Omit<Answer, 'said'> & { loaded: Loaded[] }> {
  const packages = packagesOf(stack);
  const suite = packages ? suiteOfImage(packages, 'patroni') : DEFAULT_SUITE;
  const lines = files.map((bytes) => bytes.toString('base64'));
  const script = [
    'set -e',
    `cat > /tmp/loader.py <<'END'${LOADER}END`,
    "python3 /tmp/loader.py <<'END'",
    ...lines,
    'END',
  ];
  const { said, ...rest } = await askImage(script.join('\n'), { target: 'patroni', suite }, logBuild);
  const answers = rest.failure === undefined ? said.split('\n', files.length) : [];
  return { ...rest, loaded: answers.map((line) => JSON.parse(line) as Loaded) };
}

/**
 * Has Patroni's own loader read the user's files byte for byte, in a container without a network. Our reader has refused
 * what it knows to fail, so a machine without an engine needs no note. A missing image is built only with `logBuild`.
 * @returns why the loader has not answered
 * @throws UsageError `IMPORT_PATRONI` with the loader's words; as askImage
 */
export async function checkOwnPatroni(
  source: Source,
  stack: WrittenPackages,
  logBuild?: (line: string) => void,
): Promise<Unchecked[]> {
  const files = new Map<string, { file: SourceFile; bytes: Buffer }>();
  for (const { files: own, env } of source.hosts ? [] : findLaunches(source, 'patroni'))
    for (const file of own.filter((one) => classifyFile(one) === 'config')) {
      // Patroni gets a template only once its placeholders are filled in.
      const text = prepareText(file, env);
      const original = text === file.text ? file.bytes : undefined;
      // All that a rendered text holds may be unknown.
      if (original ?? /^[^#\s]/m.test(text))
        files.set(file.path + text, { file, bytes: original ?? Buffer.from(text) });
    }
  const asked = [...files.values()];
  const contents = asked.map(({ bytes }) => bytes);
  if (asked.length === 0) return [];
  const { loaded, failure, lacksEngine } = await askLoader(contents, stack, logBuild);
  const problems = asked.flatMap(({ file }, index) => {
    const answer = loaded[index];
    if (!answer || 'value' in answer) return [];
    const { path, line } = locateLine(file, answer.line);
    return `${path}:${line}:${answer.column}: Patroni cannot load this file: ${answer.problem}`;
  });
  if (problems.length > 0) throw new UsageError([...new Set(problems)].join('\n'), INVALID);
  const names = [...new Set(asked.map(({ file }) => basename(file.path)))].join(', ');
  return failure === undefined || lacksEngine
    ? []
    : [{ program: 'Patroni', file: names, why: `Patroni has not checked ${names}: ${failure}` }];
}
