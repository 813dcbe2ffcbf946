// The headline of a lab experiment, in which the user predicts the answer to a question about Kafka and then watches a run.
// The headline is the question until a run has been played back. Then it is the run's outcome, and the question moves to the note below.
// An experiment can be run in several variants (sets of settings). The prediction is only about variant 0.
import type { ExperimentOutcome, ExperimentView } from '../../../../src-main/contract/views/labs.ts'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { firstAndRest } from '../../../common/monitoring/sentence.ts'
import { WithTerms } from '../with-terms.tsx'
import { texts } from './texts.ts'
import type { ExperimentRun } from './use-runs.ts'

interface ExperimentHeadProps {
  readonly experiment: ExperimentView
  /** Undefined before the first run. */
  readonly latestRun: ExperimentRun | undefined
  /** Whether the latest run is still being played back. */
  readonly isPlaying: boolean
  /** The id of the choice that the user has predicted. */
  readonly predicted: string | undefined
  /** The outcome of the first completed run. Its `choice` is the id of the correct choice. */
  readonly answer: ExperimentOutcome | undefined
}

export function ExperimentHead({ experiment, latestRun, isPlaying, predicted, answer }: ExperimentHeadProps) {
  const settingText = experiment.variants[latestRun?.variant ?? 0]?.setting ?? ''
  const question = <WithTerms>{experiment.question}</WithTerms>
  const isPredictedVariant = latestRun?.variant === 0
  const predictedText = experiment.choices.find(({ id }) => id === predicted)?.text ?? ''
  const outcome = isPlaying ? undefined : latestRun?.outcome
  if (outcome === undefined) {
    const note = (
      <>
        {settingText} {isPredictedVariant && isPlaying && <b>{texts.expects(predictedText)}</b>}
      </>
    )
    return <PageHead tone="muted" isTitle wraps main={question} rest="" note={note} />
  }
  const verdict = answer?.choice === predicted ? texts.right : texts.wrong(predictedText)
  const note = (
    <>
      {question} {settingText} {isPredictedVariant && <b>{verdict}</b>}
    </>
  )
  // The outcome's first sentence is the headline's `main` text, and the other sentences are its `rest`.
  return <PageHead tone="muted" isTitle wraps {...firstAndRest(outcome.text)} note={note} />
}
