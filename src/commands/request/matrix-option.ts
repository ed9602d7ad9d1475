import { findFurtherPath } from '../../cluster/components/patroni/further-settings.js';
import { SETTINGS, HAPROXY_TIME, type Setting } from '../../cluster/components/settings-table.js';
import { SETTING_NAMES, settingLabel, settingsSchema, type SettingName } from '../../cluster/components/settings.js';
import { backgroundSchema } from '../../cluster/topology/add-ons/data.js';
import { describeOrigins, parseOrigin, PROGRAMS } from '../../cluster/topology/origins.js';
import { REPLICATION_MODES } from '../../cluster/topology/replication-modes.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import type { Choices } from '../../scenario/file/to-run.js';
import { parseDuration } from '../../core/units.js';

/** The programs whose releases `--matrix` compares. */
export const MATRIX_PROGRAMS = ['patroni', 'postgresql'] as const;

/** The size and the load of the database. Either may be `none`. */
const DATA_NAMES = ['data', 'background'] as const;
const NONE = 'none';

/** What `--matrix` takes beside settings. Each chooses many of them at once, as the option of its name does. */
export const WHOLE_NAMES = ['stack', 'profile', 'replication', 'topology', ...MATRIX_PROGRAMS, ...DATA_NAMES] as const;
type WholeName = (typeof WHOLE_NAMES)[number];

/** A value for each of those that a matrix has. */
export type Configuration = Partial<Record<WholeName, MatrixValue>>;

type MatrixValue = string | number | boolean;

/** The words that reports print in place of a value. */
const WORDS: readonly { unit: Setting['unit']; word: string; value: MatrixValue }[] = [
  { unit: 'toggle', word: 'on', value: true },
  { unit: 'toggle', word: 'off', value: false },
  { unit: 'bytes', word: 'off', value: -1 },
  { unit: 'text', word: 'none', value: '' },
];

export function isWhole({ name }: { name: string }): boolean {
  return WHOLE_NAMES.some((one) => one === name);
}

/** The choices of a command, with those of a cell. @throws UsageError `MATRIX_INVALID` if both choose a release. */
export function applyConfiguration(choices: Choices, configuration: Configuration, flag = '--matrix'): Choices {
  const { patroni: _patroni, postgresql: _postgresql, data, background, ...options } = configuration;
  const applied = { ...choices, ...(options as Choices) };
  if (data !== undefined) applied.data = data !== NONE && String(data);
  if (background !== undefined) applied.background = parseBackground(String(background));
  for (const program of MATRIX_PROGRAMS.filter((name) => name in configuration)) {
    const isCheckout = program === 'patroni' && choices.patroniSource !== undefined;
    if (isCheckout || choices.versions?.[program] !== undefined) {
      const option = isCheckout ? '--patroni-source' : `--versions ${program}=…`;
      throw new UsageError(`expected either ${option} or ${flag} ${program}=…, got both`, { code: 'MATRIX_INVALID' });
    }
    applied.versions = { ...applied.versions, [program]: parseOrigin(program, String(configuration[program])) };
    // A comparison with a cell whose rounds are all skipped would be in vain.
    applied.checksVersions = true;
  }
  return applied;
}

/** Reads a rate as `--background` takes it, or false for no load. Undefined for any other text. */
function parseBackground(text: string): Choices['background'] {
  if (text === NONE || text === '0') return false;
  return backgroundSchema.shape.rate.safeParse(parseLiteral(text)).data;
}

/** A setting of `--matrix` with its values in the given order. */
export interface Dimension {
  name: SettingName | WholeName;
  values: MatrixValue[];
  /** The values as the campaign names them: `on` stays `on`. */
  labels: string[];
}

/**
 * Parses `ttl=20,30 loop_wait=2,10`; accepts both `loop_wait` and `loopWait`. `otherNames` are those that the
 * caller takes itself, for the message about an unknown one.
 * @throws UsageError `MATRIX_INVALID` with every mistake found.
 */
export function parseMatrix(
  items: readonly string[],
  hint = MATRIX_HINT,
  otherNames: readonly string[] = [],
): Dimension[] {
  const problems: string[] = [];
  const dimensions = items.flatMap((item) =>
    parseDimension(item, (problem) => void problems.push(problem), otherNames),
  );
  const names = dimensions.map(({ name }) => name);
  const twice = names.filter((name, index) => names.indexOf(name) !== index);
  problems.push(...twice.map((name) => `expected each setting once, got ${settingLabel(name)} again`));
  if (problems.length > 0) throw new UsageError(problems.join('\n'), { code: 'MATRIX_INVALID', hint });
  return dimensions;
}

const MATRIX_HINT = 'Example: patroni-chaos campaign leader-kill --matrix ttl=30,40 loop_wait=2,10';

export function isMatrixName(written: string): boolean {
  return (findWholeName(written) ?? findSettingName(written)) !== undefined;
}

function findWholeName(written: string): WholeName | undefined {
  return WHOLE_NAMES.find((known) => known === (written === 'config' ? 'stack' : written));
}

function findSettingName(written: string): SettingName | undefined {
  return SETTING_NAMES.find((known) => known === written || settingLabel(known) === written.replaceAll('-', '_'));
}

function parseDimension(
  item: string,
  addProblem: (problem: string) => void,
  otherNames: readonly string[],
): Dimension[] {
  const [, written = '', list = ''] = /^([a-z][\w.-]*)=(.*)$/i.exec(item) ?? [];
  if (written === '') {
    addProblem(`expected a setting with its values, name=value,value, got ${item}`);
    return [];
  }
  const texts = list.split(',').map((text) => text.trim());
  const whole = findWholeName(written);
  if (whole) return [parseWhole(whole, texts, addProblem)];
  const name = findSettingName(written);
  if (!name && findFurtherPath(written)) {
    const otherwise = 'Give it to --set, or compare two files with --matrix config=A,B';
    addProblem(`expected a setting that a matrix can vary, got ${written}. ${otherwise}`);
    return [];
  }
  if (!name) {
    const labels = [...SETTING_NAMES.map(settingLabel), ...otherNames, ...WHOLE_NAMES];
    const near = didYouMean(written, labels);
    const elsewhere = near ? '' : ". Patroni's other settings go under stack.patroni in a scenario, or into your files";
    addProblem(`expected a setting${near ? '' : ` (${labels.join(', ')})`}, got ${written}${near}${elsewhere}`);
    return [];
  }
  const given = texts.map((text) => {
    const { value, label } = parseMatrixValue(text, SETTINGS[name].unit);
    const read = settingsSchema.shape[name].safeParse(value);
    if (!read.success)
      addProblem(`${written}=${text}: ${read.error.issues[0]?.message ?? 'not understood'}, got ${text}`);
    return { value, label };
  });
  const values = given.map(({ value }) => value);
  if (new Set(values).size < values.length) addProblem(`${item}: expected different values, got one twice`);
  return [{ name, values, labels: given.map(({ label }) => label) }];
}

/** Files and names are checked when the scenario is loaded with them. */
function parseWhole(name: WholeName, texts: string[], addProblem: (problem: string) => void): Dimension {
  const modes: readonly string[] = REPLICATION_MODES;
  for (const text of texts) {
    if (text === '') addProblem(`${name}=: expected a value, got nothing`);
    else if (name === 'replication' && !modes.includes(text))
      addProblem(`replication=${text}: expected ${modes.join(', ')}, got ${text}${didYouMean(text, modes)}`);
    else if (name === 'background' && parseBackground(text) === undefined)
      addProblem(`background=${text}: expected transactions a second (200), max or ${NONE}, got ${text}`);
    else if (PROGRAMS.includes(name) && parseOrigin(name, text) === undefined)
      addProblem(`${name}=${text}: expected ${describeOrigins(name)}, got ${text}`);
  }
  if (new Set(texts).size < texts.length)
    addProblem(`${name}=${texts.join(',')}: expected different values, got one twice`);
  return { name, values: texts, labels: texts };
}

/** Reads a value as scenario files write it or as reports print it. Its label names it, and reads as the same value. */
export function parseMatrixValue(text: string, unit: Setting['unit']): { value: MatrixValue; label: string } {
  const word = unit === 'toggle' ? text.replace(/^yes$/i, 'on').replace(/^no$/i, 'off') : text;
  const known = WORDS.find((one) => one.unit === unit && one.word === word.toLowerCase());
  if (known) return { value: known.value, label: known.word };
  const value = parseTime(text, unit) ?? parseLiteral(text);
  return { value, label: String(value) };
}

/** Converts "0.5 s" to the setting's own notation; null if the text or the setting is no time. */
function parseTime(text: string, unit: Setting['unit']): MatrixValue | null {
  const parsedMs = parseDuration(text);
  if (parsedMs === null) return null;
  // 1.001 × 1000 is no whole number in floating point.
  const ms = Number(parsedMs.toFixed(6));
  if (unit === 's') return ms / 1000;
  if (unit === 'ms') return ms;
  if (unit !== 'haproxy-time' || HAPROXY_TIME.test(text)) return null;
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

function parseLiteral(text: string): MatrixValue {
  if (/^(true|false)$/i.test(text)) return /^t/i.test(text);
  return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}
