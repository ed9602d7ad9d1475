import { basename } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { SLOT_KEYS } from '../components/patroni/ignored.js';
import { scalarText, sectionOf, type Mapping } from '../components/patroni/values.js';
import { HARMLESS_KINDS, type Change } from '../topology/changes.js';
import { isMapping } from '../topology/pass-through-settings.js';
import { PATRONI_FILE, adviseOnTemplate } from './foreign-files.js';
import { placeholderIn } from './placeholders.js';
import { locateLine, type SourceFile } from './source.js';

/** What became of a setting. */
export type Reason = Omit<Change, 'at' | 'was'>;

/** Where a value stands: `at` is "patroni.yml:12" or "GET /config"; `exact` has the whole path and the column. */
export interface Place {
  at: string;
  exact: string;
  /** A tool has made the text, so a placeholder in it is a value that cannot be known. */
  isRendered?: boolean;
}

export const MALFORMED: Reason = { why: 'left out: Patroni fails on it in this form', kind: 'left-out' };
/** The twin can do without these sections, and an audit warns of their form. */
const DISPENSABLE = [...SLOT_KEYS, 'tags', 'recovery_conf'];

/** What an import finds in all of its sources. */
export class Findings {
  readonly changes: Change[] = [];
  /** Where each value that was carried over stands, by its path in its source. */
  readonly origins: { setting: string; at: string }[] = [];
  readonly problems = new Set<string>();
  /** Those that a problem is about. */
  readonly placeholders: string[] = [];
  /** What to do about the first problem that has advice. */
  hint: string | undefined;
  /** The settings of Patroni whose rendered values are not known: `ttl`, `tags.nosync`. */
  readonly unknownSettings = new Set<string>();
  private readonly shortPaths = new Set<string>();

  /** Makes `locate` call these files by their base names, where those differ. */
  shortenPaths(files: readonly SourceFile[]): void {
    const paths = [...new Set(files.flatMap((file) => file.origins?.map(({ path }) => path) ?? file.path))];
    for (const path of paths)
      if (paths.every((other) => other === path || basename(other) !== basename(path))) this.shortPaths.add(path);
  }

  /** Returns the place that a person edits to change a line of a file's text. */
  locate(file: SourceFile, lineOfText: number, column = 1): Place {
    const { path, line } = locateLine(file, lineOfText);
    const at = `${this.shortPaths.has(path) ? basename(path) : path}:${line}`;
    return { at, exact: `${path}:${line}:${column}`, ...(file.renderedBy && { isRendered: true }) };
  }

  /** Notes what no source tells. Only a harmless kind lets the objectives be decided. */
  assume(was: string, what: string, typed: Omit<Reason, 'why'>): void {
    this.changes.push({ at: 'not known', was, why: `assumed: ${what}`, ...typed });
  }

  /** @throws UsageError `IMPORT_PATRONI` with all problems, if there are any. */
  refuseProblems(): void {
    if (this.problems.size === 0) return;
    const message = [...this.problems].join('\n');
    const isTemplate = this.placeholders.some((one) => one.startsWith('{{'));
    const { hint = this.hint, advises = [] } = isTemplate ? adviseOnTemplate(message, PATRONI_FILE) : {};
    const ofValues = this.placeholders.length > 0 ? ['--env-file'] : [];
    throw new UsageError(message, { code: 'IMPORT_PATRONI', hint, advises: [...ofValues, ...advises] });
  }
}

/** A mapping in the user's configuration, which knows where its keys stand. */
export class Section {
  constructor(
    readonly values: Mapping,
    private readonly locate: (path: readonly string[]) => Place,
    private readonly findings: Findings,
    private readonly path: readonly string[] = [],
  ) {}

  get keys(): string[] {
    return Object.keys(this.values);
  }

  /** The mapping below a key; empty where there is none. */
  section(key: string, values = sectionOf(this.values[key])): Section {
    const written = this.values[key] ?? {};
    const isEmpty = written === '' || (Array.isArray(written) && written.length === 0);
    const isMalformed = !isMapping(written) && !isEmpty && Object.keys(values).length === 0 && this.require(key);
    const got = Array.isArray(written) ? 'a list' : 'one value';
    if (isMalformed && DISPENSABLE.includes(key)) this.note(key, MALFORMED);
    else if (isMalformed) this.refuse(key, `expected names and values below ${key}, got ${got}`);
    return new Section(values, this.locate, this.findings, [...this.path, key]);
  }

  place(...keys: string[]): Place {
    return this.locate([...this.path, ...keys]);
  }

  /** Whether a value that the twin needs is filled in. If not, that is recorded as a problem or an assumption. */
  require(key: string): boolean {
    const placeholder = placeholderIn(scalarText(this.values[key]));
    if (placeholder === undefined) return true;
    if (this.place(key).isRendered)
      this.note(key, { why: 'assumed: the default, since its value is not known', kind: 'assumed', name: key });
    else {
      this.findings.placeholders.push(placeholder);
      this.refuse(
        key,
        `expected a value for ${key}, got the placeholder ${placeholder}: fill in the variable, here or with --env-file`,
      );
    }
    return false;
  }

  /** Returns a value for the twin, and records its origin. */
  take(key: string): unknown {
    if (!(key in this.values) || !this.require(key)) return undefined;
    this.findings.origins.push({ setting: [...this.path, key].join('.'), at: this.place(key).at });
    return this.values[key];
  }

  /** Lists a difference, without the value: that may be a secret. */
  note(key: string, reason: Reason, was = this.nameOf(key)): void {
    const isOpen = !(reason.kind in HARMLESS_KINDS);
    this.findings.changes.push({ at: this.place(key).at, was, ...(isOpen && { name: key }), ...reason });
  }

  /** Lists a difference with the value, for numbers and switches. */
  noteValue(key: string, why: string, typed: Omit<Reason, 'why'>): void {
    const value = this.values[key];
    const shown = typeof value === 'string' ? JSON.stringify(value) : scalarText(value);
    this.note(key, { why, ...typed }, this.nameOf(key) + (shown === '' ? '' : `: ${shown}`));
  }

  refuse(key: string, message: string, hint?: string): void {
    this.findings.hint ??= hint;
    this.findings.problems.add(`${this.place(key).exact}: ${message}`);
  }

  private nameOf(key: string): string {
    return [...this.path, key].join('.').replace(/^(bootstrap\.dcs\.)?(postgresql\.parameters\.)?/, '');
  }
}
