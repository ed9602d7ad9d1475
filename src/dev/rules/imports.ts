import { posix } from 'node:path';
import { parseSync } from 'oxc-parser';
import type { SourceFile } from './sources.js';

export interface Import {
  /** A path below src/ without its extension, or a package. */
  of: string;
  isLocal: boolean;
  isType: boolean;
  /** By `import()`. */
  isOnDemand: boolean;
  /** The values that an `import` statement takes. Absent for other forms, and `*` for a whole module. */
  names?: string[];
}

const parsed = new WeakMap<SourceFile, Import[]>();

/** What a file imports, in every form; parsed once. */
export function importsOf(file: SourceFile): Import[] {
  const imports = parsed.get(file) ?? parseImports(file);
  parsed.set(file, imports);
  return imports;
}

/** It reads the parser's record of the module, since the whole syntax tree takes four times as long. */
function parseImports({ path, text }: SourceFile): Import[] {
  const { staticImports, staticExports, dynamicImports } = parseSync(path, text).module;
  const describe = (specifier: string, start: number, more: Partial<Import> = {}): Import => {
    const isLocal = specifier.startsWith('.');
    const local = posix.join(posix.dirname(path), specifier).replace(/\.js$/, '');
    // `import { type X }` still loads its file.
    const isType = /^(?:import|export) type\b/.test(text.slice(start, start + 12));
    return { of: isLocal ? local : specifier, isLocal, isType, isOnDemand: false, ...more };
  };
  return [
    ...staticImports.map(({ moduleRequest, start, entries }) => {
      const names = entries.filter(({ isType }) => !isType).map(({ importName }) => importName.name ?? '*');
      return describe(moduleRequest.value, start, { names });
    }),
    ...staticExports.flatMap(({ start, entries }) => {
      // The record also lists an export of something that was imported, at the place of that import.
      const from = text.startsWith('export', start) ? entries[0]?.moduleRequest : undefined;
      return from ? describe(from.value, start) : [];
    }),
    ...dynamicImports.flatMap(({ moduleRequest: { start, end } }) => {
      const [, specifier] = /^['"](.*)['"]$/.exec(text.slice(start, end)) ?? [];
      return specifier === undefined ? [] : describe(specifier, start, { isOnDemand: true });
    }),
  ];
}
