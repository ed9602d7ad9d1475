import * as vitest from 'vitest';

export interface Decoration {
  /** For a test or a hook that has no timeout of its own. */
  timeoutMs: number;
  /** Called before each test is declared. */
  onDeclare: () => void;
  /** Whether a fixture starts a cluster by itself. Any other `cluster` may build on ours. */
  isClusterFixture: (fixture: unknown) => boolean;
}

type Callable = (...args: unknown[]) => unknown;

/** The members of vitest's `test` that declare a test, that return such a function, and that declare a hook. */
const MODIFIERS = new Set<PropertyKey>(['concurrent', 'sequential', 'skip', 'only', 'todo', 'fails']);
const FACTORIES = new Set<PropertyKey>(['each', 'for', 'skipIf', 'runIf', 'extend', 'override', 'scoped']);
const HOOKS = new Set<PropertyKey>(['beforeAll', 'afterAll', 'beforeEach', 'afterEach', 'aroundAll', 'aroundEach']);

/**
 * Gives a `test` with the fixture `cluster` a default timeout, as well as every `test` that is made from it. Vitest has
 * none for a fixture, and fixes that of a test when the test is declared.
 */
export function decorateTest<Api extends object>(test: Api, decoration: Decoration): Api {
  // Another cluster begins anew: vitest 4.1 refuses to change a fixture's scope, and 3.2 would start both clusters.
  const extend = (...args: unknown[]): unknown => {
    const [fixture] = [(args[0] as { cluster?: unknown } | undefined)?.cluster].flat();
    const parent: object = decoration.isClusterFixture(fixture) ? vitest.test : test;
    return (parent as { extend: Callable }).extend(...args);
  };
  return decorate(test as Callable, decoration, extend) as Api;
}

function decorate(test: Callable, decoration: Decoration, extend?: Callable): Callable {
  return new Proxy(test, {
    apply: (_test, _self, [name, second, third]: unknown[]) => {
      decoration.onDeclare();
      const [options, body] = typeof second === 'object' ? [second, third] : [third, second];
      const own = typeof options === 'number' ? { timeout: options } : (options as vitest.TestOptions | undefined);
      return test(name, { ...own, timeout: own?.timeout ?? readSuiteTimeout() ?? decoration.timeoutMs }, body);
    },
    get: (_test, key) => {
      const member: unknown = Reflect.get(test, key);
      if (typeof member !== 'function') return member;
      if (MODIFIERS.has(key)) return decorate(member as Callable, decoration);
      const method = key === 'extend' && extend ? extend : (member as Callable).bind(test);
      if (HOOKS.has(key)) return (hook: unknown, timeoutMs = decoration.timeoutMs) => method(hook, timeoutMs);
      if (!FACTORIES.has(key)) return member;
      return (...args: unknown[]) => {
        const made = method(...args);
        return typeof made === 'function' ? decorate(made as Callable, decoration) : made;
      };
    },
  });
}

/** The timeout of the enclosing `describe`. Vitest tells it since 4.1. */
function readSuiteTimeout(): number | undefined {
  return (vitest as Partial<typeof vitest>).TestRunner?.getCurrentSuite().options?.timeout;
}
