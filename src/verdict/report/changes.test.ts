import { describe, expect, it } from 'vitest';
import { renderHtml, renderMarkdown } from './run-document.js';
import { exampleRun } from './testing/example.js';

const PATH = 'left out: a path of your host';
const changes = [
  { at: 'haproxy.cfg:3', was: 'chroot /var/lib/haproxy', why: PATH },
  { at: 'haproxy.cfg:28', was: 'bind 10.0.0.9:5000', why: 'changed: the address of the container' },
  { at: 'haproxy.cfg:7', was: 'stats socket /run/<a>', why: PATH },
];

describe("what differs from a user's configuration", () => {
  it('is in the reports, and only there where there is any', () => {
    const { result, events } = exampleRun();
    const changed = { ...result, changes };
    const page: typeof renderMarkdown = (run, seen) => renderHtml(run, seen, { reproduce: 'again' });
    for (const render of [renderMarkdown, page]) {
      expect(render(changed, events)).toContain('3 differences from your configuration');
      expect(render(changed, events)).toContain('/run/&lt;a&gt;');
      expect(render(result, events)).not.toContain('from your configuration');
    }
  });
});
