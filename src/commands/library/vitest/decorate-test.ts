import * as vitest from 'vitest';

export interface Decoration {
  /** For a test or a hook that has no timeout of its own. */
  timeoutMs: number;
  /** Called before each test is declared. */
  onDeclare: () => void;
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
  // Vitest 4.1 refuses to change the scope of a fixture, so one with a scope begins anew.
  const extend = (...args: unknown[]): unknown =>
    Reflect.apply(Reflect.get(test, 'extend') as Callable, setsScope(args) ? vitest.test : test, args);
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

/** Whether the arguments of `extend` give `cluster` options, as `[fixture, { scope }]`. */
function setsScope([fixtures]: unknown[]): boolean {
  return Array.isArray((fixtures as { cluster?: unknown } | undefined)?.cluster);
}

/** The timeout of the enclosing `describe`. Vitest tells it since 4.1. */
function readSuiteTimeout(): number | undefined {
  return (vitest as Partial<typeof vitest>).TestRunner?.getCurrentSuite().options?.timeout;
}
