import { dirname, resolve, sep } from 'node:path';

/** The number of leading folders that the paths of two files share. */
function sharedDepth(a: string, b: string): number {
  const [first = [], second = []] = [a, b].map((path) => dirname(resolve(path)).split(sep));
  const parting = first.findIndex((name, index) => name !== second[index]);
  return parting < 0 ? first.length : parting;
}

/** The owners with a file that lies nearest to `path` in the tree of folders. Several may be equally near. */
export function nearestTo<Owner>(
  path: string,
  owners: readonly Owner[],
  filesOf: (owner: Owner) => readonly { path: string }[],
): Owner[] {
  const depths = owners.map((owner) => Math.max(0, ...filesOf(owner).map((file) => sharedDepth(path, file.path))));
  const deepest = Math.max(...depths);
  return owners.filter((_owner, index) => depths[index] === deepest);
}
