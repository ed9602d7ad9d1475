/** The files of compose/profiles/, and an old name. */
export type ProfileName = 'fast' | 'production' | 'reference' | 'lab-b';

type HoldText = 'until-failover' | 'until-recovered' | `${number}${'ms' | 's' | 'min'}`;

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

/** The schema's own types check these. */
type OtherKeys = Record<string, unknown>;

export interface SpelledFault<Hold extends string> {
  hold?: Spelled<Hold, HoldText> | undefined;
}

export interface SpelledStep<Hold extends string> extends SpelledFault<Hold> {
  wait?: Spelled<Hold, HoldText> | undefined;
  parallel?: readonly (OtherKeys & SpelledFault<Hold>)[] | undefined;
}

export interface SpelledProfile<Profile extends string> {
  profile?: Spelled<Profile, ProfileName> | undefined;
}

export interface SpelledStack<Profile extends string> {
  stack?: string | (object & SpelledProfile<Profile>) | undefined;
}

export interface SpelledScenario<Hold extends string, Profile extends string> extends SpelledStack<Profile> {
  steps?: readonly (OtherKeys & SpelledStep<Hold>)[] | undefined;
}
