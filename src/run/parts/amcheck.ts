import { formatList } from '../../core/words.js';
import { nameWait } from '../../core/open-waits.js';
import type { AmcheckResult } from '../../history/data.js';
import { withoutApplyDelay } from '../config/apply-delay.js';
import { checkNodes } from '../data/amcheck.js';
import { listCrashedNodes } from '../data/crashed-nodes.js';
import { stamp, type RunState } from '../run-state.js';
import type { PartHooks } from './part.js';

/** Looks for damage in the data of the nodes that crashed or were rewound. It never touches a user's own cluster. */
export function amcheck(run: RunState): PartHooks {
  const { settings } = run.options;
  return {
    afterFinalRead: async ({ targets }) => {
      const { events } = run.recorder;
      const crashed = listCrashedNodes(events);
      const nodes = Object.keys(targets.direct).filter((node) => crashed.has(node));
      if (nodes.length === 0) return;
      run.record({ kind: 'data-progress', ...stamp(run, 'data'), text: `amcheck on ${formatList(nodes)}` });
      const read = events.flatMap((event) => (event.kind === 'final-read' && event.ok ? event.node : []));
      const members = Object.fromEntries(Object.entries(targets.direct).filter(([node]) => read.includes(node)));
      const record = (result: AmcheckResult): void => run.record({ kind: 'amcheck', ...stamp(run, 'data'), ...result });
      await withoutApplyDelay(settings, targets, () =>
        nameWait({ what: 'amcheck' }, () => checkNodes(nodes, members, run.signal, record)),
      );
    },
  };
}
