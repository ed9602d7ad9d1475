import { sentence } from '../../core/words.js';
import type { Input } from '../../deployment/input/input.js';
import { recordFiles } from '../../deployment/input/record-files.js';
import { mapTexts } from '../../core/secrets/map-texts.js';
import type { ConfigurationRecord, Finding } from '../../scenario/file/configuration-record.js';
import { maskScenario } from '../../scenario/file/mask.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { formatAuditCommand } from '../../verdict/explain/audit-command.js';
import { storedTimers } from '../kinds/stored-timers.js';
import { bySeverity, type Warning } from '../rule.js';
import { askRules } from './apply-rules.js';
import { listBlamedLines } from './blamed-lines.js';
import { findMeasuringScenario } from './list-risks.js';
import type { Question } from './question.js';

/**
 * Returns the lines of the user's files, and all that the rules find in the scenario's cluster, in whichever failure.
 * @throws as applyRules
 */
export async function recordConfiguration(scenario: Scenario, read: Partial<Input> = {}): Promise<ConfigurationRecord> {
  const question = await askRules(scenario, read);
  const findings = question.warnings.filter((warning) => isFinding(warning, scenario)).toSorted(bySeverity);
  const published: string[] = [];
  mapTexts(maskScenario(scenario).stack, (_path, text) => void published.push(text));
  return {
    files: recordFiles(read, published.join(' ')),
    findings: findings.map((warning) => recordFinding(warning, question)),
    settingLines: scenario.filesSay?.settingLines,
  };
}

const SETS_TIMER = /^(?:ttl|loop_wait|retry_timeout)=/;

function isFinding({ about, isGuess, severity, assumption }: Warning, { userOptions }: Scenario): boolean {
  // That rule would take a timer of `--set` for one that Patroni has replaced.
  if (about === storedTimers.name && userOptions?.set?.some((pair) => SETS_TIMER.test(pair))) return false;
  // A loss that the user may have chosen is no mistake, but it is the price of a change.
  return !isGuess || (severity === 'data-loss' && assumption === undefined);
}

function recordFinding(warning: Warning, question: Question): Finding {
  const { about, of, title, text, severity, accepted } = warning;
  const scenario = findMeasuringScenario(warning, question);
  return {
    rule: about,
    of,
    title,
    text: sentence(text),
    at: listBlamedLines(warning, question),
    ...(scenario === undefined ? { audit: formatAuditCommand(question.scenario) } : { scenario }),
    isSevere: severity === 'data-loss' || severity === 'no-failover',
    ...(accepted !== undefined && { isAccepted: true, reason: accepted }),
  };
}
