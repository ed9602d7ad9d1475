import { HIDDEN } from '../../core/secrets/hidden.js';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';

/** The parts of a service's request. One of them has to be a URL, and one may have to have the `{id}`. */
const OF_REQUEST = ['url', 'headers', 'body'];

/**
 * Lets a masked scenario pass the schema, which may ask for a URL, a name or a pattern where `[hidden]` stands. Release
 * 0.16 has put that into any text and any key.
 */
export class StandIns {
  private readonly texts = new Map<string, string>();
  private readonly words = new Map<string, string>();

  /** Puts a valid text in the place of each masked one. */
  replace(stored: unknown): unknown {
    return mapKeysAndTexts(stored, [], (text, keys) => {
      if (!text.includes(HIDDEN)) return text;
      const word = this.words.getOrInsert(text, `hidden${this.words.size}`);
      const isOfRequest = keys.includes('clients') && keys.some((key) => OF_REQUEST.includes(key));
      const valid = isOfRequest
        ? `http://${word}/{id}`
        : keys.at(-1) === 'matches'
          ? word
          : text.replaceAll(HIDDEN, word);
      this.texts.set(valid, text);
      return valid;
    });
  }

  /** Undoes `replace` in what the schema has made of the scenario. */
  putBack<Data>(parsed: Data): Data {
    return this.texts.size === 0
      ? parsed
      : (mapKeysAndTexts(parsed, [], (text) => this.texts.get(text) ?? text) as Data);
  }
}

function mapKeysAndTexts(value: unknown, keys: string[], map: (text: string, keys: string[]) => string): unknown {
  if (typeof value === 'string') return map(value, keys);
  if (Array.isArray(value)) return value.map((item) => mapKeysAndTexts(item, keys, map));
  if (!isMapping(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [map(key, []), mapKeysAndTexts(inner, [...keys, key], map)]),
  );
}
