import { scalarText, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import type { DcsKey } from '../../../history/events.js';
import { singleSteps } from '../../../scenario/file/steps.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { parseIfJson } from '../../../core/json.js';

/** Returns PostgreSQL's parameters in a dynamic configuration, or in a patch of one. */
function extractParameters(config: unknown): Mapping {
  return sectionOf(sectionOf(sectionOf(config)['postgresql'])['parameters']);
}

/** Returns the names of PostgreSQL's parameters that the scenario's own steps have changed for good. */
export function listChangedParameters({ scenario, facts }: Analysis): string[] {
  const configured = singleSteps(scenario.steps).flatMap(({ step }) =>
    'configure' in step && step.keep ? Object.keys(extractParameters(step.configure)) : [],
  );
  return [...configured, ...listEditedInDcs(facts)];
}

/** Only the DCS shows what a command such as `patronictl edit-config` has changed. */
function listEditedInDcs(facts: Facts): string[] {
  const versions = facts.dcsKeys.filter(({ key }) => key === 'config');
  const edited = versions.flatMap((version, index) =>
    isDuringStep(facts, version.t) ? listDifferences(versions[index - 1], version) : [],
  );
  return listDifferences(versions[0], versions.at(-1)).filter((name) => edited.includes(name));
}

function isDuringStep({ steps }: Facts, atMs: number): boolean {
  const begun = steps.filter(({ stage, t }) => stage === 'began' && t <= atMs).map(({ action }) => action);
  return steps.some(({ stage, action, t }) => stage === 'ended' && t >= atMs && begun.includes(action));
}

/** A key that was deleted or made anew has no differences: what a wiped DCS loses is no edit. */
function listDifferences(earlier: DcsKey | undefined, later: DcsKey | undefined): string[] {
  const [before, after] = [parseParameters(earlier), parseParameters(later)];
  if (!before || !after) return [];
  return Object.keys({ ...before, ...after }).filter((name) => scalarText(before[name]) !== scalarText(after[name]));
}

function parseParameters(version: DcsKey | undefined): Mapping | null {
  const config = parseIfJson(version?.value ?? '');
  return config === undefined ? null : extractParameters(config);
}
