/** Splits `-flag=value` into two words, and gives each flag one dash. */
function splitFlags(args: readonly string[]): string[] {
  return args.flatMap((word) => (word.startsWith('-') ? word.replace(/^--/, '-').split(/=([^]*)/, 2) : word));
}

export function listValues(args: readonly string[], ...flags: string[]): string[] {
  return splitFlags(args).filter((_word, index, words) => flags.includes(words[index - 1] ?? ''));
}

export function isFlagOn(args: readonly string[], flag: string): boolean {
  return splitFlags(args).includes(flag) && !listValues(args, flag).includes('false');
}
