import { CLUSTER_OPTION } from '../../cluster/source/facts.js';
import { findProxyDowntimeMs } from '../../cluster/topology/twin/unit.js';
import { listTexts } from '../../deployment/fix.js';
import type { Input } from '../../deployment/input/input.js';
import { describeChanges } from '../../deployment/input/places.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { findPart } from '../../scenario/faults/selectors.js';
import type { FileWarning } from '../../scenario/file/files-say.js';
import type { FaultStep, Scenario } from '../../scenario/file/schema.js';
import { listFaults } from '../../scenario/file/steps.js';
import type { Warning } from '../rule.js';
import { isRuledOutIn, showsIn, wouldFail } from '../weigh/failure.js';
import { askAboutForecast } from './ask.js';
import { listBlamedLines } from './blamed-lines.js';
import { describeFix } from './describe-fix.js';
import type { Question } from './question.js';

/** Returns the warnings that decide the question, or that can explain a harm of its failure. */
export function listFileWarnings(question: Question): FileWarning[] {
  const { input, warnings, failure, standard, asked } = question;
  return warnings.flatMap((warning): FileWarning[] => {
    const { about, text, textOfRun = text, sign, logged, isGuess, restsOn } = warning;
    const rulesOut = restsOn ? undefined : findRuledOut(warning, question);
    const symptoms = (warning.symptoms ?? [])
      .filter((symptom) => showsIn(failure, symptom))
      .map(({ when: _when, unless: _unless, isExpected: _isExpected, ...seen }) => seen);
    if (!rulesOut && symptoms.length === 0) return [];
    const withoutRuling = { ...warning, rulesOut: undefined };
    const isForecast = !restsOn && asked.includes('rto') && wouldFail(withoutRuling, 'rto', standard, [failure]);
    const isLikelyMiss =
      !restsOn && !rulesOut && asked.includes('rto') && warning.rulesOut === 'rto' && isRuledOutIn(warning, failure);
    const lines = listBlamedLines(warning, question);
    return [
      {
        rule: about,
        at: lines[0],
        lines,
        text: textOfRun,
        remedy: describeRemedy(warning, input),
        fix: restsOn?.option === CLUSTER_OPTION ? undefined : describeFix(warning, question),
        rulesOut,
        ...(isLikelyMiss && { isLikelyMiss }),
        ...(isForecast && !rulesOut && { isForecast, question: askAboutForecast(warning, question) }),
        symptoms,
        sign,
        logged: logged && { source: logged.source, flags: logged.flags },
        ...(isGuess && { isGuess }),
      },
    ];
  });
}

/** Returns the objective that a warning rules out in this failure, if the user asks about it and no run can tell better. */
export function findRuledOut(warning: Warning, { failure, asked, scenario }: Question): Warning['rulesOut'] {
  const { rulesOut, isEstimate } = warning;
  if (!rulesOut || !asked.includes(rulesOut) || !isRuledOutIn(warning, failure)) return undefined;
  return isEstimate && scenario.isWorstCase && !skipsProxyCheck(warning, scenario) ? undefined : rulesOut;
}

/**
 * Whether the warning is about keepalived's check of a proxy, which this run cannot time. keepalived dies with the
 * proxy's container, whereas after a crash of the proxy alone it keeps the virtual IP until that check has failed.
 */
function skipsProxyCheck({ rulesOutIn = [] }: Warning, { steps, stack, userOptions }: Scenario): boolean {
  const proxy = stack.layout?.proxies?.haproxy;
  const returnsInTime = proxy !== undefined && findProxyDowntimeMs(proxy) <= (userOptions?.rtoMs ?? 0);
  const killsContainer = (step: FaultStep): boolean =>
    findPart(step.target) === 'proxy' && traitsOf(step).takesNodeAway;
  return rulesOutIn.includes('proxy-lost') && !returnsInTime && listFaults(steps).some(killsContainer);
}

/** A change is never shown without what it needs and what it costs. */
function describeRemedy({ about, fix, whyNoFix = '' }: Warning, input: Input): string {
  const source = `See docs/reference/rules.md#${about}.`;
  if (!fix) return `${whyNoFix} ${source}`.trim();
  const change = `The fix: ${describeChanges(input, fix.edits).join('; ')}.`;
  return `${change} What it needs: ${listTexts(fix.preconditions).join(' ')} What it costs: ${fix.cost} ${source}`;
}
