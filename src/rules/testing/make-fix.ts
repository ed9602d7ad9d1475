import { assert, expect } from 'vitest';
import { parseDocument } from 'yaml';
import type { Replacement } from '../../deployment/sources/testing/three-nodes.js';
import type { Edit, Values } from '../../cluster/source/edit.js';
import { bySeverity, type Objectives, type Warning } from '../rule.js';
import { warningsOf } from '../weigh/configuration.js';
import type { InputOptions } from '../../deployment/input/input.js';
import type { Change } from './sample.js';
import { readWay, replaceIn, type Texts } from './ways.js';

/** What a person does who follows one sentence to the letter. `sets` are the values from which it was made. */
export type Step<Setup> = (setup: Setup, sets: Values) => Setup;

/** Each whole sentence beside its change. src/dev/rules/by-hand.test.ts demands one for every fix by hand. */
export type Steps<Setup> = Readonly<Record<string, Step<Setup>>>;

interface Attempt<Setup> {
  setup: Setup;
  /** `edits` are those that the audit makes itself. */
  audit: (setup: Setup, edits: readonly Edit[]) => Promise<Warning[]>;
  rule: string;
  steps: Steps<Setup>;
  /** The first audit's warnings, where the caller has them. */
  before?: readonly Warning[];
  /** The step only prepares an automatic fix, which the next audit makes. */
  hasSecondRound?: boolean | undefined;
}

/**
 * Makes a warning's fix, and expects that a second audit has neither that rule nor a new warning that is as severe.
 * Returns the sentences that it has followed.
 */
export async function makeFix<Setup>(attempt: Attempt<Setup>): Promise<string[]> {
  const { audit, rule, steps, before = await audit(attempt.setup, []) } = attempt;
  const warning = before.find(({ about }) => about === rule);
  assert(warning?.fix, `no fix for ${rule} among ${before.map(({ about }) => about).join()}`);
  const manual = warning.fix.edits.filter((edit) => edit.of === 'hand');
  const setup = manual.reduce((earlier, { value, sets = {} }) => {
    assert(steps[value], `no step makes: ${value}`);
    return steps[value](earlier, sets);
  }, attempt.setup);
  const automatic = warning.fix.edits.filter(({ of }) => of !== 'hand');
  let after = await audit(setup, automatic);
  if (attempt.hasSecondRound)
    after = await audit(setup, [...automatic, ...(after.find(({ about }) => about === rule)?.fix?.edits ?? [])]);
  const isNew = (one: Warning): boolean =>
    !before.some((old) => old.about === one.about && !old.isGuess && bySeverity(old, one) <= 0);
  const left = after.filter(
    (one) => !one.isGuess && (one.about === rule || (isNew(one) && bySeverity(one, warning) <= 0)),
  );
  assert(left.length === 0, `after the fix: ${left.map(({ about, text }) => `${about}: ${text}`).join('; ')}`);
  return manual.map(({ value }) => value);
}

/** As makeFix, where the fix has to consist of exactly these steps. */
export async function expectFixed<Setup>(attempt: Attempt<Setup>): Promise<void> {
  expect(await makeFix(attempt)).toEqual(Object.keys(attempt.steps));
}

/** A user's files, with the options of their audit. */
export interface UserFiles {
  texts: Texts;
  options?: InputOptions | undefined;
  objectives?: Objectives | undefined;
}

/** Automatic edits of Patroni's settings go into the texts too. */
export async function auditFiles(files: UserFiles, edits: readonly Edit[]): Promise<Warning[]> {
  const {
    texts,
    options,
    objectives = {},
  } = edits.reduce((earlier, one) => {
    if (one.of !== 'dynamic' && one.of !== 'node') return earlier;
    assert(typeof one.value !== 'object');
    const step =
      one.of === 'node' ? setIn(one.node?.replace('patroni', 'db') ?? 'db') : setIn('db', 'bootstrap', 'dcs');
    return step(earlier, { [one.path.join('.')]: one.value });
  }, files);
  return warningsOf(
    await readWay(texts, [], options),
    objectives,
    edits.filter(({ of }) => of !== 'dynamic' && of !== 'node'),
  );
}

export function edit(...changes: (Replacement | Change)[]): Step<UserFiles> {
  const apply = (texts: Texts, change: Replacement | Change): Texts =>
    Array.isArray(change)
      ? replaceIn(texts, [change])
      : Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, change(text, name)]));
  return (files) => ({ ...files, texts: changes.reduce(apply, files.texts) });
}

/** What the user knows, and a sentence leaves open. Every other placeholder stands for a file of TLS. */
const KNOWN: Values = { '<your netmask>': 24 };

/** Writes the sentence's own values into the YAML files whose names begin with `file`. */
export function setIn(file: string, ...section: string[]): Step<UserFiles> {
  return (files, sets) =>
    edit((text, name) => {
      if (!name.startsWith(file)) return text;
      const document = parseDocument(text);
      for (const [key, value] of Object.entries(sets))
        document.setIn(
          [...section, ...key.split('.')],
          KNOWN[String(value)] ?? (String(value).startsWith('<') ? '/tls.pem' : value),
        );
      return String(document);
    })(files, sets);
}

export function install(running: InputOptions['running']): Step<UserFiles> {
  return (files) => ({ ...files, options: { ...files.options, running } });
}
