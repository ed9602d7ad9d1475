import type { ConfigPatch } from '../../../cluster/components/patroni/change-config.js';
import { patroniNameOf } from '../../../cluster/components/patroni/dynamic-settings.js';
import { TAG_NAMES, tagMeant, UNPARSED_TAGS } from '../../../cluster/components/patroni/tags.js';
import { parameterNames } from '../../../cluster/components/patroni/parameter-names.js';
import { sectionOf } from '../../../cluster/components/patroni/values.js';
import { settingConflicts, type StackSettings } from '../../../cluster/components/settings.js';
import { hasSites } from '../../../cluster/components/sites.js';
import { withoutNulls } from '../../steps/config-patch.js';
import { stepTraits } from '../../steps/registry.js';
import { inOnePlace } from '../../../cluster/topology/pass-through-settings.js';
import { scenarioSchema, type Scenario } from '../schema.js';
import { actionSteps } from '../steps.js';
import type { Issue, StackContext } from './issue.js';
import { freeSettingComplaints } from './pass-through-settings.js';
import { settingsAsked } from './settings-asked.js';

/** Changes during a run that Patroni would ignore or adjust, by the rules for the settings of a stack. */
export function configureIssues(scenario: Scenario, context: StackContext): Issue[] {
  const firstFault = scenario.steps.findIndex((step) => stepTraits(step).faults);
  return actionSteps(scenario.steps).flatMap(({ action: { config, tags, target }, path, index }) => {
    const at = [...path, 'configure'];
    if (tags) return tagIssues(tags, [...at, 'tags'], scenario);
    if (!config) return [];
    const issues = [...misplaced(config, at), ...misplaced(sectionOf(config['postgresql']), [...at, 'postgresql'])];
    const add = (below: Issue['path'], message: string): void => void issues.push({ path: [...at, ...below], message });
    const stack = asStack(config, ([, ...below], message) => add(below, message));
    const settings = settingsAfter(index, scenario, context);
    for (const { names, message } of settingConflicts(settings)) {
      const own = names.find((name) => name in stack.settings);
      if (own) add([patroniNameOf(own) ?? ''], message);
    }
    for (const issue of freeSettingComplaints({ ...scenario, stack }, { ...context, profile: settings })) {
      const [, section, ...below] = issue.path;
      // One about a whole section concerns the start of a stack.
      if (below.length > 0) add(section === 'patroni' ? below : ['postgresql', 'parameters', ...below], issue.message);
    }
    if (target !== undefined && !hasSites(context.topology.services)) {
      const message = `expected no target, since all nodes share this configuration (see stack.local), got ${target}`;
      issues.push({ path: [...path, 'target'], message });
    }
    const isLate = firstFault >= 0 && index > firstFault && Object.keys(stack.settings).length > 0;
    if (isLate && scenario.expect.writeOutage === 'predicted') {
      add([], `expected it before the first fault, whose settings writeOutage: predicted uses, got step ${index + 1}`);
    }
    return issues;
  });
}

/** The settings of the table that are in force after the step of that index. */
export function settingsAfter(last: number, scenario: Scenario, context: StackContext): StackSettings {
  const heals = scenario.steps.slice(0, last + 1).map((step) => stepTraits(step).heals);
  const settings = settingsAsked(scenario, context);
  for (const { action, index } of actionSteps(scenario.steps.slice(0, last + 1))) {
    const isUndone =
      action.isHealable && heals.slice(index).some((what) => what === 'all' || what === (action.id ?? null));
    if (action.config && !isUndone) Object.assign(settings, asStack(action.config, () => undefined).settings);
  }
  return settings;
}

function asStack(config: ConfigPatch, complain: (path: string[], message: string) => void): Scenario['stack'] {
  return inOnePlace({ ...scenarioSchema.shape.stack.parse({}), patroni: withoutNulls(config) }, complain);
}

/** Parameters and tags outside their sections, which Patroni would store and never read. */
function misplaced(section: ConfigPatch, path: Issue['path']): Issue[] {
  const parameters = parameterNames();
  return Object.keys(section).flatMap((key) => {
    const isParameter = parameters.includes(key) || key.startsWith('postgresql.parameters.');
    const isSection = key === 'parameters' && path.at(-1) === 'configure';
    if (!isParameter && !isSection && !TAG_NAMES.includes(key)) return [];
    const place = isParameter ? 'postgresql.parameters' : isSection ? 'postgresql' : 'tags';
    return [
      { path: [...path, key], atKey: true, message: `expected ${key} in a map below configure.${place}, got it here` },
    ];
  });
}

function tagIssues(tags: ConfigPatch, path: Issue['path'], { stack }: Scenario): Issue[] {
  if (stack.project)
    return [{ path, message: 'expected a stack of ours for tags, since we do not edit your patroni.yml' }];
  return Object.keys(tags).flatMap((tag): Issue[] => {
    if (UNPARSED_TAGS.includes(tag) && typeof tags[tag] === 'string') {
      return [
        { path: [...path, tag], message: `expected true or false, since any text counts as true, got ${tags[tag]}` },
      ];
    }
    const meant = tagMeant(tag);
    const message = `expected a tag of Patroni, got ${tag}: did you mean ${meant}?`;
    return meant === undefined ? [] : [{ path: [...path, tag], atKey: true, message }];
  });
}
