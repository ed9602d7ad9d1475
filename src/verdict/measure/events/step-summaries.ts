import type { StepStage } from '../../../history/step-stage.js';

/** What run.json says about a step that is no fault, on one node. */
export interface StepSummary extends Pick<StepStage, 'name' | 'label' | 'node' | 'effect' | 'problem' | 'diedEarly'> {
  beganAtMs: number;
  /** Null, like `outcome`: the run ended first. */
  endedAtMs: number | null;
  outcome: string | null;
  /** The outcome of its undo; null: none ran. */
  undone: string | null;
  /** What the scenario expected; null unless an outcome differs. */
  missed: string | null;
}

/** In the order of their beginning; nothing for a run without such steps. */
export function stepsIn(stages: readonly StepStage[]): { steps?: StepSummary[] } {
  const steps = [...Map.groupBy(stages, ({ action }) => action).values()].flatMap(
    ([began, ...later]): StepSummary[] => {
      if (!began) return [];
      const { name, label, node, effect, t } = began;
      const ended = later.find(({ stage }) => stage === 'ended');
      return [
        {
          name,
          label,
          ...(node === undefined ? {} : { node }),
          effect,
          beganAtMs: t,
          endedAtMs: ended?.t ?? null,
          outcome: ended?.outcome ?? null,
          ...(ended?.problem && { problem: ended.problem }),
          ...(ended?.diedEarly && { diedEarly: true }),
          undone: later.find(({ stage }) => stage === 'undone')?.outcome ?? null,
          missed: later.find(({ missed }) => missed !== undefined)?.missed ?? null,
        },
      ];
    },
  );
  return steps.length === 0 ? {} : { steps };
}
