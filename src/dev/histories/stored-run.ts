import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { HistoryEvent } from '../../history/events.js';
import { upgradeHistory, type StoredEvent } from '../../history/upgrade.js';
import { upgradeNamesInEvents } from '../../history/upgrade-names.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { findFormerNames, upgradeScenario } from '../../scenario/file/upgrade.js';

/** Reads the scenario and the history of a real run from `NAME.json.gz` below this folder, in today's shape. */
export function readStoredRun(name: string): { scenario: ScenarioInput; events: HistoryEvent[] } {
  const text = gunzipSync(readFileSync(new URL(`${name}.json.gz`, import.meta.url))).toString();
  const { scenario, events } = JSON.parse(text) as { scenario: unknown; events: StoredEvent[] };
  const named = upgradeNamesInEvents(upgradeHistory(events), findFormerNames(scenario));
  return { scenario: upgradeScenario(scenario) as ScenarioInput, events: named };
}
