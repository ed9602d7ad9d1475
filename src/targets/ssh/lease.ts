import { EnvironmentError, messageOf, NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import { connectionTo } from '../../infra/remote/ssh/connection.js';
import { runOnHost } from '../scripts/run-script.js';
import { leaseScript, releaseScript, RENEW_EVERY_MS } from '../scripts/guard.js';
import type { DrillHost, DrillHosts } from './hosts.js';
import type { LeaseContext } from '../shared/target.js';
import type { UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import { type HostScript, hostScript } from '../scripts/host-script.js';

/**
 * Takes the hosts for a run, and renews their leases until `cleanup` frees them. They are taken in the order of their
 * addresses, so that of two drills that begin at once, one gets them all.
 * @throws EnvironmentError `PROJECT_IN_USE`
 */
export async function leaseHosts(hosts: readonly DrillHost[], context: LeaseContext): Promise<void> {
  const { remotes, runId, journal, cleanup, crash } = context;
  for (const host of hosts.toSorted((a, b) => a.addresses.join().localeCompare(b.addresses.join()))) {
    const { ref, name } = host;
    const script = releaseScript(runId);
    const record: UndoTarget & HostScript = {
      undo: 'host-script',
      ref,
      node: name,
      script,
      left: 'true',
      late: script,
    };
    const entry = journal.open(record);
    const over = new AbortController();
    let renewing = Promise.resolve();
    cleanup.add(`the guard of ${name}`, async () => {
      over.abort();
      await renewing;
      await hostScript.undo(remotes, record);
      journal.close(entry);
    });
    const renew = (): Promise<string> => runOnHost(remotes, host, leaseScript(runId), timeout('answer'));
    await renew().catch((cause: unknown) => {
      throw new EnvironmentError(`cannot take ${name}: ${messageOf(cause)}`, { code: 'PROJECT_IN_USE', cause });
    });
    renewing = (async () => {
      while (
        await sleep(RENEW_EVERY_MS, over.signal).then(
          () => true,
          () => false,
        )
      ) {
        // A host that is off or boots has no fault to undo, and is taken again when it answers.
        if ((await remotes.remoteOf(ref).state()).is !== 'up') continue;
        await renew().catch((error: unknown) => {
          if (!/its lease ran out|another run has it/.test(messageOf(error))) return;
          crash(new NotPossibleError(`${name} was unreachable for too long: ${messageOf(error)}`));
        });
      }
    })();
  }
}

/** Ends the run if ssh is lost while it carries the load: what the load sees then is no outage of the cluster. */
export function watchGateway({ hosts, gateway }: DrillHosts, { cleanup, crash }: LeaseContext): void {
  gateway?.reset();
  for (const { name, ref } of hosts) {
    const forget = connectionTo(ref).onLost(() => {
      if (gateway?.isThrough(name)) crash(new NotPossibleError(`the load has lost its tunnel through ${name}`));
    });
    cleanup.add(`the tunnel through ${name}`, forget);
  }
}
