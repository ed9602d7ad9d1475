import { InvalidArgumentError, Option } from 'commander';
import { parseVia } from '../../cluster/components/via.js';

/** Its value is the texts as they were given: that for writes, then that for reads. */
export function viaOption(): Option {
  return new Option(
    '--via <host:port>',
    "your applications' way in, or its URL with their user; again for reads (for files: a port or a listener)",
  ).argParser((text: string, before: readonly string[] | undefined) => {
    if (!parseVia(text)) throw new InvalidArgumentError("Expected HOST:PORT, a port, or a listener's name.");
    if (before?.length === 2) throw new InvalidArgumentError('Expected it at most twice: for writes, then for reads.');
    return [...(before ?? []), text];
  });
}
