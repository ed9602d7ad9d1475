import { relative } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, onTestFinished, type TestContext } from 'vitest';
import { UsageError } from '../../../core/errors.js';
import { SET_UP_TAG } from '../../../run/parts/part.js';
import type { TestCluster } from '../cluster.js';
import { SharedPool } from '../shared-pool.js';
import { nameTest, type TestName } from './name-test.js';
import { TestRun, type FixtureOptions } from './test-run.js';

/** The waits of a run have deadlines of their own. */
export const NO_TIMEOUT = Number.POSITIVE_INFINITY;

/**
 * The cluster of a fixture with file or worker scope. Vitest calls such a fixture once, and gives all tests the same
 * object. So hooks begin and end a run for each test, and that object passes its calls on to the current run.
 */
export class SharedCluster {
  /** Present while the fixture is set up. */
  private scope: { stacks: SharedPool; value?: TestCluster } | undefined;
  /** The test that is going on, as far as our hooks have seen it. */
  private test: TestContext | undefined;
  /** A run without a test serves `beforeAll`. */
  private current: { run: Promise<TestRun>; hasTest: boolean } | undefined;
  private latest: { run: TestRun; cluster: TestCluster } | undefined;
  private isTouched = false;

  /** Call it while vitest collects a file. */
  constructor(private readonly options: FixtureOptions) {
    // Vitest requires the destructuring.
    beforeEach(async ({ task }) => {
      this.test = task.context;
      this.isTouched = false;
      // This one also runs if another afterEach has thrown.
      task.context.onTestFinished(() => this.endTest(), NO_TIMEOUT);
      if (this.scope && !task.concurrent) await this.join();
    }, NO_TIMEOUT);
    afterEach(() => this.endTest(), NO_TIMEOUT);
    afterAll(() => this.discard(), NO_TIMEOUT);
  }

  /** The body of the fixture. */
  async serve(use: (cluster: TestCluster) => Promise<void>): Promise<void> {
    const scope: NonNullable<typeof this.scope> = (this.scope = { stacks: new SharedPool(() => this.giveWay()) });
    try {
      this.isTouched = true;
      await this.join();
      await use((scope.value = this.createProxy()));
    } finally {
      this.scope = undefined;
      await this.discard();
      await scope.stacks.close();
    }
  }

  /** Begins the run of the test that is going on, unless it has one. */
  private async join(): Promise<void> {
    if (this.test?.task.concurrent)
      throw new UsageError('concurrent tests cannot share a cluster: leave out `concurrent`, or the scope');
    if (!this.current?.hasTest) {
      const name = this.test ? nameTest(this.test.task) : this.adoptTest();
      if (name || !this.current) this.current = { run: this.begin(name), hasTest: name !== undefined };
    }
    const run = await this.current.run;
    this.latest = { run, cluster: await run.cluster };
  }

  private async begin(name: TestName | undefined): Promise<TestRun> {
    const [context, stacks] = [this.test, this.scope?.stacks];
    await this.discard();
    if (name) return new TestRun(this.options, name, context, stacks);
    return new TestRun(
      { ...this.options, tags: [SET_UP_TAG] },
      { file: 'set-up', title: `${process.pid}` },
      context,
      stacks,
    );
  }

  /**
   * Without isolation, a module of fixtures is loaded once in a worker, so only its first file has our hooks. A test of
   * a later file begins its run with its first call. Returns its name; undefined outside a test.
   */
  private adoptTest(): TestName | undefined {
    try {
      onTestFinished(({ task }) => this.take()?.then((run) => run.end(task)), NO_TIMEOUT);
    } catch {
      return undefined;
    }
    const { testPath = '', currentTestName = '' } = expect.getState();
    return { file: relative('.', testPath), title: currentTestName };
  }

  private async endTest(): Promise<void> {
    const { test } = this;
    if (!test) return;
    this.test = undefined;
    // Whether a test asks for the fixture shows only after its hooks.
    const isUser = this.isTouched || Object.values(test).some((value) => value === this.scope?.value);
    const run = await this.take();
    await (isUser ? run?.end(test.task) : run?.discard());
  }

  /** Ends a run that no test has used so far. Should this test use the cluster after all, it begins another. */
  private async giveWay(): Promise<void> {
    if (!this.current?.hasTest || (this.test && !this.isTouched)) await this.discard();
  }

  private async discard(): Promise<void> {
    await (await this.take())?.discard();
  }

  private take(): Promise<TestRun> | undefined {
    const run = this.current?.run;
    this.current = undefined;
    return run;
  }

  private createProxy(): TestCluster {
    const read = (): TestCluster => {
      this.isTouched = true;
      if (!this.latest) throw new Error('a shared cluster without a run');
      this.latest.run.announce(this.latest.cluster);
      return this.latest.cluster;
    };
    const call = async (): Promise<TestCluster> => {
      this.isTouched = true;
      await this.join();
      return read();
    };
    const stop = async (): Promise<void> => (await call()).stop();
    return {
      get connectionString() {
        return read().connectionString;
      },
      get readOnlyConnectionString() {
        return read().readOnlyConnectionString;
      },
      get host() {
        return read().host;
      },
      get port() {
        return read().port;
      },
      get user() {
        return read().user;
      },
      get password() {
        return read().password;
      },
      get database() {
        return read().database;
      },
      get readOnly() {
        return read().readOnly;
      },
      get routes() {
        return read().routes;
      },
      get nodes() {
        return read().nodes;
      },
      get directory() {
        return read().directory;
      },
      leader: () => read().leader(),
      measure: async (...args) => (await call()).measure(...args),
      switchover: async (...args) => (await call()).switchover(...args),
      inject: async (...args) => (await call()).inject(...args),
      loseEachCommitAnswer: async (code, options) => (await call()).loseEachCommitAnswer(code, options),
      step: async (...args) => (await call()).step(...args),
      heal: async (id) => (await call()).heal(id),
      waitForFailover: async (...args) => (await call()).waitForFailover(...args),
      waitForRecovery: async (...args) => (await call()).waitForRecovery(...args),
      finish: async (test) => (await call()).finish(test),
      stop,
      [Symbol.asyncDispose]: stop,
    };
  }
}
