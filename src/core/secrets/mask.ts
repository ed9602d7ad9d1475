import { HIDDEN } from './hidden.js';
import { hideKnown, hideKnownInOutput, ORDINARY, rememberNames } from './known.js';
import { maskUrls } from './places.js';

/** Names that every cluster has. */
const COMMON_NAMES = ['postgres', 'patroni', 'localhost'];

/**
 * Hides the secrets of one cluster, and those of the user's input, by their values, wherever a text repeats them. The names of the cluster's nodes are
 * never hidden, since the judge finds the nodes by them.
 */
export class Mask {
  private readonly secrets = new Set<string>();
  private readonly names = new Set(COMMON_NAMES);
  private patterns: { all: RegExp | null; unusual: RegExp | null } | undefined;

  addSecrets(secrets: Iterable<string>): this {
    const before = this.secrets.size;
    for (const secret of secrets) if (secret !== '' && !secret.includes(HIDDEN)) this.secrets.add(secret);
    if (this.secrets.size > before) this.patterns = undefined;
    return this;
  }

  keepNames(names: readonly string[]): this {
    rememberNames(names);
    for (const name of names) this.names.add(name);
    this.patterns = undefined;
    return this;
  }

  /**
   * Masks a text of ours, or of a program whose messages the judge reads. A secret that is an ordinary word stays: a
   * callback with the argument `leader` must not change "promoted self to leader".
   */
  maskMessage(text: string): string {
    return maskUrls(this.maskValues(text));
  }

  /** As `maskMessage`, for a text whose form has to stay, such as a name or JSON. */
  maskValues(text: string): string {
    const { unusual } = (this.patterns ??= this.compile());
    return hideKnown(unusual ? text.replace(unusual, HIDDEN) : text);
  }

  /** Masks what a user's command has printed, which may repeat any of its arguments. */
  maskOutput(text: string): string {
    const { all } = (this.patterns ??= this.compile());
    return maskUrls(hideKnownInOutput(all ? text.replace(all, HIDDEN) : text));
  }

  private compile(): NonNullable<Mask['patterns']> {
    const names = [...this.names];
    const secrets = [...this.secrets].filter((secret) => !names.some((name) => name.includes(secret)));
    return { all: matchAny(secrets), unusual: matchAny(secrets.filter((secret) => !ORDINARY.test(secret))) };
  }
}

function matchAny(secrets: readonly string[]): RegExp | null {
  const sources = secrets
    .toSorted((a, b) => b.length - a.length)
    .map((secret) => {
      const source = RegExp.escape(secret);
      return ORDINARY.test(secret) ? `(?<![A-Za-z\\d])${source}(?![A-Za-z\\d])` : source;
    });
  // A stand-in matches too, so that no secret is found inside it.
  return sources.length === 0 ? null : new RegExp(['\\[hidden\\]', ...sources].join('|'), 'g');
}
