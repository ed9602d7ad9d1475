import { dirname } from 'node:path';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import { refusal, type Path } from '../../core/yaml/source.js';
import { problemsOnStack } from './load.js';
import { scenarioSchema, type Scenario } from './schema.js';
import { withDataPaths } from './data-files.js';

const INVALID = 'STACK_INVALID';
/** A scenario that asks nothing of its stack. */
const ANY = { name: 'any', title: 'any', expect: { leader: 'any', writeOutage: 'any' } };

/**
 * Reads a stack file: what `stack:` of a scenario has, in a file of its own. `patroni-chaos import` writes one.
 * @throws UsageError `STACK_INVALID` with all problems, one `file:line:column: expected …, got …` a line.
 */
export async function loadStackFile(path: string): Promise<Scenario['stack']> {
  return { ...(await parseStack(await readUserText(path, 'a stack file'), path)), file: path };
}

/** Parses and checks the text of a stack file. `file` is only its name in messages. @throws as loadStackFile */
export async function parseStack(text: string, file: string): Promise<Scenario['stack']> {
  const { value, source } = readYaml(text, scenarioSchema.shape.stack, { file, code: INVALID });
  const stack = withDataPaths(value, dirname(file));
  // Checks name the places in a scenario: stack.settings.ttl.
  const inFile = {
    at: ([, ...rest]: Path) => source.at(rest),
    atKey: ([, ...rest]: Path) => source.atKey(rest),
    get: ([, ...rest]: Path) => source.get(rest),
  };
  const problems = await problemsOnStack({ ...scenarioSchema.parse(ANY), stack }, inFile, true);
  if (problems.length > 0) throw refusal(file, problems, INVALID);
  return stack;
}
