import { fingerprintError } from '../../../history/log-error.js';
import { grouped } from '../events/grouped.js';
import type { NodeError } from './node-errors.js';

const FAILURES = { stream: 'does not stream', lead: 'did not serve as the primary' } as const;

/** Quotes each error once, with its count and place on each node. */
export function quoteErrors(errors: readonly NodeError[]): string[] {
  return [...grouped(errors, ({ message }) => fingerprintError(message)).values()].flatMap((same) =>
    same.map(({ node, failedTo, message, count, file, line, source }, index) => {
      const times = count === 1 ? 'once' : `${count} times`;
      const place = `${file}:${line}${source === undefined ? '' : `, from ${source}`}`;
      return index === 0
        ? `${node} ${FAILURES[failedTo]}, and logged ${times}: “${message}” (${place}).`
        : `${node} logged the same ${times} (${place}).`;
    }),
  );
}
