import { it } from 'vitest';
import { checkFirstExample, runFirstExample } from '../support/first-example.js';

it("the README's first example passes in its worst case", async () => checkFirstExample(await runFirstExample()));
