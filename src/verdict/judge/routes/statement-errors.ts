import type { ClientWrite, StatementError } from '../../../history/client.js';
import { fingerprintError } from '../../../history/log-error.js';
import { grouped } from '../events/grouped.js';

type Request = Pick<ClientWrite, 'client' | 'startMs' | 't' | 'outcome'>;

const COMPARED_ERRORS = 10;
/** A line gets its time when the engine reads it. */
const STAMP_DELAY_MS = 10;

/**
 * The errors that may be those of one service. A node's log does not name the program behind a statement. So a kind of
 * error is another service's only if its last repeats came during that service's requests, and not during this one's.
 */
export function selectOwnErrors(
  service: string,
  errors: readonly StatementError[],
  requestsOfServices: readonly Request[],
): StatementError[] {
  if (errors.length === 0) return [];
  const answered = requestsOfServices.filter(({ outcome }) => outcome !== 'unanswered');
  const byService = grouped(answered, ({ client }) => client);
  const kinds = grouped(errors, ({ message, statement }) => fingerprintError(`${message} ${statement}`));
  const own = [...kinds.values()].filter((repeats) => {
    const last = repeats.slice(-COMPARED_ERRORS);
    const matches = (name: string): boolean => 2 * countDuring(last, byService.get(name) ?? []) > last.length;
    return matches(service) || ![...byService.keys()].some(matches);
  });
  return own.flat().sort((a, b) => a.t - b.t);
}

function countDuring(errors: readonly StatementError[], requests: readonly Request[]): number {
  const isDuring = ({ t, unc }: StatementError): boolean =>
    requests.some((request) => t >= request.startMs - unc && t <= request.t + unc + STAMP_DELAY_MS);
  return errors.filter(isDuring).length;
}
