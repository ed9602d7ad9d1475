import { READ_ONLY } from '../../../core/sqlstates.js';
import { plural } from '../../../core/units.js';
import type { DirectWrite } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import { holderAt } from '../../measure/failover/leader.js';
import { fail, inconclusive, pass, type Finding } from '../check.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { formatWhen } from '../../measure/events/fault-clock.js';

const EXPECTED = 'every node but the leader refuses writes (25006)';

/**
 * Whether no node took a direct write while another one led, from the start of the run to its end. Each replica must
 * also have been seen to refuse one as read-only. A node that is down takes no write; other checks judge that.
 */
export function judgeReplicas(analysis: Analysis): Finding {
  const { facts, leadership } = analysis;
  const { before, after } = leadership;
  if (before === null || after === null) return inconclusive(EXPECTED, '–', 'the leader is unknown');
  const taken = facts.directWrites.filter((write) => write.outcome === 'ok' && isOfNonLeader(write, analysis));
  const [first] = taken;
  if (first) {
    const own = taken.filter(({ target }) => target === first.target);
    const measured = `${first.target} took ${plural(own.length, 'write')}`;
    const reason = `${measured} while another node was the leader, the first ${formatWhen(facts, first.t)}`;
    return fail(EXPECTED, measured, reason, firstIds(own));
  }
  const refusals = facts.directWrites.filter(({ code }) => code === READ_ONLY);
  const firstRefusals = facts.patroniNodes.flatMap((node) => refusals.find(({ target }) => target === node) ?? []);
  const refusing = firstRefusals.map(({ target }) => target);
  const unseen = facts.patroniNodes.filter((node) => node !== before && !refusing.includes(node));
  if (unseen.length > 0) return inconclusive(EXPECTED, '–', `no direct write to ${formatList(unseen)} was answered`);
  const measured = `${formatList(refusing)} refused ${plural(refusals.length, 'write')}`;
  return pass(EXPECTED, `${measured}: ${refusals[0]?.message ?? ''}`, firstIds(firstRefusals));
}

/** Whether another node had the leader key when the write was sent. */
function isOfNonLeader({ target, startMs, t }: DirectWrite, { facts, leadership }: Analysis): boolean {
  const holder = holderAt(facts.leaderKeys, startMs);
  if (holder === null || holder === target) return false;
  // An observer that polls, or that was blind, learns of a new leader only after its first writes.
  const next = facts.leaderKeys.find((key) => key.t > startMs && key.op === 'put' && key.holder !== holder);
  if (next?.holder !== target) return next !== undefined || leadership.after !== target;
  const wasHolderWritable = ({ outcome, target: node, startMs: sentMs, t: endMs }: DirectWrite): boolean =>
    outcome === 'ok' && node === holder && sentMs > t && endMs < next.t;
  return facts.directWrites.some(wasHolderWritable);
}
