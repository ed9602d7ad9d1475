import { withoutComments } from '../../file-forms.js';
import type { FileSystem, SourceFile } from '../../../cluster/source/source.js';

/** Returns the includes and check scripts that a file names, for the list of files. Its program reads them itself. */
export async function findReferencedFiles(from: SourceFile, fileSystem: FileSystem): Promise<SourceFile[]> {
  const lines = withoutComments(from.text).match(/(?<=^[ \t]*(%?include\w*|script)\s).*/gm) ?? [];
  const patterns = lines.flatMap((line) => line.split(/[\s"']+/)).filter((word) => /[./]/.test(word));
  const found = await Promise.all(patterns.map((pattern) => fileSystem.find(pattern, from).catch(() => [])));
  return found.flat().filter(({ path }) => path !== from.path);
}
