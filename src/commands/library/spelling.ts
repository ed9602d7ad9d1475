import type { Scenario, ScenarioInput } from '../../scenario/file/schema.js';
import type { Selector } from '../../scenario/faults/selectors.js';
import type { ScenarioName, SettingKey } from './known-names.js';

/**
 * The schema's types take any string for a duration, a bound or a target. These types check the literals among them.
 * A function infers the literals that it was given into one type parameter for each sort of text.
 */

/** The files of compose/profiles/, and an old name. */
export type ProfileName = 'fast' | 'production' | 'reference' | 'lab-b';

type Unit = 'ms' | 's' | 'min';
type DurationText = `${number}${Unit}`;
type HoldText = 'until-failover' | 'until-recovered' | DurationText;
type Operator = '<' | '<=' | '>' | '>=';
type LengthBound = `${Operator}${DurationText}` | `${'' | '=' | '= '}0${'' | ' '}${Unit}`;
type CountBound = `${Operator | '=' | ''}${number}`;

/**
 * Makes the compiler refuse a literal that is not `Known`. A text that is only known at run time, such as a variable of
 * the environment, stays valid. Only such a type, as a key, makes an index signature, which an empty object satisfies.
 */
type Spelled<Given extends string, Known extends string> = Given extends Known
  ? Given
  : // oxlint-disable-next-line typescript/no-generated-empty-object-type -- the empty object is the test
    Record<never, never> extends Record<Given, true>
    ? Given
    : Known;

/** `Input`, with the types of `Rules` for those keys that both have. */
export type WithRules<Input, Rules> = Input extends object
  ? { [Key in keyof Input]: Key extends keyof Rules ? Rules[Key] | Extract<Input[Key], undefined> : Input[Key] }
  : Input;

type Tail<Text extends string> = Text extends `${string}${infer Rest}` ? Rest : '';
type SwapFirstTwo<Text extends string> = Text extends `${infer A}${infer B}${infer Rest}` ? `${B}${A}${Rest}` : Text;

/** Whether one letter is missing, extra, wrong or swapped with the next, at most. */
type IsNear<A extends string, B extends string> = A extends `${infer First}${infer Rest}`
  ? B extends `${First}${infer Others}`
    ? IsNear<Rest, Others>
    : B extends Rest | SwapFirstTwo<A>
      ? true
      : Tail<B> extends A | Rest
        ? true
        : false
  : Tail<B> extends ''
    ? true
    : false;

type NearRole<Text extends string, Role extends string> = Role extends unknown
  ? IsNear<Text, Role> extends true
    ? Role
    : never
  : never;

/** What people write for a role. */
interface MeantRoles {
  primary: 'leader';
  master: 'leader';
  replica: 'any-replica';
  standby: 'any-replica';
  follower: 'any-replica';
  replicas: 'all-replicas';
}

/** The roles that a text may stand for. A name with a number at its end, such as haproxy2, is a node's. */
type MeantRole<Text extends string> = Text extends keyof MeantRoles
  ? MeantRoles[Text]
  : Text extends `${string}${0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9}`
    ? never
    : NearRole<Text, Selector | 'everyone'>;

/** Any text may be the name of a user's node, so only a slip for a role is refused. */
export type SpelledTarget<Given extends string> =
  | Selector
  | (Given extends unknown
      ? [MeantRole<Lowercase<Given>>] extends [never]
        ? Given
        : Spelled<Given, MeantRole<Lowercase<Given>>>
      : never);

type OneTarget<Target extends string> = SpelledTarget<Target> | { step: string };
type Targets<Target extends string> = OneTarget<Target> | OneTarget<Target>[];

export type SpelledDuration<Time extends string> = Spelled<Time, DurationText>;

/** A built-in scenario, or a path. */
export type SpelledName<Given extends string> =
  | ScenarioName
  | (Given extends `${string}.${string}`
      ? Given
      : Given extends `${'planted' | 'track-record'}/${string}`
        ? Spelled<Given, ScenarioName>
        : Given extends `${string}/${string}`
          ? Given
          : Spelled<Given, ScenarioName>);

type Step = NonNullable<ScenarioInput['steps']>[number];

type FaultRules<Time extends string, Target extends string> = Record<'hold' | 'wait', Spelled<Time, HoldText>> &
  Record<'timeout' | 'grace' | 'delay' | 'jitter', SpelledDuration<Time>> &
  Record<'target' | 'candidate' | 'from' | 'lead', Targets<Target>>;

export type SpelledFault<Time extends string, Target extends string> = WithRules<
  Extract<Step, { fault: string }>,
  FaultRules<Time, Target>
>;

export type SpelledStep<Time extends string, Target extends string> = WithRules<
  Step,
  FaultRules<Time, Target> & { parallel: SpelledFault<Time, Target>[] }
>;

type Expect = ScenarioInput['expect'];
type Part<Key extends keyof Expect> = Exclude<NonNullable<Expect[Key]>, string | number>;
/** The words that a key of `expect` takes beside a comparison. */
type Words<Key extends keyof Expect> = Extract<Scenario['expect'][Key], string>;
type Count<Bound extends string, Others extends string = never> = number | Spelled<Bound, CountBound | Others>;

type ClientRules<Bound extends string> = Record<
  'outage' | 'excess' | 'longestHang',
  Spelled<Bound, LengthBound | 'any'>
> &
  Record<'errors' | 'inDoubt' | 'lost' | 'doubled', Count<Bound, 'any'>>;

type ExpectRules<Time extends string, Bound extends string> = {
  [Key in 'writeOutage' | 'readOutage' | 'hungSessions' | 'twoHolders']: Spelled<Bound, LengthBound | Words<Key>>;
} & Record<
  'failedWrites' | 'staleWrites' | 'routedStaleWrites' | 'misroutes' | 'readsOnPrimary' | 'watchdogResets',
  Count<Bound>
> & {
    staleReads: Count<Bound, LengthBound | Words<'staleReads'>>;
    lostWrites:
      | Count<Bound, `${'<' | '<='}${DurationText}`>
      | WithRules<Part<'lostWrites'>, { sync: Count<Bound>; async: Count<Bound, 'bounded'> }>;
    subscriber: WithRules<Part<'subscriber'>, Record<string, Count<Bound>>>;
    archive: WithRules<Part<'archive'>, Record<string, Count<Bound>>>;
    rejoin: WithRules<NonNullable<Expect['rejoin']>, Record<'within' | 'notBefore', SpelledDuration<Time>>>;
    clients: Record<string, WithRules<Part<'clients'>[string], ClientRules<Bound>>>;
  };

/** The rules for the keys that a scenario and the options of a cluster share. */
type SharedRules<Time extends string> = Record<
  'steady' | 'after' | 'failoverTimeout' | 'recoveryTimeout',
  SpelledDuration<Time>
> & {
  load: WithRules<
    NonNullable<ScenarioInput['load']>,
    Record<'connectTimeout' | 'statementTimeout', SpelledDuration<Time>> & {
      backoff: Partial<Record<'initial' | 'max', SpelledDuration<Time> | undefined>>;
    }
  >;
};

type SpelledStack<Word extends string> = WithRules<
  NonNullable<ScenarioInput['stack']>,
  { profile: Spelled<Word, ProfileName> }
>;

export type SpelledScenario<
  Time extends string,
  Word extends string,
  Target extends string,
  Bound extends string,
> = WithRules<
  ScenarioInput,
  SharedRules<Time> & {
    stack: SpelledStack<Word>;
    steps: SpelledStep<Time, Target>[];
    expect: WithRules<Expect, ExpectRules<Time, Bound>>;
  }
>;

type SpelledSetting<Word extends string> = Spelled<Word, `${SettingKey}${'' | ' '}=${string}`>;

type RunRules<Time extends string, Word extends string> = Record<
  'rto' | 'rpo' | 'clientTimeout',
  0 | Spelled<Time, DurationText | '0'>
> & {
  profile: Spelled<Word, ProfileName>;
  set: Settings | SpelledSetting<Word> | readonly SpelledSetting<Word>[];
};

/** The settings that `--set` takes. */
export type Settings = Readonly<Partial<Record<SettingKey, string | number | boolean | undefined>>> & object;

export type SpelledRun<Options, Time extends string, Word extends string> = WithRules<Options, RunRules<Time, Word>>;

export type SpelledCluster<Options, Time extends string, Word extends string, Bound extends string> = WithRules<
  Options,
  RunRules<Time, Word> &
    SharedRules<Time> & {
      stack: string | SpelledStack<Word>;
      expect: WithRules<Partial<Expect>, ExpectRules<Time, Bound>>;
    }
>;
