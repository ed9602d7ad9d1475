/** The kinds of activity that the cluster showed around one request, and in equally long times without a request. */
export interface Trial {
  withRequest: ReadonlySet<string>;
  without: readonly ReadonlySet<string>[];
}

/** Four requests in a row reach this, if their activity is absent from five times after each. */
const MOST_CHANCE = 1e-4;
/** Until it is proven, a kind that beats this is worth a further request. */
export const PROMISING_CHANCE = 0.2;

/** Whether some activity follows the requests. That of a monitoring agent or of polling is as frequent without them. */
export function followsRequests(trials: readonly Trial[], mostChance = MOST_CHANCE): boolean {
  return [...(trials.at(-1)?.withRequest ?? [])].some((kind) => {
    // A program may begin late. The silence before that says nothing about it.
    const first = trials.findIndex(({ withRequest, without }) =>
      [withRequest, ...without].some((one) => one.has(kind)),
    );
    const requests = trials.slice(first).map(({ withRequest }) => withRequest.has(kind));
    const pauses = trials.slice(first).flatMap(({ without }) => without.map((one) => one.has(kind)));
    return computeChance(requests, pauses) < mostChance;
  });
}

/** The chance that activity which ignores the requests meets so many of them: Fisher's exact test, one-sided. */
function computeChance(requests: readonly boolean[], pauses: readonly boolean[]): number {
  const hits = requests.filter(Boolean).length;
  const active = hits + pauses.filter(Boolean).length;
  let ways = 0;
  for (let count = hits; count <= Math.min(active, requests.length); count++)
    ways += choose(requests.length, count) * choose(pauses.length, active - count);
  return ways / choose(requests.length + pauses.length, active);
}

function choose(all: number, some: number): number {
  return some === 0 ? 1 : (choose(all - 1, some - 1) * all) / some;
}
