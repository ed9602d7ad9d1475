import { posix } from 'node:path';

/** A command that copies a file, and at most fills in its placeholders. */
export interface Copy {
  from: string;
  to: string;
  fill: (text: string) => string;
}

/** A command's words, and the files of its `<` and `>`. */
interface Command {
  argv: readonly string[];
  input: string | undefined;
  output: string | undefined;
}

/** Returns what `cp`, `mv`, `envsubst` or a `sed` of plain words copies. Any other command gives nothing. */
export function parseCopies(
  { argv: [name, ...args], input, output }: Command,
  lookUp: (name: string) => string | undefined,
): Copy[] {
  if (name === 'cp' || name === 'mv') {
    const paths = args.filter((word) => !/^-[afpv]+$/.test(word));
    const to = paths.pop() ?? '';
    return paths.map((from) => ({ from, to: to.endsWith('/') ? to + posix.basename(from) : to, fill: String }));
  }
  if (name === 'envsubst' && input && output) {
    const replace = (all: string, braced?: string, bare?: string): string => {
      const variable = braced ?? bare ?? '';
      const isListed = args[0]?.split(/\W/).includes(variable) ?? true;
      return isListed ? (lookUp(variable) ?? `{{ ${variable} }}`) : all;
    };
    return [{ from: input, to: output, fill: (text) => text.replaceAll(/\$\{(\w+)\}|\$([A-Za-z_]\w*)/g, replace) }];
  }
  const scripts = args.filter((word) => !/^-[ei]$/.test(word));
  const from = input ?? scripts.pop();
  const to = args.includes('-i') ? from : output;
  if (name !== 'sed' || !from || !to) return [];
  const rules = scripts
    .flatMap((one) => one.split(';'))
    .map((one) => /^\s*s([/|#])([\w${}%@<>-]*[\w}%@>])\1([^&\\\n]*)\1(g?)\s*$/.exec(one));
  if (!rules.every((rule) => rule !== null)) return [];
  const fillLine = (line: string): string =>
    rules.reduce(
      (text, [, , word = '', value = '', flag]) => text[flag ? 'replaceAll' : 'replace'](word, () => value),
      line,
    );
  return [{ from, to, fill: (text) => text.split('\n').map(fillLine).join('\n') }];
}
