import { expect, it } from 'vitest';
import type { Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { warningsOf } from '../weigh/configuration.js';
import { readWay, WAYS } from '../testing/ways.js';

const NO_HOLDER: Replacement = ['vip', '/service/shop/', '/service/other/'];
const WRONG_PORT: Replacement = ['p', 'port=5432', 'port=5439'];
const NO_TRACKS: Replacement = ['k', /  track_script \{[^}]*\}\n/, ''];

it.for<[string, keyof typeof WAYS, Replacement[], string[]]>([
  ['an address that no host takes', 'managedPoolers', [NO_HOLDER, WRONG_PORT], ['virtual-ip', 'pooler-address']],
  [
    'a proxy that is not at the address',
    'balancedPoolers',
    [['h', /bind \S*:5000/, 'bind 127.0.0.1:5000'], WRONG_PORT],
    ['virtual-ip', 'pooler-address'],
  ],
  [
    'a pooler that fails before any fault',
    'balancedPoolers',
    [NO_TRACKS, WRONG_PORT],
    ['virtual-ip', 'pooler-address'],
  ],
  [
    'a proxy that goes past the pooler',
    'pooled',
    [
      ['h', /6432/g, '5432'],
      ['p', 'auth_type =', 'auth_type'],
    ],
    ['pooler-address'],
  ],
])('%s hides no mistake of another hop', async ([, way, planted, rules]) => {
  const warnings = await warningsOf(await readWay(WAYS[way], planted), {});
  expect(warnings.filter(({ isGuess }) => !isGuess).map(({ about }) => about)).toEqual(expect.arrayContaining(rules));
});
