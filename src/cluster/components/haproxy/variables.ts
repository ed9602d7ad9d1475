import { decideCondition, type ConditionFacts } from './conditions.js';
import { tokensOf, unquoted } from './config-file.js';

/** $NAME, ${NAME}, ${NAME[*]} and ${NAME-default} (configuration manual, 2.3), and the shell's ${NAME:-default}. */
const VARIABLE = /(?<!\\)\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:\[\*\])?(?:(:?)-([^}]*))?\})/g;

/** A condition that nothing decides. Its block ends at `lastLine`. */
export interface AssumedCondition {
  line: number;
  lastLine: number;
  isMet: boolean;
}

/** What decides conditions beside the variables. `assumed` receives those that stay open. */
interface Circumstances extends Partial<Pick<ConditionFacts, 'knowsVariables' | 'release'>> {
  assumed?: AssumedCondition[];
}

/** An `.if`. `over`: one of its branches was taken, or it lies in a branch that is not. */
interface Block {
  state: 'waiting' | 'active' | 'over';
  assumed: AssumedCondition[];
}

/**
 * A haproxy.cfg with the values of its variables, and with only the branches of `.if` that are taken. Lines keep their
 * numbers. A variable without a value stays. One outside double quotes is replaced too, as `envsubst` does at a start.
 */
export function withVariables(
  text: string,
  environment: Readonly<Record<string, string>>,
  { knowsVariables = true, release, assumed = [] }: Circumstances = {},
): string {
  const values = new Map(Object.entries(environment));
  const facts = { variables: values, knowsVariables, release };
  const blocks: Block[] = [];
  const isTaken = (): boolean => blocks.every(({ state }) => state === 'active');
  const lines = text.split(/\r?\n/).map((written, index) => {
    const line = written.replace(/'[^']*'|"(?:\\.|[^"\\])*"|[^'"]+/g, (part) => expanded(part, values));
    const [keyword = '', ...rest] = tokensOf(line).map(unquoted);
    if (keyword === '.if') blocks.push({ state: isTaken() ? 'waiting' : 'over', assumed: [] });
    const block = blocks.at(-1);
    if (block && keyword === '.endif') {
      assumed.push(...block.assumed.map((one) => ({ ...one, lastLine: index + 1 })));
      blocks.pop();
    } else if (block && /^\.(if|elif|else)$/.test(keyword)) {
      const { isMet, isAssumed } = decideCondition(keyword === '.else' ? '1' : rest.join(' '), facts);
      if (block.state === 'waiting' && isAssumed) block.assumed.push({ line: index + 1, lastLine: index + 1, isMet });
      block.state = block.state !== 'waiting' ? 'over' : isMet ? 'active' : 'waiting';
    } else if (isTaken()) {
      const [name = '', value = ''] = rest;
      if (keyword === 'setenv' || (keyword === 'presetenv' && !values.has(name))) values.set(name, value);
      return line;
    }
    return '';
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
