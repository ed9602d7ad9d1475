import { UsageError } from '../../core/errors.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import type { TextPath } from '../../core/secrets/map-texts.js';
import { YamlSource } from '../../core/yaml/source.js';
import type { LoadedScenario } from './load.js';
import { listMaskedValues } from './mask.js';

/**
 * Refuses to run a scenario that lacks a secret, as the copy in a run's directory does.
 * @throws UsageError `SECRET_MISSING` with the name and the place of each such value
 */
export function refuseMasked({ scenario, file, source: text }: LoadedScenario): void {
  const paths = listMaskedValues(scenario);
  if (paths.length === 0) return;
  const source = new YamlSource(file, text);
  const lines = paths.map((path) => {
    const value = String(path.reduce<unknown>((inner, step) => Reflect.get(inner as object, step), scenario));
    const { line, column } = source.at(path);
    const place = source.get(path) === value ? `${file}:${line}:${column}: ` : '';
    return `${place}expected the real value of ${nameValue(path, value)}, got ${HIDDEN}`;
  });
  throw new UsageError(lines.join('\n'), {
    code: 'SECRET_MISSING',
    hint: `Reports keep no secrets. Put each value in the place of ${HIDDEN}, or use your original file and options.`,
  });
}

/** `stack.postgresql.app.key`, or `PAYMENT_KEY in clients[0].command`. */
function nameValue(path: TextPath, value: string): string {
  const whole = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('');
  const names = [...value.matchAll(/([\w.-]+)=['"]?\[hidden\]/g)].map(([, name]) => name);
  return (names.length > 0 ? `${names.join(', ')} in ` : '') + whole.slice(1);
}
