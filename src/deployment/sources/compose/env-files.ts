import { parseEnvFile, type EnvEntry } from '../../../cluster/source/env-file.js';
import { UsageError } from '../../../core/errors.js';

/** Returns the variables of an env file with their lines. Compose decides whether the file is valid, and takes more than we do. */
export function parseComposeEnv(written: string, path: string): EnvEntry[] {
  const parse = (text: string): EnvEntry[] | undefined => {
    try {
      return parseEnvFile(text, path);
    } catch (error) {
      if (error instanceof UsageError) return undefined;
      throw error;
    }
  };
  // Compose also takes `NAME: value`.
  const text = written.replaceAll(/^(\w+): /gm, '$1=');
  return (
    parse(text) ??
    text.split('\n').flatMap((line, index) => (parse(line) ?? []).map((one) => ({ ...one, line: index + 1 })))
  );
}

/** Rewrites a file of `format: raw`, which Compose knows only since 2.30, in the usual format. */
export function quoteRawValues(text: string): string {
  return text.replaceAll(
    /^([^#=\n]+)=(.*)/gm,
    (_all, name: string, value: string) => `${name}="${value.replaceAll(/["\\$]/g, '\\$&')}"`,
  );
}
