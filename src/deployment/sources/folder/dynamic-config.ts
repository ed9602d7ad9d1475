import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import { sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { withNewNames } from '../../../cluster/components/patroni/versions.js';
import { hasAll, keysOf } from '../../file-forms.js';
import { maskPlaceholders } from '../../../cluster/source/placeholders.js';
import { UsageError } from '../../../core/errors.js';
import { AMBIGUOUS, raiseDoubt, type Found, type Leave } from './file-list.js';

const parse = ({ text }: Pick<Found, 'text'>): Mapping => sectionOf(tryPyYaml(maskPlaceholders(text))?.value);

/**
 * Returns the copies of the whole dynamic configuration. That began as the nodes' `bootstrap.dcs`, so a file that lacks
 * some of its keys is rather the body of a change, or an application's. @throws UsageError if the copies differ.
 */
export function chooseDynamicConfig(
  files: readonly Found[],
  nodes: readonly Pick<Found, 'text'>[],
  leave: Leave,
): Found[] {
  if (files.length === 0) return [];
  const initial = nodes.flatMap((node) =>
    Object.keys(withNewNames(sectionOf(sectionOf(parse(node)['bootstrap'])['dcs']))),
  );
  const listKeys = (file: Found): string[] => [...keysOf(file.text), ...Object.keys(withNewNames(parse(file)))];
  const stated = files.filter(
    ({ path, isNamed }) => isNamed || /^patroni\.dynamic\.json|show.?config/.test(basename(path)),
  );
  const whole =
    stated.length > 0
      ? stated
      : files.filter((file) => hasAll(listKeys(file), ...(initial.length > 0 ? initial : ['ttl', 'loop_wait'])));
  for (const file of files.filter((one) => !whole.includes(one))) {
    const mayBeInForce =
      whole.length === 0 &&
      (/dynamic|dcs/.test(basename(file.path)) || hasAll(listKeys(file), 'loop_wait', 'postgresql'));
    leave(
      file,
      'not the complete dynamic configuration; if it is, give it with --show-config',
      mayBeInForce ? raiseDoubt('showConfig') : undefined,
    );
  }
  const [first] = whole;
  const other = first && whole.find((file) => !isDeepStrictEqual(parse(file), parse(first)));
  if (!other) return whole;
  throw new UsageError(`${other.path}:1:1: expected a copy of ${first.path}, got other settings`, {
    ...AMBIGUOUS,
    hint: 'Choose the one that is in force: add --show-config FILE.',
    advises: ['--show-config'],
  });
}
