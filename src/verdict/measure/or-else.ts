/** Returns `otherwise` if a part of the result crashes; the check that needs the part reports it. */
export function orElse<T>(make: () => T, otherwise: T): T {
  try {
    return make();
  } catch {
    return otherwise;
  }
}
