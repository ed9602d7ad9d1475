import { nameNode, toSafeName, type NodeNames } from '../../core/node-names.js';
import { peersOf } from '../faults/registry.js';
import { listTarget, targetsIn } from '../faults/selectors.js';
import type { Scenario, Step } from './schema.js';
import { singleSteps } from './steps.js';

type Names = NonNullable<NodeNames>;

/**
 * Gives the steps and the winner of a scenario the names of the members, where they have keys such as patroni1.
 * `isTyped`: a person wrote them, so a word that is both is a name. A word that fits no node is left to the checks.
 */
export function nameTargets(
  { stack, steps, expect }: Pick<Scenario, 'stack' | 'steps' | 'expect'>,
  isTyped: boolean,
): void {
  const names = stack.nodeNames;
  if (!names) return;
  const name = (word: string): string => (isTyped ? nameTyped(word, names) : nameNode(word, names));
  for (const { step } of singleSteps(steps)) nameInStep(step, name);
  if (expect.winner !== undefined) expect.winner = name(expect.winner);
}

/** Returns the key of the node that a person has named, if there is such a node. */
export function findTypedKey(typed: string, names: Names): string | undefined {
  const name = nameTyped(typed, names);
  return Object.keys(names).find((key) => names[key] === name);
}

/** Where the members have names like the keys, a key could be misread, and so it stands for no node. */
function nameTyped(typed: string, names: Names): string {
  const members = Object.values(names);
  if (members.includes(toSafeName(typed))) return toSafeName(typed);
  const isAmbiguous = Object.entries(names).some(([key, name]) => key !== name && /^patroni\d$/.test(name));
  return isAmbiguous ? typed : nameNode(typed, names);
}

function nameInStep(step: Step, name: (word: string) => string): void {
  const peers = 'fault' in step ? peersOf(step).map(({ key }) => key) : [];
  for (const key of ['target', 'lead', ...peers]) {
    const written: unknown = Reflect.get(step, key);
    if (typeof written === 'string') Reflect.set(step, key, listTarget(targetsIn(written).map(name)));
  }
}
