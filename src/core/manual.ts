/** How a text names a page of the manual: docs/reference/rules.md#asynchronous. */
export const MANUAL_PAGE: RegExp = /(?<![\w/.-])(docs\/(?:guides|reference)\/[\w/-]+\.md(?:#[\w-]+)?)/g;

/** Makes each page that a text names a path into the package at `packageFolder`, so that it opens outside the clone. */
export function resolveManual(text: string, packageFolder = '.'): string {
  return packageFolder === '.' ? text : text.replaceAll(MANUAL_PAGE, (page) => `${packageFolder}/${page}`);
}
