import { consentName, type Stake, type StateKind } from '../kind.js';
import type { DcsState } from '../reading.js';

/** Any new leader clears the failover key, and Patroni forgets a scheduled restart when PostgreSQL restarts (ha.py). */
export const schedules: StateKind = {
  name: 'schedules',
  stakes: ({ dcs }, { movesLead, restarts }) =>
    schedulesOf(dcs).flatMap(({ title, member }): Stake[] => {
      if (member === undefined) {
        const text = `${title} is cancelled when the leader steps down.`;
        return movesLead ? [{ consent: consentName('scheduled', 'switchover'), text }] : [];
      }
      const text = `${title} is cancelled when that member restarts.`;
      return restarts.includes(member) ? [{ consent: consentName('scheduled-restart', member), text }] : [];
    }),
  compare: (before, after) => {
    if (!before.dcs || !after.dcs) return [];
    const [was = [], is = []] = [before, after].map(({ dcs }) => schedulesOf(dcs).map(({ title }) => title));
    return [
      ...was.filter((title) => !is.includes(title)).map((title) => `${title} is gone.`),
      ...is.filter((title) => !was.includes(title)).map((title) => `${title} is new.`),
    ];
  },
};

function schedulesOf(dcs: DcsState | undefined): { title: string; member?: string }[] {
  const { at, to } = dcs?.scheduledSwitchover ?? {};
  return [
    ...(at === undefined ? [] : [{ title: `The switchover${to ? ` to ${to}` : ''} that is scheduled for ${at}` }]),
    ...(dcs?.members ?? []).flatMap(({ name, scheduledRestart }) =>
      scheduledRestart === null
        ? []
        : { title: `The restart of ${name} that is scheduled for ${scheduledRestart}`, member: name },
    ),
  ];
}
