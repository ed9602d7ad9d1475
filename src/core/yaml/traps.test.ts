import { expect, it } from 'vitest';
import { YamlSource } from './source.js';

it('names the no-break space that makes a text invalid, and takes one within a value', () => {
  expect(new YamlSource('s.yaml', 'name: a\ntitle:\u00a0b\nafter: 1s\n').syntaxProblems[0]).toMatchObject({
    line: 2,
    column: 7,
    message: expect.stringContaining('no-break space') as string,
  });
  expect(new YamlSource('s.yaml', 'title: 5\u00a0s\n').syntaxProblems).toEqual([]);
});
