import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { powerOn } from './power-switch.js';
import { runOnHost } from './run-script.js';
import { defineUndo, type UndoKind, type UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import { awaitAnswersLate, hostScript, undoByScript, type HostScript } from './host-script.js';
import type { Remotes } from '../../infra/remote/remotes.js';

export interface BootHost extends Pick<HostScript, 'left' | 'asked'> {
  undo: 'boot-host';
  /** The user's command, which runs on this machine. Absent after a reboot. */
  powerOn?: string | undefined;
}

/** Switches a host on if it was switched off, and waits until its programs run. */
export const bootHost: UndoKind<BootHost> = defineUndo<BootHost>({
  name: 'boot-host',
  order: 'starts-node',
  restoresProject: true,
  undo: async (remotes, record) => {
    if (record.powerOn !== undefined) {
      // The command may refuse a host that never went off.
      await powerOn(record.powerOn).catch(async (error: unknown) => {
        if (!(await answers(remotes, record))) throw error;
      });
    }
    // The units have to start by themselves, in the order of a boot.
    return undoByScript(remotes, { ...record, script: 'true' }, timeout('hostBoot')).catch((cause: unknown) => {
      const way = record.powerOn === undefined ? 'look at its console' : 'your command of --power-on switches it on';
      throw new Error(`${messageOf(cause instanceof Error ? (cause.cause ?? cause) : cause)}; ${way}`, { cause });
    });
  },
  undoOfEndedRun: async (remotes, record) => {
    if (!(await answers(remotes, record))) await bootHost.undo(remotes, record);
    return awaitAnswersLate(remotes, record);
  },
  describeLeft: ({ ref }) => `${ref.id}: it has not come back from its boot. Look at its console and its power.`,
  leftover: (remotes, record) => hostScript.leftover(remotes, { ...record, undo: 'host-script', script: 'true' }),
});

function answers(remotes: Remotes, host: UndoTarget): Promise<boolean> {
  return runOnHost(remotes, host, 'true').then(
    () => true,
    () => false,
  );
}
