import { expect, it } from 'vitest';
import { isExempt, sourceFiles, type SourceFile } from './sources.js';
import { walk, type Node } from './syntax.js';

/** A text for a person reaches `byHand` only through parameters, variables and fields of these names. */
const CARRIERS = ['remedy', 'quickerElection'];
const MAKERS = { byHand: 0, setByHand: 1 };

function readName(node: Node | null | undefined): string {
  if (node?.type === 'MemberExpression') return readName(node.property);
  return node?.type === 'Identifier' ? node.name : '';
}

/** The texts in a file that become a fix by hand, each as its fixed parts. */
function findRemedies(file: SourceFile): string[][] {
  const nodes: Node[] = [];
  walk(file, (node) => nodes.push(node));
  const positions = new Map<string, number>(Object.entries(MAKERS));
  const constants = new Map<string, Node>();
  for (const node of nodes) {
    if (node.type !== 'VariableDeclarator' && node.type !== 'FunctionDeclaration') continue;
    const value = node.type === 'VariableDeclarator' ? node.init : node;
    if (value && 'params' in value)
      positions.set(
        readName(node.id),
        value.params.findIndex((one) => CARRIERS.includes(readName(one))),
      );
    else if (value) constants.set(readName(node.id), value);
  }
  const read = (node: Node | null | undefined): string[][] => {
    if (node?.type === 'Literal') return [[String(node.value)]];
    if (node?.type === 'TemplateLiteral') return [node.quasis.map(({ value }) => value.cooked ?? '')];
    if (node?.type === 'ConditionalExpression') return [...read(node.consequent), ...read(node.alternate)];
    return node?.type === 'Identifier' && !CARRIERS.includes(node.name) ? read(constants.get(node.name)) : [];
  };
  return nodes.flatMap((node) => {
    if (node.type === 'Property') return CARRIERS.includes(readName(node.key)) ? read(node.value) : [];
    if (node.type === 'VariableDeclarator') return CARRIERS.includes(readName(node.id)) ? read(node.init) : [];
    if (node.type !== 'CallExpression') return [];
    const callee = readName(node.callee);
    const argument = node.arguments[callee === 'toFix' ? 0 : (positions.get(callee) ?? -1)];
    const isHidden =
      Object.hasOwn(MAKERS, callee) && read(argument).length === 0 && !CARRIERS.includes(readName(argument));
    return isHidden ? [[`the text of ${callee} is neither written there nor named remedy`]] : read(argument);
  });
}

/** The sentences of a test's `Steps`. Each test fails for a step that it has not made. */
function findSteps(file: SourceFile): string[] {
  const sentences: string[] = [];
  walk(file, (node) => {
    if (node.type === 'Property' && node.key.type === 'Literal') sentences.push(String(node.key.value));
  });
  return sentences;
}

function findUnmade(files: readonly SourceFile[]): string[] {
  const made = files.filter((file) => isExempt(file) && file.text.includes('make-fix.js')).flatMap(findSteps);
  return files
    .filter(
      (file) =>
        !isExempt(file) && (/[bB]yHand\(|quickerElection:/.test(file.text) || file.path.startsWith('rules/way/')),
    )
    .flatMap((file) =>
      findRemedies(file)
        .filter((parts) => !made.some((sentence) => parts.every((part) => sentence.includes(part))))
        .map((parts) => `${file.path}: ${parts.join('…')}`),
    );
}

it('a test makes each fix by hand: see rules/testing/make-fix.ts', () => {
  expect(findUnmade(sourceFiles())).toEqual([]);
});

it('this rule sees a text in a call, a wrapper, a branch and a field, and one that it cannot follow', () => {
  const text = `const wrap = (at, remedy) => byHand(remedy); const C = 'c';
    byHand(\`stop \${node}\`); byHand('a'); wrap(1, x ? 'b' : C); f({ remedy: 'e' }); byHand(other);`;
  const test = { path: 'a.test.ts', text: "import './make-fix.js'; f({ 'stop n1': 1 })" };
  expect(findUnmade([{ path: 'a.ts', text }, test]).map((one) => one.slice(6, 14))).toEqual([
    'a',
    'b',
    'c',
    'e',
    'the text',
  ]);
});
