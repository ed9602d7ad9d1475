import { pick } from '../../core/random.js';
import type { FailureMode } from '../../scenario/faults/failure-mode.js';
import type { Choice } from './choices.js';
import type { State } from './coverage.js';
import { oracleOf } from './oracle.js';
import type { Sketch } from './sketch.js';
import { KEY_EXPIRES } from '../../verdict/model/timers.js';

/** The first steps of a scenario, which lead to a state that no single fault finds. */
interface Opening {
  state: State;
  /** Its share of all scenarios. */
  share: number;
  /** The fault that it begins with. */
  begins: (choice: Choice, modeOf: (choice: Choice) => FailureMode | null) => boolean;
  /** `addFirst` adds such a fault, and returns its id. */
  play: (sketch: Sketch, addFirst: (hold?: string, isOnSame?: boolean) => string) => void;
}

const PROMOTING: readonly (FailureMode | null)[] = [...KEY_EXPIRES, 'graceful', 'crash-failover'];
export const FAILING_OVER: readonly (FailureMode | null)[] = [...PROMOTING, 'switchover'];

const DELAYS = [undefined, '300ms', '600ms', '1s'];

/** The lines are Patroni's (ha.py, postgresql/rewind.py, postgresql/__init__.py). */
export const OPENINGS: readonly Opening[] = [
  {
    state: 'after-failover',
    share: 0.1,
    begins: (choice, modeOf) => choice.role === 'leader' && FAILING_OVER.includes(modeOf(choice)),
    play: (_sketch, addFirst) => void addFirst('until-failover'),
  },
  {
    state: 'promotion',
    share: 0.15,
    // The request for a switchover returns when all is over.
    begins: (choice, modeOf) => choice.role === 'leader' && PROMOTING.includes(modeOf(choice)),
    play: (sketch, addFirst) => {
      addFirst();
      const timeout = oracleOf(sketch.setup.configuration).failoverTimeout;
      sketch.awaitState('promotion', { matches: 'promoted self to leader|server promoting', timeout });
    },
  },
  {
    state: 'rewind',
    share: 0.12,
    begins: (choice, modeOf) =>
      // A leader whose key expires has written WAL that no replica has.
      choice.role === 'leader' &&
      !choice.variant.fault.erasesData &&
      KEY_EXPIRES.some((mode) => mode === modeOf(choice)),
    play: (sketch, addFirst) => {
      const of = addFirst('until-failover');
      sketch.heal('all');
      sketch.awaitState('rewind', { matches: 'running pg_rewind from', timeout: '20s', of });
      sketch.wait(pick(sketch.random, DELAYS.slice(0, 2)));
    },
  },
  {
    state: 'base-backup',
    share: 0.2,
    begins: ({ variant, role }) =>
      variant.baseBackup === 'begins' && (role === 'any-replica' || role === 'commit-standby'),
    play: (sketch, addFirst) => {
      // An empty database is copied in a second.
      const slows = ({ variant, role }: Choice): boolean => variant.baseBackup === 'slows' && role === 'any-replica';
      const isSlow = sketch.random() < 0.5 && sketch.addFault(slows, () => undefined) !== undefined;
      const of = addFirst(undefined, isSlow);
      if (sketch.isLastHealable) sketch.heal(of);
      const matches = 'Removing data directory|trying to bootstrap from leader';
      sketch.awaitState('base-backup', { matches, timeout: '20s', of });
      sketch.wait(pick(sketch.random, DELAYS));
    },
  },
];
