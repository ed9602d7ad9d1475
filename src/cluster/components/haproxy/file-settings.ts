import { after, scopeOf, sectionsOf, valuesOf, type ConfigSection } from './config-file.js';
import { listenersOfStack, type Listener } from './listeners.js';
import { serversOf } from './servers.js';

/** The settings of this file, by their names in the table of settings; HAProxy's defaults where it sets none. */
export function settingsIn(
  sections: readonly ConfigSection[],
  write: Listener,
  read: Listener,
): Record<string, string | number> {
  const scope = scopeOf(write.back, sections);
  const optionsOf = (section: ConfigSection) => serversOf(section, sections)[0]?.options ?? [];
  const server = optionsOf(write.checked);
  const option = (name: string) => after(server, name);
  const time = (name: string, within = scope) => timeOf(valuesOf(within, 'timeout', name).at(-1)?.[0]);
  const inter = timeOf(option('inter')) ?? '2s';
  const settings = {
    haproxyRwCheck: write.check,
    haproxyRoCheck: read.check,
    haproxyInter: inter,
    haproxyFastinter: timeOf(option('fastinter')) ?? inter,
    haproxyDowninter: timeOf(option('downinter')) ?? inter,
    haproxyFall: Number(option('fall') ?? 3),
    haproxyRwRise: Number(option('rise') ?? 2),
    haproxyRoRise: Number(after(optionsOf(read.checked), 'rise') ?? 2),
    // Without `timeout check` a check may take as long as the pause between two.
    haproxyTimeoutCheck: time('check', scopeOf(write.checked, sections)) ?? inter,
    haproxyTimeoutConnect: time('connect'),
    haproxyTimeoutClient: time('client'),
    haproxyTimeoutServer: time('server'),
    haproxyRetries: Number(valuesOf(scope, 'retries').at(-1)?.[0] ?? 3),
    haproxyOnMarkedDown:
      after(optionsOf(write.back), 'on-marked-down') === 'shutdown-sessions' ? 'shutdown-sessions' : '',
  };
  return Object.fromEntries(
    Object.entries(settings).filter((entry): entry is [string, string | number] => entry[1] !== undefined),
  );
}

/** What else a haproxy.cfg says about the timing of its checks. The table of settings has no row for it. */
export function readCheckTiming(text: string): { spreadPercent?: number; hasTimeoutCheck?: boolean } {
  const sections = sectionsOf(text);
  const spreadPercent = Number(valuesOf(sections, 'spread-checks').at(-1)?.[0]);
  const checked = listenersOfStack(sections)?.write.checked;
  return {
    ...(spreadPercent > 0 && { spreadPercent }),
    ...(checked && { hasTimeoutCheck: valuesOf(scopeOf(checked, sections), 'timeout', 'check').length > 0 }),
  };
}

/** A time with its unit; HAProxy takes a number without one for milliseconds. */
export function timeOf(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const days = /^(\d+)d$/.exec(text)?.[1];
  if (days !== undefined) return `${Number(days) * 24}h`;
  return /^\d+$/.test(text) ? `${text}ms` : text;
}
