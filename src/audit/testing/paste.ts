import type { Runbook } from '../result.js';

/**
 * What a person pastes of one direction of a runbook, as far as it changes files. Each other step only passes its turn
 * on, since it would need a cluster.
 */
export function fileCommandsOf({ steps, back }: Runbook, way: 'forth' | 'back'): string {
  const [functions, ...forth] = steps;
  const commands = (way === 'forth' ? forth : back).flatMap((step) => step.commands);
  const chosen = commands.map((command) => {
    const [, turn, next] = /^(step \w+) .* ?(allow \w+) \|\| stopped$/s.exec(command) ?? [];
    return turn === undefined || /^ *(patch|restore) |\breplace /m.test(command) ? command : `${turn} && ${next}`;
  });
  return `${[...(functions?.commands ?? []), ...chosen].join('\n')}\n`;
}
