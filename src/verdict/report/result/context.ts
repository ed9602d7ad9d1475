import type { Remark } from './remarks.js';
import type { Room } from './room.js';

/** What a result shows beside the run's own data: it depends on who reads it, and where. */
export interface ResultContext {
  /** The path of report.html, as the reader would type it. */
  report?: string | undefined;
  /** The command that repeats the run. */
  reproduce?: string | undefined;
  /** The command that runs it again with the result's fixes, as far as `--set` can make them. */
  retry?: string | undefined;
  /** The folder that has `docs/`, as the reader would type it. Without it, pages are named as in the repository. */
  packageFolder?: string | undefined;
  /** What to do about an error that has ended the run. */
  hint?: string | undefined;
  /** A terminal shows all remarks too, and not only the report. */
  isWhole?: boolean;
  /** Whether the screen has this remark elsewhere, for several runs together. */
  isShared?: (remark: Remark) => boolean;
  /** Its own heading is not shown, so the rows have all figures. */
  lacksHeading?: boolean;
  /** The result is the top of a page, which has room for more rows than a terminal. */
  isOnPage?: boolean;
  /** Without it, the result is drawn in full. */
  room?: Room;
}
