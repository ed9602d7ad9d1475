import { hideInText, hideInUrl, hideValue } from '../../core/secrets/input.js';
import { mapTexts } from '../../core/secrets/map-texts.js';
import { hideInSet } from '../../scenario/file/mask.js';

/** The options whose text may hold a secret, by their names in a request. */
const HIDERS: Readonly<Record<string, (text: string) => string>> = {
  app: hideInText,
  appUrl: hideInUrl,
  set: hideInSet,
  matrix: hideInSet,
};

/** Returns a copy of a command's options with `[hidden]` for each secret. The process then knows these secrets. */
export function maskOptions<Options extends object>(options: Options): Options {
  return mapTexts(options, ([option = '', ...rest], text) => {
    if (option !== 'extraVars') return HIDERS[option]?.(text);
    return hideValue(rest.findLast((step) => typeof step === 'string') ?? '', text);
  });
}
