import { UsageError } from '../core/errors.js';

/** A reading of the user's files that gets past a refusal, so that the refusal can say what will be asked next. */
export interface Lookahead {
  /** The user's choice that leads there, as the refusal lists it. Absent where there is no choice. */
  choice?: string;
  paths?: readonly string[];
  cluster?: string | undefined;
  /** A template that was refused. The reading goes on without it. */
  without?: string;
}

/** A refusal of the user's files, behind which more is known already. */
export class RefusalWithLookahead extends UsageError {
  constructor(
    message: string,
    options: ConstructorParameters<typeof UsageError>[1],
    readonly lookaheads: readonly Lookahead[],
  ) {
    super(message, options);
  }
}
