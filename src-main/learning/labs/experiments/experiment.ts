// An experiment asks a question about Kafka. The user predicts the answer by picking one of its `choices`, and then watches it run on real
// brokers, in one of its `variants` (sets of settings). A run reports steps, each optionally with a picture of partitions or members,
// and ends with an outcome that names the correct choice.
import type { ExperimentItem, ExperimentOutcome, ExperimentStep, ExperimentView, Picture } from '../../../contract/views/labs.ts'
import { createBoundedQueue } from '../bounded-queue.ts'
import type { Lab } from '../lab-room.ts'
import { within, type RunTools } from '../../../local-cluster/run-tools.ts'

/** The environment of a running experiment. */
export interface Stage extends RunTools {
  /** Reports a step that has just happened. Throws if the run was cancelled, which ends the experiment. */
  report(step: ExperimentStep): void
  /** Reports a step whose picture has to be read from the brokers first. The step keeps the time of this call. */
  report(step: Omit<ExperimentStep, 'picture'>, picture: () => Promise<Picture>): Promise<void>
}

/**
 * To add an experiment, write a file like `same-key.ts`, list it in `all-experiments.ts`, and add the choice that comes true in
 * each variant to `test/integration/labs/experiments.test.ts`.
 */
export interface Experiment<Settings, Outcome> extends Omit<ExperimentView, 'choices' | 'variants'> {
  /** The text of each possible prediction, by its id. */
  readonly choices: Readonly<Record<string, string>>
  readonly variants: readonly (ExperimentView['variants'][number] & { readonly settings: Settings })[]
  /**
   * The sources that back the experiment's explanations: rules in `docs/rules`, KIPs, or the documentation of Apache Kafka classes.
   * What the run itself demonstrates needs no source, because a test asserts the outcome of each variant.
   */
  readonly basis: readonly string[]
  /** Runs the experiment on an empty cluster, which is emptied again before the next run. Resolves with what was measured. */
  run(stage: Stage, settings: Settings): Promise<Outcome>
  /** Interprets the measured outcome. This alone decides which prediction came true. */
  conclude(outcome: Outcome): ExperimentOutcome
}

export interface RunnableExperiment {
  readonly view: ExperimentView
  readonly basis: readonly string[]
  /** Returns a function that runs the variant with this index and yields its steps and outcome. Undefined if there is no such variant. */
  lab(variant: number): Lab<ExperimentItem> | undefined
}

export function experiment<Settings, Outcome>(definition: Experiment<Settings, Outcome>): RunnableExperiment {
  const { run, conclude, choices, variants, basis, ...rest } = definition
  const view = {
    ...rest,
    choices: Object.entries(choices).map(([id, text]) => ({ id, text })),
    variants: variants.map(({ title, setting, why }) => ({ title, setting, why })),
  }
  return {
    view,
    basis,
    lab(index) {
      const variant = variants[index]
      if (variant === undefined) return undefined
      return tools => streamRun(tools, async stage => conclude(await run(stage, variant.settings)))
    },
  }
}

/** Maximum number of steps in one run: far more than anyone would read. */
const stepsMax = 500
/** Time for a cancelled experiment to finish what it was doing. */
const cancelTimeoutMs = 5_000

/** Runs an experiment, and yields its steps as they are reported, followed by its outcome. */
async function* streamRun(
  tools: RunTools,
  run: (stage: Stage) => Promise<ExperimentOutcome>,
): AsyncGenerator<ExperimentItem, void> {
  const items = createBoundedQueue<ExperimentItem>(stepsMax + 1)
  const { report, reported: allStepsEmitted } = createStepReporter(
    tools.signal,
    step => void items.push({ kind: 'step', ...step }, tools.signal),
  )
  const ended = run({ ...tools, report }).then(
    async outcome => {
      await allStepsEmitted()
      void items.push({ kind: 'outcome', ...outcome }, tools.signal)
      items.end()
    },
    (error: unknown) => items.end(error),
  )
  tools.signal.addEventListener('abort', () => items.end(tools.signal.reason), { once: true })
  try {
    yield* items.read()
  } finally {
    await within(cancelTimeoutMs, ended)
  }
}

type TimedStep = ExperimentStep & { readonly atMs: number }

/** Emits steps in the order in which they were reported, even if a picture takes a while. */
function createStepReporter(signal: AbortSignal, emit: (step: TimedStep) => void) {
  const startMs = performance.now()
  let stepCount = 0
  let previousStepEmitted: Promise<void> = Promise.resolve()
  const report = (step: ExperimentStep, readPicture?: () => Promise<Picture>): Promise<void> => {
    const atMs = performance.now() - startMs
    signal.throwIfAborted()
    stepCount += 1
    if (stepCount > stepsMax) throw new RangeError(`An experiment may report ${stepsMax} steps.`)
    const pendingPicture = readPicture?.()
    const emitted = Promise.all([pendingPicture, previousStepEmitted]).then(([picture]) =>
      emit({ atMs, ...step, ...(picture === undefined ? {} : { picture }) }),
    )
    // Only the caller that reported the step gets the error. Later steps continue.
    previousStepEmitted = emitted.catch(() => undefined)
    return emitted
  }
  return { report, reported: () => previousStepEmitted }
}
