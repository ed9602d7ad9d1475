import { DEFAULT_SUITE, HAPROXY_IN } from '../../../core/packages.js';
import { isSince } from '../patroni/versions.js';

/** The conditions of `.if` and `.elif` (HAProxy's configuration manual, 2.4). */

export interface ConditionFacts {
  variables: ReadonlyMap<string, string>;
  /** Whether a variable that is not among them is surely unset. */
  knowsVariables: boolean;
  release: string | undefined;
}

/** Undefined: the facts do not tell. */
type Truth = boolean | undefined;
type Predicate = (name: string, first: string, second: string) => Truth;

const UNFILLED = /\$(\w+|\{[^}]*\})/g;
const TOKEN = /\w+\([^()]*\)|&&|\|\||[!()]|[^\s!()&|]+/g;

/** Where the facts do not decide, it is the value for Debian's HAProxy without further variables. */
export function decideCondition(condition: string, facts: ConditionFacts): { isMet: boolean; isAssumed: boolean } {
  const text = facts.knowsVariables ? condition.replace(UNFILLED, '') : condition;
  const known = evaluate(text, (...call) => askFacts(facts, ...call));
  if (known !== undefined) return { isMet: known, isAssumed: false };
  const usual = { ...facts, knowsVariables: true, release: facts.release ?? HAPROXY_IN[DEFAULT_SUITE] };
  const assumed = evaluate(text.replace(UNFILLED, ''), (...call) => askFacts(usual, ...call) ?? askBuild(...call));
  return { isMet: assumed === true, isAssumed: true };
}

function askFacts(facts: ConditionFacts, name: string, first: string, second: string): Truth {
  if (`${first}${second}`.includes('$')) return undefined;
  if (name === 'defined') return facts.variables.has(first) || (facts.knowsVariables ? false : undefined);
  if (/^version_(atleast|before)$/.test(name) && facts.release !== undefined)
    return isSince(facts.release, first.trim().replace(/-.*/, '')) === (name === 'version_atleast');
  return { streq: first === second, strneq: first !== second, strstr: first.includes(second) }[name];
}

/** A distribution's build has the usual features, and a current OpenSSL. */
function askBuild(name: string, first: string, _second: string): boolean {
  if (name === 'ssllib_name_startswith') return 'OpenSSL'.startsWith(first);
  return ['feature', 'enabled', 'openssl_version_atleast'].includes(name);
}

function evaluate(condition: string, ask: Predicate): Truth {
  const tokens: string[] = condition.match(TOKEN) ?? [];
  const joined = (operator: string, deciding: boolean, operand: () => Truth): Truth => {
    const values = [operand()];
    while (tokens[0] === operator && tokens.shift()) values.push(operand());
    return values.includes(deciding) ? deciding : values.includes(undefined) ? undefined : !deciding;
  };
  const expression = (): Truth => joined('||', true, () => joined('&&', false, term));
  const term = (): Truth => {
    const token = tokens.shift() ?? '0';
    if (token === '!') {
      const value = term();
      return value === undefined ? undefined : !value;
    }
    if (token === '(') {
      const value = expression();
      return tokens.shift() === ')' ? value : undefined;
    }
    if (/^-?\d+$/.test(token)) return Number(token) !== 0;
    const [, name, first = '', second = ''] = /^(\w+)(?:\(([^,]*),?(.*)\))?$/.exec(token) ?? [];
    return name === undefined ? undefined : ask(name, first, second);
  };
  const value = expression();
  return tokens.length === 0 ? value : undefined;
}
