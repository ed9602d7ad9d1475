import { fileURLToPath } from 'node:url';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { copyLinkedFiles, linkToFiles } from './linked-files.js';
import { readSidebar } from './sidebar.js';

const docs = fileURLToPath(new URL('../../docs', import.meta.url));

/** Vite looks for Vue beside the pages, which are outside this package. Node finds it when it renders them. */
const findVue = {
  name: 'find-vue',
  enforce: 'pre',
  resolveId: (id, _importer, { ssr }) => (ssr && /^vue($|\/)/.test(id) ? { id, external: true } : null),
};

export default defineConfig({
  title: 'patroni-chaos',
  description: 'The manual of patroni-chaos, which tests the failover of Patroni clusters',
  srcDir: docs,
  outDir: 'dist',
  rewrites: { 'README.md': 'index.md' },
  markdown: {
    // Reports print links with the anchors that GitHub gives these headings.
    anchor: { slugify: (heading) => slug(heading) },
    attrs: { disable: true },
    config: (markdown) => {
      linkToFiles(markdown, docs);
      // Vue would evaluate the {{ variables }} of Ansible.
      const renderCode = markdown.renderer.rules.code_inline;
      markdown.renderer.rules.code_inline = (...parts) => renderCode(...parts).replace('<code', '<code v-pre');
    },
  },
  vite: { plugins: [findVue], build: { chunkSizeWarningLimit: 2000 } },
  buildEnd: ({ outDir }) => copyLinkedFiles(outDir),
  themeConfig: {
    sidebar: readSidebar(docs),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          // These functions are copied into the page as text, so they can use no variable of this file.
          options: {
            processTerm: (term) =>
              /^(a|an|the|is|are|do|does|how|what|my|i|to|of|in|on|with|s)$/i.test(term) ? null : term.toLowerCase(),
          },
          searchOptions: { boostDocument: (id) => (id.startsWith('/guides/') ? 1.5 : 1) },
        },
      },
    },
  },
});
