import { z } from 'zod';
import { markdownTable } from './readme-sections.js';

/** The reference tables of the manual, from scenarios/schema.json. */

interface Property {
  description?: string | undefined;
  default?: unknown;
  /** What holds for an expectation that is left out, and has no default value. */
  ifAbsent?: string | undefined;
  const?: unknown;
  enum?: unknown[] | undefined;
  minimum?: number | undefined;
  maximum?: number | undefined;
  anyOf?: Property[] | undefined;
  oneOf?: Property[] | undefined;
  items?: Property | undefined;
  properties?: Record<string, Property> | undefined;
  required?: string[] | undefined;
}

const propertySchema: z.ZodType<Property> = z.lazy(() =>
  z.looseObject({
    description: z.string().optional(),
    enum: z.array(z.unknown()).optional(),
    minimum: z.number().optional(),
    maximum: z.number().optional(),
    anyOf: z.array(propertySchema).optional(),
    oneOf: z.array(propertySchema).optional(),
    items: propertySchema.optional(),
    properties: z.record(z.string(), propertySchema).optional(),
    required: z.array(z.string()).optional(),
  }),
);

/** Fields of every fault step; the text describes them once. */
const OF_EVERY_FAULT = ['fault', 'target', 'hold', 'id', 'seed', 'optional', 'repeat'];

export interface ReferenceTables {
  faults: string;
  expectations: string;
  settings: string;
}

/** @throws ZodError if `schema` is no JSON schema. */
export function referenceTables(schema: unknown): ReferenceTables {
  const { properties = {} } = propertySchema.parse(schema);
  const steps = properties['steps']?.items?.anyOf ?? [];
  const faults = steps.flatMap(({ oneOf, anyOf }) => oneOf ?? anyOf ?? []);
  const described = new Set<string>();
  const faultRows = faults.map(({ properties: of = {} }) => {
    const parameters = Object.entries(of).filter(([name]) => !OF_EVERY_FAULT.includes(name));
    const listed = parameters.map(([name, property]) => {
      const text = describeParameter(name, property);
      if (described.has(text)) return `**\`${name}\`**, as above`;
      described.add(text);
      return text;
    });
    return [`\`${String(of['fault']?.const)}\``, of['fault']?.description ?? '', listed.join('<br>')];
  });
  const expectations = properties['expect'] ?? {};
  const expectationRows = Object.entries(expectations.properties ?? {}).map(([name, property]) => {
    const withoutDefault = expectations.required?.includes(name)
      ? 'must be given'
      : (property.ifAbsent ?? 'not checked');
    // Only `audit` and `drill` write that key. An editor shows its parts from the schema.
    const parts = name === 'drill' ? ['see [the schema](../../scenarios/schema.json)'] : partsOf(property);
    const values = [valuesOf(property), ...parts].filter(Boolean).join('<br>');
    return [`\`${name}\``, property.description ?? '', values, defaultOf(property) || withoutDefault];
  });
  const spellings = Object.entries(properties['stack']?.properties?.['settings']?.properties ?? {});
  // The text explains the spelling with underscores once.
  const settings = spellings.filter(([name]) => !name.includes('_'));
  return {
    faults: markdownTable(['fault', 'what it does', 'parameters'], faultRows),
    expectations: markdownTable(['expectation', 'meaning', 'values', 'default'], expectationRows),
    settings: markdownTable(
      ['setting', 'meaning'],
      settings.map(([name, { description = '' }]) => [`\`${name}\``, description]),
    ),
  };
}

/** "`grace` (default 60s) How long …", with the allowed values if they are limited. */
function describeParameter(name: string, property: Property): string {
  const preset = defaultOf(property);
  const values = [valuesOf(property), preset && `default ${preset}`].filter(Boolean).join('; ');
  return `**\`${name}\`**${values && ` (${values})`} ${property.description ?? ''}`.trim();
}

/** The parts of a value that is an object, or may be one. */
function partsOf({ properties = {}, anyOf = [] }: Property): string[] {
  const parts = [properties, ...anyOf.map((one) => one.properties ?? {})].flatMap((one) => Object.entries(one));
  return parts.map(([name, property]) => describeParameter(name, property));
}

function valuesOf({ enum: words, const: only, anyOf = [] }: Property): string {
  const all = [...(only === undefined ? [] : [only]), ...(words ?? []), ...anyOf.flatMap((one) => one.enum ?? [])];
  // The text lists the roles once.
  if (all.includes('any-replica')) return 'a [target](steps.md#targets)';
  return all.map((word) => `\`${String(word)}\``).join(', ');
}

function defaultOf({ default: preset }: Property): string {
  if (preset === undefined || (Array.isArray(preset) && preset.length === 0)) return '';
  return `\`${typeof preset === 'string' ? preset : JSON.stringify(preset)}\``;
}
