import { DCS_SECTIONS, pathOfVariable, usedDcsSection } from '../../../cluster/components/patroni/node-config.js';
import { isCommandSetting } from '../../../cluster/components/patroni/secret-settings.js';
import { explainKey, IGNORED, leaveUntested, omit, OWN } from '../../../cluster/components/patroni/source/reasons.js';
import { sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { isKnownRelease, isSince, NEWEST_TESTED } from '../../../cluster/components/patroni/versions.js';
import type { Reason, Section } from '../../../cluster/source/section.js';
import { isMapping } from '../../../cluster/topology/pass-through-settings.js';
import { isSecretName } from '../../../core/secrets/places.js';
import { isFamiliarKey } from './misplaced-settings.js';
import type { Twin } from './parameters.js';

/** The keys that we do not translate. They go to the real Patroni, which alone knows what they mean. */

/** Not `=VERSION`: that unknown is tried with the releases that we know, and none of those could settle this doubt. */
export const RELEASE_OPTION = '--running patroni=RELEASE';

const WITHHELD = 'it may be an address, a path, a secret or a command';
const NAMES_PLACE_OR_COMMAND =
  /(?:^|[_-])(?:hosts?|hostname|addr|address(?:es)?|url|uri|endpoints?|servers?|listen|dsn|conninfo|path|dir|directory|file|script|hook|cmd|exec|callback|program|user(?:name)?|login)$/i;
/** Wider than `isSecretName`: a key that is withheld by mistake costs only a question. */
const MAY_NAME_SECRET = /pass|pw|secret|token|key|auth|cred|salt|vault|licen[cs]e/i;
const QUANTITY = /^-?\d{1,12}(?:\.\d+)? ?(?:[kMGT]?B|[mu]?s|min|h|d)?$/;
/** A part of a word from a fixed list, such as `remote_only` or `dc-2`, and unlike `hunter2`. */
const PART_OF_WORD = /^(?:[A-Z]?[a-z]{0,15}|[A-Z]{1,8}|[A-Za-z]{0,4}\d{1,3})$/;

/** Whether a value is sure enough to be neither an address, a path, a secret nor a command. */
export function isPortable(key: string, value: unknown, { secrets = [] }: Pick<Twin, 'secrets'>): boolean {
  if (!/^[\w-]+$/.test(key)) return false;
  if (typeof value === 'boolean' || value === null) return true;
  if (isSecretName(key) || isCommandSetting(key) || NAMES_PLACE_OR_COMMAND.test(key)) return false;
  if (Array.isArray(value)) return value.every((item) => isPortable(key, item, { secrets }));
  if (isMapping(value)) return Object.entries(value).every(([inner, one]) => isPortable(inner, one, { secrets }));
  if (typeof value !== 'string' && typeof value !== 'number') return false;
  const text = String(value);
  const isWord = !MAY_NAME_SECRET.test(key) && text.split(/[_-]/).every((part) => PART_OF_WORD.test(part));
  return (isWord || QUANTITY.test(text)) && !secrets.includes(text);
}

/**
 * Returns a key that our tables lack in this place as the twin gets it; empty if it does not. `ofFamiliar` says why it
 * does not get one that we know from another place.
 */
export function takeOtherKey(
  section: Section,
  key: string,
  twin: Pick<Twin, 'release' | 'secrets'>,
  ofFamiliar: Reason = IGNORED,
): Mapping {
  const value = section.values[key];
  const { runs, running, named } = twin.release;
  const mayBeNew = [runs, running].some((release) => release !== undefined && !isKnownRelease(release));
  // Compose's own way to mark a key that only holds a YAML anchor.
  if (value === null || key.startsWith('x-') || (isFamiliarKey(key) && !mayBeNew)) {
    section.note(key, ofFamiliar);
    return {};
  }
  const isKept = isPortable(key, value, twin);
  const fate = isKept ? 'kept, but' : 'left out:';
  if (named === undefined)
    section.note(key, { why: `${fate} no Patroni up to ${NEWEST_TESTED.patroni} reads it`, kind: 'ignored' });
  else if (!mayBeNew) section.note(key, { why: `${fate} Patroni ${named} has no such setting`, kind: 'ignored' });
  else if (!isKept) section.note(key, leaveUntested('cluster', `Patroni ${named} may read it, and ${WITHHELD}`));
  else if (running !== undefined && !isSince(runs, running))
    section.note(key, { why: `kept, but Patroni ${runs} may not read it, unlike your ${running}`, kind: 'changed' });
  return isKept ? { [key]: section.take(key) } : {};
}

/** The keys that a twin has from its layout, or replaces by its own. */
const TRANSLATED: Readonly<Record<string, RegExp>> = {
  restapi:
    /^(listen|connect_address|auth(entication)?|(cert|key|ca)file|keyfile_password|ciphers|verify_client|allowlist(_include_members)?|https?_extra_headers)$/,
  watchdog: /^(mode|device|driver|safety_margin)$/,
};
/** The keys that Patroni reads, and for which we have no use. */
const READ = /^(restapi\.)?thread_(pool|stack)_size$|^restapi\.(request_queue_size|server_tokens)$/;
/** A twin with one of these has the user's own section. */
const KEPT_DCS = ['etcd', 'etcd3', 'consul', 'zookeeper'];
const TAKEN_ELSEWHERE = ['bootstrap', 'postgresql', 'site', 'tags', 'watchdog', ...DCS_SECTIONS];

/** Returns the keys of a node's file, beside `postgresql` and `tags`, that its twin gets as they are written. */
export function takeOtherKeys(file: Section, twin: Twin): Mapping {
  const take = (section: Section, key: string, path: string): Mapping => {
    if (!READ.test(path)) return takeOtherKey(section, key, twin);
    if (isPortable(key, section.values[key], twin)) return { [key]: section.take(key) };
    section.note(key, omit('sizing', WITHHELD));
    return {};
  };
  const taken: Record<string, unknown> = {};
  for (const key of file.keys.filter((one) => !TAKEN_ELSEWHERE.includes(one))) {
    const reason = explainKey(key);
    if (reason) file.note(key, reason);
    else Object.assign(taken, take(file, key, key));
  }
  const dcs = KEPT_DCS.filter((name) => name === usedDcsSection(file.values));
  for (const name of [...Object.keys(TRANSLATED), ...dcs].filter((one) => isMapping(file.values[one]))) {
    const section = file.section(name);
    const isTranslated = (key: string): boolean =>
      TRANSLATED[name]?.test(key) ?? pathOfVariable(`PATRONI_${name}_${key}`.toUpperCase()) !== undefined;
    const others = section.keys.filter((key) => !isTranslated(key));
    const own = others.flatMap((key) => Object.entries(take(section, key, `${name}.${key}`)));
    if (own.length > 0) taken[name] = Object.fromEntries(own);
  }
  noteBootstrap(file.section('bootstrap'));
  // The group decides whether Patroni takes the section, and with it quorum mode.
  file.section('citus').require('group');
  return taken;
}

/** Patroni reads that section once, when it creates the cluster. Each method has a section of its name there. */
function noteBootstrap(bootstrap: Section): void {
  for (const key of bootstrap.keys.filter((one) => one !== 'dcs')) {
    const isMethod = 'command' in sectionOf(bootstrap.values[key]);
    bootstrap.note(key, isMethod ? OWN : (explainKey(`bootstrap.${key}`) ?? IGNORED));
  }
}
