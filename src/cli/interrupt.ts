import { ExitCode, InterruptedError } from '../core/errors.js';

export const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Returns a signal that the first Ctrl-C aborts, for an orderly end: heal, tear down, write results. The second Ctrl-C
 * exits at once; the next start sweeps what remains.
 */
export function interruptible(notify: (text: string) => void): AbortSignal {
  const controller = new AbortController();
  let first: string | undefined;
  for (const name of SIGNALS) {
    process.on(name, () => {
      // A worker gets the Ctrl-C of its terminal, and then the SIGTERM of its campaign.
      if (first !== undefined && first !== name) return;
      first = name;
      if (controller.signal.aborted) {
        notify('interrupted again: exiting at once; the next run removes what is left');
        process.exit(ExitCode.interrupted);
      }
      notify(`${name}: healing and cleaning up; interrupt again to exit at once`);
      controller.abort(new InterruptedError(name));
    });
  }
  return controller.signal;
}
