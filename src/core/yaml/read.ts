import type { z } from 'zod';
import { explain, type ExplainOptions } from './explain.js';
import { refusal, YamlSource, type Path } from './source.js';

interface ReadOptions extends Pick<ExplainOptions, 'variantOf'> {
  /** The name of the text in messages. */
  file: string;
  /** The code of the error. */
  code: string;
  /** Where a number is read as the text that it is written as. */
  isText?: (path: Path) => boolean;
  /** Gets the plain value of a text that is refused, and remembers its secrets, since the messages quote values. */
  learnSecrets?: (value: object) => unknown;
  /** Gives the value today's shape before it is validated. */
  upgrade?: (stored: unknown) => unknown;
}

/**
 * Parses YAML and validates it against a schema.
 * @throws UsageError with all problems, one `file:line:column: expected …, got …` a line.
 */
export function readYaml<S extends z.ZodType>(
  text: string,
  schema: S,
  options: ReadOptions,
): { value: z.output<S>; source: YamlSource } {
  return checkYaml(new YamlSource(options.file, text, options.isText, options.upgrade), schema, options);
}

/** As `readYaml`, for a text that is parsed already. */
function checkYaml<S extends z.ZodType>(
  source: YamlSource,
  schema: S,
  { code, variantOf, learnSecrets }: Omit<ReadOptions, 'file'>,
): { value: z.output<S>; source: YamlSource } {
  const { file } = source;
  if (source.syntaxProblems.length > 0) throw refusal(file, source.syntaxProblems, code);
  const result = schema.safeParse(source.value);
  if (!result.success && source.value instanceof Object) learnSecrets?.(source.value);
  if (!result.success) throw refusal(file, explain(result.error.issues, source, { schema, variantOf }), code);
  return { value: result.data, source };
}
