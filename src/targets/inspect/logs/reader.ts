import type { LogLine } from '../../../infra/remote/remote.js';

/** Runs a command until it ends or the input closes. A job in the background gets no input of its own. */
export const UNTIL_INPUT_CLOSES = `exec 3<&0
"$@" & pid=$!
(cat <&3; kill "$pid") >/dev/null 2>&1 &
echo; wait "$pid"`;

/** Reads one log through a command on its host, and remembers how far it has come. */
export interface LogReader {
  /** For messages: "the journal of patroni.service". */
  title: string;
  /** The command that goes on from there. It prints something once it follows, and ends when its input closes. */
  begin(): string[];
  /** The lines that this piece of the command's output completes. */
  read(output: string): LogLine[];
  /** The command looks for more whenever it gets a line. */
  isPolled?: true;
}
