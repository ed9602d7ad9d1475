import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import type { Acceptance, FileRemark } from '../../scenario/file/files-say.js';
import { listFaults } from '../../scenario/file/steps.js';
import { sentence } from '../../core/words.js';
import type { Input } from '../../deployment/input/input.js';
import type { Warning } from '../rule.js';
import { isExpectedIn, showsIn } from '../weigh/failure.js';
import type { UntestedPart } from '../weigh/standard.js';
import { isLeftOut, lacksDynamicConfig, listDifferences, listOpenParts, listUntestedParts } from '../weigh/untested.js';
import { listPartLines } from './ask.js';
import { listBlamedLines } from './blamed-lines.js';
import { findRisk } from './list-risks.js';
import type { Question } from './question.js';
import { findFilteredPort } from '../../deployment/input/added-filter.js';
import { RESTART } from '../../cluster/source/facts.js';

const ON_DEFAULTS: FileRemark = {
  text: "Your own timers and replication mode. Your files have no bootstrap.dcs, so Patroni's defaults were used.",
};

const OWN_COPY: FileRemark = {
  text: 'Your own method of copying a node, which runs if pg_rewind fails.',
  isOfPass: true,
};

const FROZEN: FileRemark = {
  text: 'Frozen connections of HAProxy 2.8 to 3.1, which a filter prevents in the test cluster.',
  isOfPass: true,
};

/** Returns the known weaknesses that a run need not meet, and the routes that its load does not take. */
export function listUntested(question: Question): FileRemark[] {
  const { warnings, input } = question;
  const weaknesses = warnings.flatMap(
    (warning) => findRisk(warning, question) ?? findWeakness(warning, question) ?? [],
  );
  const routes = listOpenParts(input).filter((part) => isBesideProxy(part, input));
  const ofRoutes = [...Map.groupBy(routes, ({ otherRoute }) => otherRoute)].map(([route, same]) => ({
    text: `Clients that connect through ${route}.`,
    at: listPartLines(same),
  }));
  const copiers = listOpenParts(input).filter(({ isAfterRewind }) => isAfterRewind);
  const hasCopier = copiers.length > 0 && question.failure.situations.includes('leader-gone');
  const ofCopiers = hasCopier ? [{ ...OWN_COPY, at: listPartLines(copiers) }] : [];
  const marksDown = question.failure.situations.some((one) => one === 'leader-gone' || one === 'handover');
  const ofFilter = marksDown && findFilteredPort(input) ? [FROZEN] : [];
  return [...ofFilter, ...(lacksDynamicConfig(input) ? [ON_DEFAULTS] : []), ...weaknesses, ...ofRoutes, ...ofCopiers];
}

function findWeakness(warning: Warning, question: Question): FileRemark | undefined {
  const { failure, standard } = question;
  const { about, title, text, accepted, symptoms = [], canMissRto, isRefinement, severity } = warning;
  const { rtoMs, rpoMs } = standard.objectives;
  // A second failure can then lose writes, which a pass with an RPO has to say.
  const weakensRpo = rpoMs !== undefined && isRefinement === true && severity === 'data-loss';
  if (accepted !== undefined || !(weakensRpo || concernsFailure(warning, question))) return undefined;
  // Cuts that grow until the leader is demoted measure what this warns of.
  const growsCuts = listFaults(question.scenario.steps).some((step) => step.repeat !== undefined);
  if (growsCuts && symptoms.some((one) => one.harm === 'failover' && showsIn(failure, one))) return undefined;
  const detail = sentence(text);
  const isExpected = symptoms.some((one) => one.lastsUntilHeal && isExpectedIn(failure, one));
  return {
    rule: about,
    // The rule's own sentence has the size of the harm.
    ...(weakensRpo || (canMissRto && rtoMs !== undefined) ? { text: detail } : { text: `${title}.`, detail }),
    at: listBlamedLines(warning, question),
    ...(weakensRpo && { isOfPass: true }),
    ...(isExpected && { isExpected }),
  };
}

/** Returns what the user has accepted, as far as it is about this cluster and this failure. */
export function listAccepted(question: Question): Acceptance[] {
  const { input, failure } = question;
  const warnings = question.warnings
    .filter((warning) => concernsFailure(warning, question))
    .map((warning) => ({
      name: warning.about,
      reason: warning.accepted,
      at: listBlamedLines(warning, question),
      isLeftOut: false,
    }));
  const parts = listUntestedParts(input).map((part) => ({
    name: part.name,
    reason: part.accepted,
    at: listPartLines([part]),
    isLeftOut: isLeftOut(part),
  }));
  const isGuessed =
    listDifferences(input).some(({ name }) => name === RESTART) && failure.situations.includes('patroni-dies');
  const guesses = isGuessed ? [{ name: RESTART, reason: input.accepted?.[RESTART], at: [], isLeftOut: false }] : [];
  return [...Map.groupBy([...parts, ...guesses, ...warnings], ({ name }) => name)].flatMap(([name, same]) => {
    const reason = same[0]?.reason;
    const at = [...new Set(same.flatMap((one) => one.at))];
    return reason === undefined
      ? []
      : { name, reason, at, ...(same.some((one) => one.isLeftOut) && { isLeftOut: true }) };
  });
}

/** Whether a part is only a further route to the cluster, which the user's own HAProxy works without. */
export function isBesideProxy({ otherRoute }: UntestedPart, { stack, imported }: Input): boolean {
  if (otherRoute === undefined || !imported || wayOf(stack).proxies.length === 0 || hasAddedProxy(stack)) return false;
  const proxies = imported.source.launches.filter(({ program }) => PROXY_NAMES.some((name) => name === program));
  // Such a proxy finds its servers in Consul's DNS.
  return !proxies.some(({ files }) => files.some(({ text }) => /^[^#\n]*\.service\.\w/m.test(text)));
}

/** Whether a failover cuts off a login or a route that the test's own load does not use, so that no run shows it. */
export function locksOut(warning: Warning, question: Question): boolean {
  return warning.severity === 'no-failover' && !warning.symptoms?.length && concernsFailure(warning, question);
}

function concernsFailure(warning: Warning, { failure }: Question): boolean {
  const { symptoms = [], severity, isGuess, isRefinement, rulesOutIn, isEstimate } = warning;
  // A run measures the timers, and a refinement is about a second failure.
  if (isGuess || isRefinement || isEstimate || (rulesOutIn && warning.outageMs !== undefined)) return false;
  if (symptoms.length > 0) return symptoms.some((symptom) => showsIn(failure, symptom));
  const movesLeader = failure.situations.some((one) => one === 'leader-gone' || one === 'handover');
  return movesLeader && severity !== 'advice';
}
