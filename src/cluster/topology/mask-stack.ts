import { hideNamed, hideSecret } from '../../core/secrets/input.js';
import { mapTexts, type TextPath } from '../../core/secrets/map-texts.js';
import { hideInParameter, hideInSetting } from '../components/patroni/written-secrets.js';
import { PASSWORD_STAND_IN } from '../components/pgbouncer/twin-paths.js';

/** Where the files of HAProxy, PgBouncer, keepalived, vip-manager and etcd have a secret. */
const IN_FILE =
  /(\bstats\s+auth\s+[^\s:]*:|\bauth_pass\s+|\buser\s+\S+\s+(?:insecure-)?password\s+|(?:password|token)"?\s*[=:]\s*"?|Authorization:?\\?\s+"?(?:\w+\\?\s+)?)([^\s"\\]+)/gi;
/** What a twin has in the place of the user's secrets. */
const STAND_IN = new RegExp(`^(?:(?:secret|token)\\d+|hidden|redacted|simple|${PASSWORD_STAND_IN})$`, 'i');

/** The keys of a stack that can hold a secret. `names` is the path below the key. */
const HIDERS: Readonly<Record<string, (names: string[], text: string) => string | undefined>> = {
  postgresql: ([name = ''], text) => hideInParameter(name, text),
  patroni: hideInSetting,
  local: hideInSetting,
  tags: hideInSetting,
  pgbouncer: (_names, text) => hideNamed(text),
  haproxy: (_names, text) => hideInFile(text),
  programs: ([name], text) => (name === 'file' ? hideInFile(text) : undefined),
};

/** Returns a text of a scenario's `stack` without its secrets; undefined at a path that is for no secret. */
export function hideInStack([key = '', ...rest]: TextPath, text: string): string | undefined {
  const names = rest.filter((step) => typeof step === 'string');
  return HIDERS[key]?.(names, text);
}

/** Returns a copy of a stack, or of some of its keys, without secrets. */
export function maskStack<Stack>(stack: Stack): Stack {
  return mapTexts(stack, hideInStack);
}

function hideInFile(text: string): string {
  return text.replace(IN_FILE, (all, before: string, value: string) =>
    STAND_IN.test(value) ? all : before + hideSecret(value, before),
  );
}
