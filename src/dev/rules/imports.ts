import { posix } from 'node:path';
import type { SourceFile } from './sources.js';
import { walk, type Node } from './syntax.js';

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

function parseImports(file: SourceFile): Import[] {
  const found: Import[] = [];
  const add = (specifier: Node | null, isType: boolean, more: Partial<Import> = {}) => {
    if (specifier?.type !== 'Literal' || typeof specifier.value !== 'string') return;
    const isLocal = specifier.value.startsWith('.');
    const local = posix.join(posix.dirname(file.path), specifier.value).replace(/\.js$/, '');
    found.push({ of: isLocal ? local : specifier.value, isLocal, isType, isOnDemand: false, ...more });
  };
  walk(file, (node) => {
    if (node.type === 'ImportDeclaration') {
      const values = node.specifiers.filter((one) => one.type !== 'ImportSpecifier' || one.importKind !== 'type');
      const names = values.map((one) => ('imported' in one && 'name' in one.imported ? one.imported.name : '*'));
      add(node.source, node.importKind === 'type', { names });
    }
    if (node.type === 'ExportNamedDeclaration' || node.type === 'ExportAllDeclaration')
      add(node.source, node.exportKind === 'type');
    if (node.type === 'ImportExpression') add(node.source, false, { isOnDemand: true });
  });
  return found;
}
