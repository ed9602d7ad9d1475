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
export function editConfigStep({ set, hba }: Operation & { do: 'edit-config' }, site: Site, as: Side): Instruction {
  const { version, loopWaitMs } = site;
  const own = site.overwrites.filter(({ key }) =>
    key === HBA_KEY ? hba : set.some((pair) => pair.startsWith(`${key}=`)),
  );
  const keys = own.map(({ key }) => key);
  const changes = `dynamic.${keys[0]}`;
  // GET /config can be ahead of the cycle that applies it.
  const wait = `sleep ${2 * Math.ceil(loopWaitMs / 1000) + 3}`;
  if (as === 'before') {
    const text =
      'Set the saved values of the dynamic configuration again. This stops if one has changed since the runbook set it.';
    return { text, commands: [words('put_back', changes, ...linesOf(own, 'wanted')), wait], changes };
  }
  const others = keys.some((key) => TIMERS.includes(key)) ? TIMERS.filter((key) => !keys.includes(key)) : [];
  const checks = [
    words('live_is', ...linesOf(own, 'audited')),
    ...(others.length > 0 ? [asAudited(site, others)] : []),
  ];
  // In strict mode, commits wait for as long as there is no standby.
  const isStricter = own.some(({ key, wanted }) => key === 'synchronous_mode_strict' && wanted === true);
  const standby = isStricter ? ['soon has_replica'] : [];
  const pairs = own.map(({ key, wanted }) => setArgument(key, wanted));
  const edit = patronictlArguments({ do: 'edit-config', set: pairs }, { scope: '', version });
  return {
    text: 'Check and save the live values, and change them: a running cluster ignores `bootstrap.dcs`.',
    early: checks,
    checks: [...checks, ...standby, `${words('live', ...keys)} > "$saved/${changes}"`],
    commands: [patronictl(site, edit), wait],
    changes,
  };
}
