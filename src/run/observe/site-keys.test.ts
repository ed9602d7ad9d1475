import { expect, it } from 'vitest';
import type { NewEvent } from '../../history/events.js';
import { SiteKeys } from './site-keys.js';

const STANDBY = '{"standby_cluster": {"host": "other"}}';
const at = (t: number) => ({ t, unc: 0, src: 'etcd-watch' });
const leader = (t: number, holder: string): NewEvent => ({ kind: 'leader-key', ...at(t), op: 'put', holder });
const config = (t: number, value: string): NewEvent => ({ kind: 'dcs-key', ...at(t), op: 'put', key: 'config', value });

function twoSites() {
  const events: NewEvent[] = [];
  const keys = new SiteKeys((event) => events.push(event));
  const [first, second] = [keys.recorderOf('first-site'), keys.recorderOf('second-site')];
  first(leader(0, 'a1'));
  first(config(0, '{}'));
  second(config(0, STANDBY));
  second(leader(0, 'b1'));
  const leaders = () => events.flatMap((one) => (one.kind === 'leader-key' ? `${one.t} ${one.holder ?? 'none'}` : []));
  return { first, second, events, leaders };
}

it('does not take a standby leader for the leader', () => {
  const { second, events, leaders } = twoSites();
  second(leader(1, 'b2'));
  expect(leaders()).toEqual(['0 a1']);
  expect(events.filter(({ kind }) => kind === 'site')).toMatchObject([
    { role: 'primary', holder: 'a1' },
    { role: 'standby', holder: 'b1' },
    { role: 'standby', holder: 'b2' },
  ]);
});

it('follows the site that was promoted last, as long as it is a primary', () => {
  const { first, second, leaders } = twoSites();
  second(config(1, '{}'));
  first(leader(2, 'a2'));
  first(config(3, '{"ttl": 30}'));
  second(config(4, STANDBY));
  first(config(5, STANDBY));
  expect(leaders()).toEqual(['0 a1', '1 b1', '4 a2', '5 none']);
});

it('does not take a wiped DCS for a promotion', () => {
  const { second, leaders } = twoSites();
  second({ kind: 'dcs-key', ...at(1), op: 'delete', key: 'config' });
  expect(leaders()).toEqual(['0 a1']);
});
