import picomatch from 'picomatch/posix.js';

/** Only `*`, `?` and brackets are special, as in glob(3) and in a shell's `case`. */
const PLAIN = { nobrace: true, noextglob: true, nonegate: true, noglobstar: true, literalBrackets: false, posix: true };
/** picomatch would take these for a group, an alternative or a quantifier of a regular expression. */
const OF_REGEXP = /\\.|\[!?\]?[^\]]*\]|([()|+"{}])/g;

function compile(glob: string): RegExp {
  const escaped = glob.replaceAll(OF_REGEXP, (all, special?: string) => (special ? `\\${special}` : all));
  return picomatch.makeRe(escaped, { ...PLAIN, fastpaths: false });
}

/** Whether a glob matches the name of a file. A wildcard matches no dot at its start. */
export function matchesName(name: string, glob: string): boolean {
  return glob !== '' && compile(glob).test(name);
}

/** Whether a glob matches any text, as in a shell's `case`. */
export function matchesWord(word: string, glob: string): boolean {
  // picomatch is made for paths: its wildcards match no slash, and no path is empty or only dots.
  const toName = (text: string): string => `_${text.replaceAll('/', '\uf8ff')}_`;
  return compile(toName(glob)).test(toName(word));
}
