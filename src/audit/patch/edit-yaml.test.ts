import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { parse } from '../../cluster/components/patroni/source/source.js';
import { withYamlValue } from './edit-yaml.js';

const read = (text: string) => parse({ path: 'patroni.yml', label: '', text }, []);
const edit = (text: string, path: string, value: string | boolean) =>
  withYamlValue(text.split('\n'), path.split('.'), value, read)?.join('\n');

describe('a value in a YAML file', () => {
  it('is changed in its line, whose comment stays', () => {
    expect(edit('a:\n    b: off   # why\nc: 1\n', 'a.b', true)).toBe('a:\n    b: true   # why\nc: 1\n');
  });

  it("is added with the file's own indentation, and quoted where YAML 1.1 would misread it", () => {
    expect(edit('a:\n    x: 1\n', 'a.b.c', 'on')).toBe('a:\n    b:\n        c: "on"\n    x: 1\n');
  });

  it.for(['a: { b: false, c: 1 }\n', 'd: &d\n  b: false\na: *d\n'])('is left alone in %j', (text) => {
    expect(edit(text, 'a.b', true)).toBeUndefined();
  });

  it('is set in any file of block style, and no other line changes', async () => {
    const key = fc.constantFrom('k1', 'k2', 'k3');
    const map = <T>(value: fc.Arbitrary<T>) => fc.dictionary(key, value, { minKeys: 1, noNullPrototype: true });
    const file = map(map(fc.oneof(fc.integer(), fc.boolean(), fc.constant('text'))));
    const property = fc.property(file, key, key, fc.constantFrom(2, 3, 4), (values, outer, inner, indent) => {
      const before = stringify(values, { indent });
      const after = edit(before, `${outer}.${inner}`, 'new') ?? '';
      expect(valueAt(read(after).values, [outer, inner])).toBe('new');
      const added = after.split('\n').length - before.split('\n').length;
      expect(added).toBe(!(outer in values) ? 3 : inner in values[outer] ? 0 : 1);
    });
    await fc.assert(property, { seed: 56, numRuns: 100 });
  });
});
