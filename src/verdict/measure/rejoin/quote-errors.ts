import { fingerprintError } from '../../../history/log-error.js';
import type { NodeError } from './node-errors.js';

const FAILURES = { stream: 'does not stream', lead: 'did not serve as the primary' } as const;

/** A Python exception, joined to the message of Patroni's that it came with. It is a cause only of a failed start. */
const HAS_EXCEPTION = /(?:^|[ .(])[A-Z]\w*(?:Error|Exception|Failed)[:(]/;

export function isQuotable({ program, message, cannotStart }: NodeError): boolean {
  return program !== 'patroni' || cannotStart === true || !HAS_EXCEPTION.test(message);
}

/** Quotes each error once, with its count and place on each node. */
export function quoteErrors(errors: readonly NodeError[]): string[] {
  const quoted = errors.filter(isQuotable);
  return [...Map.groupBy(quoted, ({ message }) => fingerprintError(message)).values()].flatMap((same) =>
    same.map(({ node, failedTo, cannotStart, precededBy, message, count, file, line, source }, index) => {
      const times = count === 1 ? 'once' : `${count} times`;
      const place = `${file}:${line}${source === undefined ? '' : `, from ${source}`}`;
      const failure = cannotStart && failedTo === 'stream' ? 'cannot start PostgreSQL' : FAILURES[failedTo];
      const words = `${precededBy === undefined ? '' : `“${precededBy}”, and then `}“${message}”`;
      return index === 0
        ? `${node} ${failure}, and logged ${times}: ${words} (${place}).`
        : `${node} logged the same ${times} (${place}).`;
    }),
  );
}
