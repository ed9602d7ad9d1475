import { rememberCommand, rememberVariable } from '../../core/secrets/commands.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { mapTexts } from '../../core/secrets/map-texts.js';
import { rememberUrl } from '../../core/secrets/mask.js';
import { hideInSet } from '../../scenario/file/mask.js';

/** Returns a copy of a command's options without commands, variables and secrets. The process then knows these. */
export function maskOptions<Options extends object>(options: Options): Options {
  return mapTexts(options, ([option, ...rest], text) => {
    if (option === 'set') return hideInSet(text);
    if (option === 'appUrl') return rememberUrl(text);
    if (option === 'extraVars') return rememberVariable(rest.findLast((step) => typeof step === 'string') ?? '', text);
    if (option !== 'app') return undefined;
    rememberCommand(text);
    return HIDDEN;
  });
}
