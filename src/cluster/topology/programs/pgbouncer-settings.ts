import { parameterOf, PARAMETERS, parsePgbouncerConfig } from '../../components/pgbouncer/config-file.js';
import { settingsInFile } from '../../components/pgbouncer/file-settings.js';
import { SETTINGS } from '../../components/settings-table.js';
import type { SettingOverrides } from '../../components/settings.js';
import { hostOfStandIn } from './stand-ins.js';
import { wayOf, type WayKeys } from './way.js';

type Own = ReturnType<typeof settingsInFile>;

/**
 * The stack with what PgBouncer has from its file in its settings too: bounds and checks come from those. A setting that
 * the stack gives another value is written into each file.
 */
export function withPgbouncerSettings<Stack extends WayKeys & { settings: SettingOverrides }>(stack: Stack): Stack {
  const { poolers } = wayOf(stack);
  const configs = poolers.map(({ file = '' }) => parsePgbouncerConfig(file));
  const [own] = configs.map(settingsInFile).toSorted((a, b) => pauseOf(b) - pauseOf(a));
  if (!own) return stack;
  const overruled = (Object.keys(own) as (keyof Own)[]).filter(
    (name) => (stack.settings[name] ?? own[name]) !== own[name],
  );
  const edited = (file: string): string =>
    overruled.reduce(
      (text, name) => withParameter(text, SETTINGS[name].nativeName, String(stack.settings[name])),
      file,
    );
  const programs = stack.programs?.map((one) =>
    poolers.includes(one) ? { ...one, file: edited(one.file ?? '') } : one,
  );
  const list = configs.map(({ write }) => write?.hosts ?? []).find((hosts) => hosts.length > 1);
  const hosts = list && { pgbouncerHost: list.flatMap((host) => hostOfStandIn(host) ?? []).join(',') };
  return { ...stack, programs, settings: { ...own, ...hosts, ...stack.settings } };
}

/** Where the hosts' files differ, the bounds go by the one that waits longest. */
function pauseOf({ pgbouncerServerLoginRetry }: Own): number {
  return pgbouncerServerLoginRetry;
}

/** An option of a database or a user would win over the parameter, so it gets the value too. */
function withParameter(file: string, name: string, value: string): string {
  const { statements } = parsePgbouncerConfig(file);
  const lines = file.replaceAll(new RegExp(`\\b${name}=\\S+`, 'g'), `${name}=${value}`).split('\n');
  const written = parameterOf(statements, name);
  const last = statements.findLast(({ section }) => section === PARAMETERS)?.line ?? 0;
  return lines.toSpliced(written ? written.line - 1 : last, written ? 1 : 0, `${name} = ${value}`).join('\n');
}
