import { tokensOf, unquoted } from './config-file.js';

/** $NAME, ${NAME}, ${NAME[*]} and ${NAME-default} (configuration manual, 2.3), and the shell's ${NAME:-default}. */
const VARIABLE = /(?<!\\)\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:\[\*\])?(?:(:?)-([^}]*))?\})/g;

/**
 * A haproxy.cfg with the values of its variables, and without the blocks that these switch off. Lines keep their
 * numbers. A variable without a value stays. One outside double quotes is replaced too, as `envsubst` does at a start.
 */
export function withVariables(text: string, environment: Readonly<Record<string, string>>): string {
  const values = new Map(Object.entries(environment));
  const blocks: Block[] = [];
  const lines = text.split(/\r?\n/).map((written) => {
    const line = written.replace(/'[^']*'|"(?:\\.|[^"\\])*"|[^'"]+/g, (part) => expanded(part, values));
    const words = tokensOf(line).map(unquoted);
    if (followBlocks(words, blocks, values) || blocks.some((block) => block === 'waiting' || block === 'over'))
      return '';
    const [keyword, name = '', value = ''] = words;
    if (keyword === 'setenv' || (keyword === 'presetenv' && !values.has(name))) values.set(name, value);
    return line;
  });
  return lines.join('\n');
}

function expanded(part: string, values: ReadonlyMap<string, string>): string {
  if (part.startsWith("'")) return part;
  const filled = part.replace(VARIABLE, (all, ...[bare, braced, colon, otherwise]: (string | undefined)[]) => {
    const value = values.get(bare ?? braced ?? '');
    return ((colon && value === '' ? otherwise : value) ?? otherwise ?? all).replace(/[\r\n]/g, ' ');
  });
  return part.includes('[*]') ? filled.replaceAll('"', '') : filled;
}

/** The state of an `.if`. One that asks for a version or a feature is left to HAProxy. */
type Block = 'waiting' | 'active' | 'over' | 'left';

/** Updates `blocks`; returns whether the line is a directive that is settled here (configuration manual, 2.4). */
function followBlocks(
  [keyword = '', ...condition]: readonly string[],
  blocks: Block[],
  values: ReadonlyMap<string, string>,
): boolean {
  if (!/^\.(if|elif|else|endif)$/.test(keyword)) return false;
  const before = keyword === '.if' ? 'waiting' : (blocks.pop() ?? 'left');
  if (keyword === '.endif') return before !== 'left';
  const isMet = keyword === '.else' || evaluate(condition.join(''), values);
  if (before === 'left' || (before === 'waiting' && isMet === undefined)) blocks.push('left');
  else if (before === 'waiting') blocks.push(isMet ? 'active' : 'waiting');
  else blocks.push('over');
  return blocks.at(-1) !== 'left';
}

function evaluate(condition: string, values: ReadonlyMap<string, string>): boolean | undefined {
  const alternatives = condition
    .replace(VARIABLE, '')
    .split('||')
    .map((terms) =>
      terms.split('&&').map((term) => {
        if (/^\d*$/.test(term)) return Number(term) !== 0;
        const [, not, name = '', first = '', second] = /^(!?)(\w+)\(([^,()]*),?([^()]*)\)$/.exec(term) ?? [];
        const value = { defined: values.has(first), streq: first === second, strneq: first !== second }[name];
        return value === undefined ? undefined : value === !not;
      }),
    );
  return alternatives.flat().includes(undefined) ? undefined : alternatives.some((terms) => terms.every(Boolean));
}
