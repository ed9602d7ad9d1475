import { otherSettings } from '../../../cluster/topology/packages.js';
import { chosenSettings } from '../../../cluster/topology/replication.js';
import { mergeSettings, type StackSettings } from '../../../cluster/components/settings.js';
import type { Scenario } from '../schema.js';
import type { StackContext } from './issue.js';

/** All settings that the stack of a scenario would have. */
export function settingsAsked({ stack }: Scenario, { profile }: StackContext): StackSettings {
  return { ...mergeSettings(profile, chosenSettings(stack)), ...otherSettings(stack) };
}
