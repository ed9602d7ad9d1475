import { describe, expect, it } from 'vitest';
import { commentsOf, sourceFiles, type SourceFile } from './testing/sources.js';

/** Style of the source that neither linter nor formatter sees. */

const LONGEST_LINE = 120;
/** Written in pieces, so that this file does not contain what it looks for. */
const IGNORES = ['prettier', 'oxfmt'].map((formatter) => `${formatter}-ignore`);
/** A component is "it" and has a name. Only people are "who". */
const PERSONS = /\b(?:nobody|somebody|whoever|(?<!\b(?:people|person|reader|user) )whom?|so often|for so long)\b/i;

function longLines(files: readonly SourceFile[]): string[] {
  const found = files.map(({ path, text }) => ({ path, lines: text.split('\n') }));
  return found.flatMap(({ path, lines }) => {
    const long = lines.map((line, index) => ({ at: `${path}:${index + 1}`, columns: line.length }));
    return long.filter(({ columns }) => columns > LONGEST_LINE).map(({ at, columns }) => `${at}: ${columns} columns`);
  });
}

function packed(files: readonly SourceFile[]): string[] {
  return files.filter((file) => IGNORES.some((ignore) => file.text.includes(ignore))).map(({ path }) => path);
}

/** Functions and values named `…Words`: the field says `format…` or `describe…`. */
function wordsNames(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) =>
    [...text.matchAll(/\b(?:function|const|let) (\w*[a-z]Words)\b/g)]
      .map(([, name = '']) => name)
      .filter((name) => name !== 'joinWords' && name !== 'sentenceWords')
      .map((name) => `${path}: ${name}`),
  );
}

/** What people read of a file: all of a scenario, and the comments of TypeScript. */
const proseOf = ({ path, text }: SourceFile) => (path.endsWith('.yaml') ? text : commentsOf(text));

/** Prose that speaks of a component as of a person, or of a time without a length. */
function privateLanguage(files: readonly SourceFile[]): string[] {
  return files
    .filter(({ path }) => !path.endsWith('.test.ts'))
    .flatMap((file) => {
      const found = PERSONS.exec(proseOf(file).replace(/\s*\n\s*[*#]? ?/g, ' '));
      return found ? [`${file.path}: "${found[0]}"`] : [];
    });
}

const files = sourceFiles();

const SPOILT = 'judge/spoilt';
const spoilt = (text: string): SourceFile[] => [{ path: SPOILT, text }];

describe('the source', () => {
  it('has no line that needs scrolling', () => {
    expect(longLines(files)).toEqual([]);
    expect(longLines(spoilt('x'.repeat(121)))).toEqual([`${SPOILT}:1: 121 columns`]);
  });

  it('is packed by the formatter alone', () => {
    expect(packed(files)).toEqual([]);
    for (const ignore of IGNORES) expect(packed(spoilt(`}; // ${ignore}`))).toEqual([SPOILT]);
  });

  it('names what makes text format… or describe…', () => {
    expect(wordsNames(files)).toEqual([]);
    expect(wordsNames(spoilt('function' + ' outageWords() {}'))).toEqual([`${SPOILT}: outageWords`]);
  });

  it('speaks of components by their names', () => {
    expect(privateLanguage([...files, ...sourceFiles('scenarios', '.yaml')])).toEqual([]);
    const text = "const text = `${'}'} nobody`; // Called by\n/**\n * what nobody\n * hears. */";
    expect(privateLanguage(spoilt(text))).toEqual([`${SPOILT}: "nobody"`]);
    const scenario = { path: 'spoilt.yaml', text: 'act: >\n  Restart whoever\n  leads.' };
    expect(privateLanguage([scenario])).toEqual(['spoilt.yaml: "whoever"']);
    expect(privateLanguage(spoilt('// Says who leads'))).toEqual([`${SPOILT}: "who"`]);
    expect(privateLanguage(spoilt('// A reader who doubts the one whose lag is shown'))).toEqual([]);
  });
});
