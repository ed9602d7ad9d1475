import { InvalidArgumentError, Option } from 'commander';
import { parseVia } from '../../cluster/components/via.js';

/** Its value is the texts as they were given: that for writes, then that for reads. */
export function viaOption(): Option {
  return new Option(
    '--via <host:port>',
    'the endpoint that your applications connect to, or its URL with their user; ' +
      "give a second one for reads (with configuration files: a port or a listener's name)",
  ).argParser((text: string, before: readonly string[] | undefined) => {
    if (!parseVia(text)) throw new InvalidArgumentError("Expected HOST:PORT, a port, or a listener's name.");
    if (before?.length === 2) throw new InvalidArgumentError('Expected it at most twice: for writes, then for reads.');
    return [...(before ?? []), text];
  });
}
