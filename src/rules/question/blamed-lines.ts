import { formatSetName } from '../../cluster/components/patroni/further-settings.js';
import { listLines } from '../../deployment/input/list-lines.js';
import type { Warning } from '../rule.js';
import type { Question } from './question.js';

/** Returns the line of a warning's setting in every file that has the mistake. A setting of `--set` has no line. */
export function listBlamedLines({ cause, otherCauses = [], fix }: Warning, { input, scenario }: Question): string[] {
  const blamed = cause ?? fix?.edits[0];
  if (!blamed) return [];
  const name = blamed.of === 'dynamic' ? formatSetName(blamed.path) : undefined;
  const set = scenario.userOptions?.set?.find((one) => one.split('=')[0] === name);
  if (set !== undefined) return [`--set ${set}`];
  const lines = [blamed, ...otherCauses].flatMap((setting) => listLines(input, setting));
  // A rule blames the first node, and its fix edits each node that has the same mistake.
  const [first, ...others] = fix?.edits ?? [];
  const alike = others.filter((edit) => edit.of === first?.of && edit.of !== 'dynamic');
  const edited = [first ?? [], alike].flat().flatMap((edit) => listLines(input, edit));
  const isInBlamedFile = (line: string): boolean => lines.some((one) => dropLine(one) === dropLine(line));
  return [...new Set([...lines, ...(edited.some(isInBlamedFile) ? edited.filter((one) => !isInBlamedFile(one)) : [])])];
}

/** Returns the file of "db1.yml:12". */
export function dropLine(place: string): string {
  return place.replace(/:\d+$/, '');
}
