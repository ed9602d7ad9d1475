import { scopeOf, type ConfigLine, type ConfigSection } from './config-file.js';
import type { WriteAndReadListeners } from './listeners.js';
import { serversOf } from './servers.js';

/** The health check of a port, or an option of its servers. */
export interface ProxySetting {
  port: keyof WriteAndReadListeners;
  option: 'check' | 'on-marked-down' | 'fastinter' | 'downinter';
}

export interface ParsedFile extends WriteAndReadListeners {
  sections: readonly ConfigSection[];
}

const TABLE_NAMES = {
  'on-marked-down': 'haproxyOnMarkedDown',
  fastinter: 'haproxyFastinter',
  downinter: 'haproxyDowninter',
} as const;

/** Its name in the table of settings. */
export function tableNameOf({ port, option }: ProxySetting): string {
  if (option !== 'check') return TABLE_NAMES[option];
  return port === 'write' ? 'haproxyRwCheck' : 'haproxyRoCheck';
}

function sectionOf(file: ParsedFile, { port, option }: ProxySetting): ConfigSection {
  return option === 'on-marked-down' ? file[port].back : file[port].checked;
}

const isSend = ({ words }: ConfigLine): boolean => words[0] === 'http-check' && words.includes('uri');
const isHttpchk = ({ words }: ConfigLine): boolean => words[0] === 'option' && words[1] === 'httpchk';
const isServer = ({ words: [keyword = ''] }: ConfigLine): boolean => /^server(-template)?$/.test(keyword);

/** The number of the line that has the setting, or of that where a reader would look for it. */
export function lineOfSetting(file: ParsedFile, setting: ProxySetting): number {
  const section = sectionOf(file, setting);
  const lines = scopeOf(section, file.sections).flatMap((one) => one.lines);
  const found =
    setting.option === 'check'
      ? (lines.findLast(isSend) ?? lines.findLast(isHttpchk))
      : (lines.findLast(({ words }) => words.includes(setting.option)) ??
        section.lines.findLast(({ words }) => words[0] === 'default-server') ??
        section.lines.find(isServer));
  return (found ?? section).number;
}

/** The value in force; a check as "GET /primary". */
export function valueOfSetting(file: ParsedFile, setting: ProxySetting): string | undefined {
  if (setting.option === 'check') return file[setting.port].check;
  const options = serversOf(sectionOf(file, setting), file.sections)[0]?.options ?? [];
  return options.includes(setting.option) ? options[options.indexOf(setting.option) + 1] : undefined;
}

/**
 * The lines of a file with one setting changed, for that port alone. Another line may overrule the change, so ask
 * `valueOfSetting` afterwards.
 */
export function withSetting(
  lines: readonly string[],
  file: ParsedFile,
  setting: ProxySetting,
  value: string,
): string[] {
  const section = sectionOf(file, setting);
  const first = (section.lines.find(isServer) ?? section).number - 1;
  const inserted = (text: string): string[] =>
    lines.toSpliced(first, 0, (/^\s*/.exec(lines[first] ?? '')?.[0] ?? '') + text);
  if (setting.option !== 'check') return inserted(`default-server ${setting.option} ${value}`);
  const [, uri = ''] = value.split(' ');
  const own = section.lines.findLast(isSend) ?? section.lines.findLast(isHttpchk);
  if (!own) return inserted(`option httpchk ${value}`);
  const [pattern, now] = isSend(own)
    ? [/(?<=\suri\s+)\S+/, uri]
    : [/(?<=httpchk)(\s+[A-Z]+(?=\s))?(\s+[^\s#]+)?/, ` ${value}`];
  return lines.with(
    own.number - 1,
    (lines[own.number - 1] ?? '').replace(pattern, () => now),
  );
}
