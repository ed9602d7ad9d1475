import { z } from 'zod';
import { oneOf } from '../../../core/nearest.js';

/** The schema of an add-on whose options all have defaults: `true` stands for those. */
export function switchOr<Options extends z.ZodObject>(options: Options) {
  const error = `expected true, false or a map with ${oneOf(Object.keys(options.shape))}`;
  return z.union([options, z.boolean().transform((isOn) => isOn && options.parse({}))], { error });
}
