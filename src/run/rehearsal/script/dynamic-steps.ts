import { patronictlArguments, type Operation, type Side } from '../../../scenario/steps/operations.js';
import { patronictl } from './machines.js';
import { words, type Instruction } from './shell.js';
import type { Site } from './site.js';
import { HBA_KEY, setArgument, TIMERS, valueLine, type Overwrite } from './values.js';

/** The steps that overwrite the dynamic configuration. */

/** Checks that these keys have the values that the audit has gone by. */
export function asAudited({ readAudited }: Site, keys: readonly string[]): string {
  return words('live_is', ...keys.map((key) => valueLine(key, readAudited(key))));
}

function linesOf(overwrites: readonly Overwrite[], side: 'audited' | 'wanted'): string[] {
  return overwrites.map((one) => valueLine(one.key, one[side]));
}

/** An operation is stored with its runs, so it names a pg_hba without holding the user's addresses. */
function findOverwrites(operation: Operation, { overwrites }: Site): Overwrite[] {
  if (operation.do !== 'edit-config') return [];
  const { set, hba } = operation;
  return overwrites.filter(({ key }) => (key === HBA_KEY && hba) || set.some((pair) => pair.startsWith(`${key}=`)));
}

/** Waits for one cycle of the HA loop. Patroni then reloads PostgreSQL, and looks a second later for a pending restart. */
export function awaitCycle({ loopWaitMs, overwrites }: Site): string {
  const wantedS = Number(overwrites.find(({ key }) => key === 'loop_wait')?.wanted ?? 0);
  return `sleep ${Math.ceil(Math.max(loopWaitMs / 1000, wantedS)) + 3}`;
}

export function verifySettingsStep(site: Site, as: Side): Instruction {
  const { operations } = site;
  const groups = operations.map((one) => findOverwrites(one, site)).filter((own) => own.length > 0);
  const values =
    as === 'after'
      ? groups.map((own) => words('live_is', ...linesOf(own, 'wanted')))
      : groups.map(([first]) => `if noted dynamic.${first?.key}; then is_back dynamic.${first?.key}; fi`);
  // A member publishes a pending restart one cycle after it has noticed it.
  const mayBePending =
    !operations.some((one) => one.do === 'restart-leader') &&
    (operations.some((one) => one.do === 'copy-patroni') ||
      groups.flat().some(({ key }) => key.startsWith('postgresql.parameters.')));
  return {
    text: `Check ${values.length > 0 ? `for the ${as === 'after' ? 'new' : 'old'} values, and ` : ''}that no restart has become pending.`,
    commands: [...values, ...(mayBePending ? [awaitCycle(site)] : []), 'soon no_new_pending'],
    changes: as === 'after' ? 'verified' : 'change',
  };
}

export function editConfigStep(operation: Operation, site: Site, as: Side): Instruction {
  const { version } = site;
  const own = findOverwrites(operation, site);
  const keys = own.map(({ key }) => key);
  const changes = `dynamic.${keys[0]}`;
  const wait = awaitCycle(site);
  if (as === 'before') {
    const text =
      'Set the saved values of the dynamic configuration again. This stops if one has changed since the runbook set it.';
    return { text, commands: [words('put_back', changes, ...linesOf(own, 'wanted')), wait], changes };
  }
  const others = keys.some((key) => TIMERS.includes(key)) ? TIMERS.filter((key) => !keys.includes(key)) : [];
  const checks = [
    ...(others.length > 0 ? [asAudited(site, others)] : []),
    words('live_is', ...linesOf(own, 'audited')),
  ];
  // In strict mode, commits wait for as long as there is no standby.
  const isStricter = own.some(({ key, wanted }) => key === 'synchronous_mode_strict' && wanted === true);
  const standby = isStricter ? ['soon has_replica'] : [];
  const pairs = own.map(({ key, wanted }) => setArgument(key, wanted));
  const edit = patronictlArguments({ do: 'edit-config', set: pairs }, { scope: '', version });
  return {
    text: 'Check and save the live values, and change them: a running cluster ignores `bootstrap.dcs`.',
    early: checks,
    checks: [...standby, ...checks, `cp "$saved/live" "$saved/${changes}"`],
    commands: [patronictl(site, edit), wait],
    changes,
  };
}
