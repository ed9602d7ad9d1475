/** The lines of a result that compete for its room: all but the terms of a worst case, which are always shown. */
export function countLines(screen: string): number {
  return screen
    .replaceAll(/^( +)\+ \d.*\n(?:\1 {2}\S.*\n)*/gm, '')
    .trimEnd()
    .split('\n').length;
}
