import { faultOf } from '../../faults/registry.js';
import { addOnsOf } from '../../../cluster/topology/add-ons/registry.js';
import { withImpliedAddOns } from '../implied-add-ons.js';
import type { Scenario } from '../schema.js';
import { isFault, singleSteps } from '../steps.js';
import type { Issue } from './issue.js';

/** The add-on that an expectation is about. */
const EXPECTATIONS = { archive: 'archive', watchdogResets: 'watchdog' };

/** Faults and expectations whose add-on the stack does not get: it is switched off, or the stack is a user's project. */
export function addOnIssues(scenario: Scenario): Issue[] {
  const present = addOnsOf(withImpliedAddOns(scenario)).map(({ key }) => key);
  const ofFaults = singleSteps(scenario.steps)
    .filter(isFault)
    .flatMap(({ step, path }) =>
      Object.keys(faultOf(step).addOns ?? {}).map((key) => ({ key, name: step.fault, path: [...path, 'fault'] })),
    );
  const ofExpectations = Object.entries(EXPECTATIONS)
    .filter(([name]) => name in scenario.expect)
    .map(([name, key]) => ({ key, name: `expect.${name}`, path: ['expect', name] }));
  const got = scenario.stack.project ? 'a compose project, to which nothing is added' : 'a stack without it';
  return [...ofFaults, ...ofExpectations]
    .filter(({ key }) => !present.includes(key))
    .map(({ key, name, path }) => ({ path, message: `expected stack.${key} for ${name}, got ${got}` }));
}
