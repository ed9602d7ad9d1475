import { shellQuoted } from '../../core/shell.js';
import { isSecret, parseConninfo } from '../../core/libpq/conninfo.js';
import { maskUrl } from '../../core/secrets/places.js';
import { withNamedConsent } from '../options/ssh-options.js';

const WITH_VALUE = /^(--(?:allow-faults-on|dsn|power-off|power-on|app|url))(?:=(.*))?$/s;
/** Whether the value of an option has no secret. A command always counts as one. */
const IS_PLAIN: Readonly<Record<string, (value: string) => boolean>> = {
  '--dsn': (value) => !Object.keys(parseConninfo(value, '--dsn', 'DSN')).some(isSecret),
  '--url': (value) => maskUrl(value) === value,
};

/**
 * The command line `argv`, as in `process.argv`, with this consent and without `--dry-run`. It shows no secret:
 * `variables` are those that have to be set in their place.
 */
export function buildConsentedCommand(
  argv: readonly string[],
  consent: readonly string[],
): { command: string; variables: string[] } {
  const rest = withNamedConsent(argv).slice(2);
  const words = ['patroni-chaos'];
  const variables: string[] = [];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, flag, attached] = WITH_VALUE.exec(word) ?? [];
    if (flag === undefined) {
      if (word !== '--dry-run' && word !== '--allow-faults') words.push(shellQuoted(word));
      continue;
    }
    const value = attached ?? rest.shift() ?? '';
    if (flag === '--allow-faults-on') continue;
    const variable = flag.slice(2).replace('-', '_').toUpperCase();
    const isPlain = IS_PLAIN[flag]?.(value) === true;
    // With :? the shell refuses the command while the variable is not set.
    words.push(flag, isPlain ? shellQuoted(value) : `"\${${variable}:?}"`);
    if (!isPlain) variables.push(variable);
  }
  return { command: [...words, '--allow-faults', shellQuoted(consent.join())].join(' '), variables };
}
