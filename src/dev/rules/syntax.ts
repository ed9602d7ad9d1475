import { parseSync, visitorKeys, type Node } from 'oxc-parser';
import type { SourceFile } from './sources.js';

export type { Node };

/**
 * Calls `visit` with each node of a file's syntax tree (ESTree), and with the nodes around it, the nearest first.
 * @throws Error if the file is not TypeScript.
 */
export function walk({ path, text }: SourceFile, visit: (node: Node, around: readonly Node[]) => void): void {
  const { program, errors } = parseSync(path, text);
  if (errors[0]) throw new Error(`${path}: ${errors[0].message}`);
  const descend = (node: Node, around: readonly Node[]) => {
    visit(node, around);
    const inside = [node, ...around];
    const fields = node as unknown as Record<string, Node | (Node | null)[] | null | undefined>;
    for (const child of (visitorKeys[node.type] ?? []).flatMap((key) => fields[key])) if (child) descend(child, inside);
  };
  descend(program, []);
}
