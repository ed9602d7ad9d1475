import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A place that apt takes packages from. */
export interface AptSource {
  uris: string[];
  suites: string[];
  components: string[];
}

/** The machine's package sources, from both of apt's formats (sources.list(5)). */
export function readSources(directory = '/etc/apt'): AptSource[] {
  const parts = join(directory, 'sources.list.d');
  const inParts = namesIn(parts).map((name) => join(parts, name));
  return [join(directory, 'sources.list'), ...inParts].flatMap((path) => {
    if (path.endsWith('.list')) return parseList(textOf(path));
    return path.endsWith('.sources') ? parseDeb822(textOf(path)) : [];
  });
}

/** The one-line format: `deb [options] URI suite component…`. */
export function parseList(text: string): AptSource[] {
  return text.split('\n').flatMap((line) => {
    const values = line
      .replace(/#.*/, '')
      .replace(/\[[^\]]*\]/, ' ')
      .trim()
      .split(/\s+/);
    const [type, uri, suite, ...components] = values;
    return type === 'deb' && uri && suite ? [{ uris: [uri], suites: [suite], components }] : [];
  });
}

/** The deb822 format: stanzas of `Field: value`, continued by indented lines. */
export function parseDeb822(text: string): AptSource[] {
  const stanzas = text
    .split('\n')
    .filter((line) => !line.startsWith('#'))
    .join('\n')
    .split(/\n[ \t]*\n/);
  return stanzas.flatMap((stanza) => {
    const fields = new Map(
      [...stanza.matchAll(/^([A-Za-z-]+):((?:.*)(?:\n[ \t]+.*)*)/gm)].map((match) => [
        (match[1] ?? '').toLowerCase(),
        (match[2] ?? '').split(/\s+/).filter(Boolean),
      ]),
    );
    const values = (field: string) => fields.get(field) ?? [];
    const isOn = values('types').includes('deb') && values('enabled')[0]?.toLowerCase() !== 'no';
    return isOn ? [{ uris: values('uris'), suites: values('suites'), components: values('components') }] : [];
  });
}

/**
 * The mirror from which a Debian machine gets its own release (`codename`); it carries the other releases too.
 * undefined when the sources name none: mmdebstrap then takes its default.
 */
export function debianMirror(sources: AptSource[], codename: string): string | undefined {
  const urisOf = (names: readonly string[]) =>
    sources
      .filter(({ suites, components }) => suites.some((suite) => names.includes(suite)) && components.includes('main'))
      .flatMap(({ uris }) => uris.flatMap(mirrorsAt))
      .filter((uri) => /^https?:\/\//.test(uri));
  // Other vendors use Debian's names of releases, too, but have no updates between them.
  const names = [codename, ...ALIASES];
  const withUpdates = urisOf(names.map((name) => `${name}-updates`));
  return (
    urisOf(names).find((uri) => withUpdates.includes(uri)) ??
    urisOf([codename])[0] ??
    urisOf(ALIASES).find((uri) => /\/debian\/?$/.test(uri))
  );
}

/** Names that Debian's releases have in turn. */
const ALIASES = ['stable', 'oldstable', 'testing'];

/** Debian's cloud images have `mirror+file:/etc/apt/mirrors/debian.list`: a file with one mirror a line. */
function mirrorsAt(uri: string): string[] {
  const [, path] = /^mirror\+file:(?:\/\/)?(\/.*)$/.exec(uri) ?? [];
  return path === undefined ? [uri] : textOf(path).split(/\s+/);
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return [];
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
