/** The lines that a patch adds, each once. A line that it removes and adds again only marks the place. */
export function listAddedLines(patch: string | null): string[] {
  const changes = (patch ?? '').replaceAll(/^-(.*)\n\+\1$/gm, '');
  return [...new Set(changes.match(/(?<=^\+ +)\S.*/gm))];
}
