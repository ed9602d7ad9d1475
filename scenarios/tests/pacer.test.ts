import { describe, expect, it } from 'vitest';
import { Pacer, type Sample } from './support/pacer.js';

interface Weather {
  pressure: (running: number) => number;
  load?: number;
  niced?: number;
}

/** A machine whose pressure follows from the number of running workers. Surplus workers end after a while. */
class HandMadeMachine {
  readonly workers: number[] = [];
  interrupts = 0;
  private running = 0;
  private atMs = 0;

  constructor(private readonly pacer: Pacer) {}

  go(seconds: number, { pressure, load = 3, niced = 0 }: Weather): void {
    for (let second = 0; second < seconds; second += 1) {
      const sample: Sample = { atMs: this.atMs, pressure: pressure(this.running), load, niced, running: this.running };
      const { workers, interrupt } = this.pacer.next(sample);
      this.atMs += 1000;
      if (interrupt) this.interrupts += 1;
      if (interrupt) this.running = 0;
      else if (this.running < workers) this.running = workers;
      else if (this.running > workers && second % 10 === 0) this.running -= 1;
      this.workers.push(workers);
    }
  }
}

describe('the pacer', () => {
  it('begins with one worker and has the most that are allowed after some calm seconds, never more', () => {
    const machine = new HandMadeMachine(new Pacer(3));
    machine.go(300, { pressure: (running) => 0.15 * running });
    expect(machine.workers[0]).toBe(1);
    expect([...new Set(machine.workers)]).toEqual([1, 2, 3]);
    expect(machine.workers.indexOf(3)).toBeLessThan(20);
    expect(machine.interrupts).toBe(0);
  });

  it('stays at one on a machine that one worker fills', () => {
    const machine = new HandMadeMachine(new Pacer(3));
    machine.go(300, { pressure: () => 0.8 });
    expect(new Set(machine.workers)).toEqual(new Set([1]));
  });

  it('has one stack less when too hot, one at a time, and one more after a calm longer than the first', () => {
    const machine = new HandMadeMachine(new Pacer(3));
    machine.go(60, { pressure: () => 0.2 });
    machine.go(120, { pressure: (running) => (running > 2 ? 0.93 : 0.7) });
    const hot = machine.workers.slice(60);
    expect(new Set(hot)).toEqual(new Set([3, 2]));
    expect(hot.indexOf(2)).toBeGreaterThanOrEqual(15);
    machine.go(60, { pressure: (running) => (running > 2 ? 0.93 : 0.5) });
    expect(machine.workers.slice(180).indexOf(3)).toBeGreaterThanOrEqual(10);
    expect(machine.interrupts).toBe(0);
  });

  it('judges two stacks only once the third is gone', () => {
    const pacer = new Pacer(3);
    const machine = new HandMadeMachine(pacer);
    machine.go(60, { pressure: () => 0.2 });
    // The third worker ends its run first, which takes minutes.
    const hot = Array.from({ length: 120 }, (_, second) =>
      pacer.next({ atMs: (60 + second) * 1000, pressure: 0.93, load: 3, niced: 0, running: 3 }),
    );
    expect(hot.at(-1)?.workers).toBe(2);
    const cooled = pacer.next({ atMs: 180_000, pressure: 0.7, load: 3, niced: 0, running: 2 });
    expect(cooled.workers).toBe(2);
  });

  it('is not moved by the 20 s that a bring-up takes beside other stacks', () => {
    const machine = new HandMadeMachine(new Pacer(3));
    machine.go(60, { pressure: () => 0.2 });
    for (let times = 0; times < 10; times += 1) {
      machine.go(20, { pressure: () => 1 });
      machine.go(30, { pressure: () => 0.6 });
    }
    expect(new Set(machine.workers.slice(60))).toEqual(new Set([3]));
  });

  it('calls off what runs where the machine has tipped over, waits until it is at rest, and goes on with fewer', () => {
    const machine = new HandMadeMachine(new Pacer(3));
    machine.go(60, { pressure: () => 0.2 });
    machine.go(40, { pressure: () => 0.99, load: 30 });
    expect(machine.interrupts).toBe(1);
    expect(machine.workers.at(-1)).toBe(0);
    machine.go(30, { pressure: () => 0.5, load: 15 });
    expect(machine.workers.at(-1)).toBe(0);
    machine.go(200, { pressure: () => 0.1 });
    expect([...new Set(machine.workers.slice(130))]).toEqual([0, 1, 2]);
    expect(machine.interrupts).toBe(1);
  });

  it('goes on with one worker where others keep the machine from coming to rest', () => {
    const machine = new HandMadeMachine(new Pacer(3));
    machine.go(60, { pressure: () => 0.2 });
    machine.go(20, { pressure: () => 1, load: 30 });
    expect(machine.workers.at(-1)).toBe(0);
    machine.go(300, { pressure: () => 0.9, load: 8 });
    expect(new Set(machine.workers.slice(80))).toEqual(new Set([0, 1]));
    expect(machine.workers.at(-1)).toBe(1);
  });

  it('calls nothing off for a high load without pressure, pressure without load, or low-priority work', () => {
    const machine = new HandMadeMachine(new Pacer(1));
    machine.go(60, { pressure: () => 0.9, load: 30 });
    machine.go(60, { pressure: () => 1, load: 4 });
    // A low-priority compilation gives way to the suite.
    machine.go(60, { pressure: () => 1, load: 30, niced: 0.7 });
    expect(machine.interrupts).toBe(0);
  });
});
