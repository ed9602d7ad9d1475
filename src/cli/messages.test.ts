import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findScenario } from '../scenario/file/find.js';
import { parseScenario } from '../scenario/file/load.js';
import { parseStack } from '../scenario/file/stack-file.js';
import { foreignKindOf } from '../cluster/source/foreign-files.js';
import { fitMessage } from './messages.js';

describe('a long message', () => {
  it('fits the width, and keeps every word', async () => {
    const texts = fc.array(fc.stringMatching(/^[a-z0-9]{1,20}$/), { minLength: 1, size: 'medium' });
    const property = fc.property(texts, fc.constantFrom('', '  '), (words, indent) => {
      const fitted = fitMessage(words.join(' '), indent, 80);
      expect(fitted).not.toMatch(/.{81}/);
      expect(fitted.trim().split(/\s+/)).toEqual(words);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });

  it.each([
    '`docker service rm one two`',
    'patroni-chaos run a --stack b.yaml',
    '/a/very/long/path/of/a/file',
    '\n  a  quoted line of a log',
  ])('does not break %j', (text) => {
    expect(fitMessage(`Here it is: ${text}`, '', 20)).toContain(text);
  });
});

describe('an unknown name', () => {
  it.each([
    ['kill-leader', 'did you mean leader-kill?'],
    ['kill-primary', 'did you mean leader-kill?'],
    ['stop_leader', 'did you mean leader-stop?'],
    ['kill-replica', 'did you mean replica-kill?'],
    ['host-dies', 'did you mean leader-kill?'],
  ])('of a scenario, %s, leads to the right one', async (name, suggestion) => {
    await expect(findScenario(name)).rejects.toThrow(suggestion);
  });
});

describe('a file of another kind', () => {
  const PATRONI = 'scope: shop\nname: db1\nrestapi: {}\npostgresql: {}\ntags: {}\n';
  const SCENARIO = 'name: mine\nsteps: []\nexpect: { leader: any, writeOutage: any }\n';

  it.each([
    ['a scenario, got a patroni.yml', parseScenario, PATRONI, "import 'my files' -o stack.yaml"],
    ['a scenario, got a haproxy.cfg', parseScenario, 'global\nlisten rw\n', "audit 'my files' --static"],
    ['a scenario, got a stack file', parseScenario, 'topology: haproxy\n', "--config 'my files/a'"],
    ['a stack file, got a patroni.yml', parseStack, PATRONI, "import 'my files' -o stack.yaml"],
    ['a stack file, got a scenario', parseStack, SCENARIO, "run 'my files/a'"],
  ])('is named: expected %s', async (message, parse, text, command) => {
    await expect(parse(text, 'my files/a')).rejects.toMatchObject({
      message: `my files/a:1:1: expected ${message}`,
      hint: expect.stringContaining(command) as string,
    });
  });

  it('is not a scenario with one stray key, whose message lists only the keys that users write', async () => {
    await expect(parseScenario(`${SCENARIO}restapi: {}`, 'a')).rejects.toThrow(
      /^a:4:1: expected one of the keys (?!.*(clientsOption|isBuiltIn|adapted))/,
    );
  });

  it('leads from a Compose file to a command that only reads', () => {
    expect(foreignKindOf('services:\n')?.hint).toMatch(/^(?!.*--compose).*name its folder/);
  });
});
