import { locatePackage } from '../../core/paths.js';
import { formatRetry, listChoices } from '../../run/output/reproduce.js';
import { scenarioArgument } from '../../scenario/file/argument.js';
import { fileOfScenario } from '../../scenario/file/files.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { Screen } from '../../verdict/report/document/terminal.js';

/** Returns what the user's files decide about a scenario before any cluster starts; undefined if only a run can tell. */
export async function describeForegone(
  {
    scenario,
    file = scenario.isBuiltIn ? fileOfScenario(scenario.name) : undefined,
  }: { scenario: Scenario; file?: string | undefined },
  screen: Screen,
  chosenRoutes?: string,
  isBrief?: boolean,
): Promise<string | undefined> {
  if (!scenario.filesSay) return undefined;
  const { findForegone, formatForegone } = await import('../../verdict/report/result/before-run.js');
  const foregone = findForegone(scenario);
  if (!foregone) return undefined;
  const which = file === undefined ? undefined : await scenarioArgument(file, scenario.name);
  const retry = which && formatRetry(which, { ...listChoices(scenario), chosenRoutes }, foregone.fixes);
  return formatForegone(foregone, scenario.name, { retry, packageFolder: locatePackage(), isBrief }, screen);
}
