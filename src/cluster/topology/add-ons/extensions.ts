import { z } from 'zod';
import {
  extensionName,
  librariesOfExtensions,
  packagesOfExtensions,
  similarExtensions,
  suitesOfExtension,
} from '../../../infra/images/extensions.js';
import { extensionPackage } from '../../../infra/images/extra-packages.js';
import { isBuiltInLocale, isPackagedLocale, LOCALES_PACKAGE } from '../../../infra/images/locales.js';
import { changeNodes, defineAddOn } from './add-on.js';

/** The packages are part of the image's name, of which Docker takes 255 characters. The rest is for other add-ons. */
const MOST_NAME_LENGTH = 170;

/** A name, or a list of names; always a list after parsing. */
function names(error: string, name: z.ZodType<string, string>) {
  return z.union([name.transform((one) => [one]), z.array(name).min(1, { error })], { error });
}

const EXTENSION = 'expected an extension that Debian packages';
const extension = z
  .string({ error: EXTENSION })
  .overwrite(extensionName)
  .refine((name) => suitesOfExtension(name).length > 0, {
    error: ({ input }) => `${EXTENSION}, such as ${similarExtensions(String(input)) || 'postgis or vector'}`,
  });

export const extensions = defineAddOn({
  schema: names(`${EXTENSION}, or a list of them`, extension).describe(
    'Extensions to install on each PostgreSQL node: [postgis, vector]. Those that `data` creates are found anyway.',
  ),
  problem: (_topology, chosen) => {
    const packages = packagesOfExtensions(chosen);
    if (packages.map(extensionPackage).join('.').length <= MOST_NAME_LENGTH) return null;
    return `expected about ten packages of extensions at most, got ${packages.length}: ${packages.join(', ')}`;
  },
  apply: (plan, chosen) => {
    const libraries = librariesOfExtensions(chosen);
    const parameters = {
      shared_preload_libraries: libraries.join(','),
      // pg_cron can be created in one database only.
      ...(libraries.includes('pg_cron') && { 'cron.database_name': plan.topology.accounts.app.database }),
    };
    const change = {
      packages: packagesOfExtensions(chosen).map(extensionPackage),
      ...(libraries.length > 0 && { patroni: { bootstrap: { dcs: { postgresql: { parameters } } } } }),
    };
    return { ...changeNodes(plan, 'patroni', () => change), topology: { ...plan.topology, extensions: chosen } };
  },
});

const LOCALE = 'expected a locale of glibc, such as de_DE.UTF-8';
const locale = z
  .string({ error: LOCALE })
  .refine((name) => isPackagedLocale(name) || isBuiltInLocale(name), { error: LOCALE });

export const locales = defineAddOn({
  schema: names(`${LOCALE}, or a list of them`, locale).describe(
    'Locales to install on each PostgreSQL node: [de_DE.UTF-8]. Those that `data` uses are found anyway.',
  ),
  apply: (plan, chosen) =>
    changeNodes(plan, 'patroni', () => ({
      script: 'locales',
      packages: chosen.every(isBuiltInLocale) ? [] : [LOCALES_PACKAGE],
      service: { environment: { CHAOS_LOCALES: chosen.join(' ') } },
    })),
});
