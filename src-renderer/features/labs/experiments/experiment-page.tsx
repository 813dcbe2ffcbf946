// The page of a lab experiment. The user predicts the answer to a question about Kafka, and then watches a run that shows it.
// An experiment has variants (sets of settings, identified by index). The prediction is about variant 0, and the others can be run later.
import { Play } from 'lucide-react'
import { useEffect, useState } from 'react'
import type { ExperimentOutcome, ExperimentView } from '../../../../src-main/contract/views/labs.ts'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { firstAndRest } from '../../../common/monitoring/sentence.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Section, Shelf, Stack } from '../../../widgets/layout/layout.tsx'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import { FailureText } from '../../../widgets/display/states.tsx'
import { LabBar } from '../lab-bar.tsx'
import { texts as labTexts } from '../texts.ts'
import { useAnswered } from '../use-answered.ts'
import { WithTerms } from '../with-terms.tsx'
import styles from './experiment-page.module.css'
import { Outcomes } from './outcomes.tsx'
import { Prediction } from './prediction.tsx'
import { texts } from './texts.ts'
import { StepTimeline } from './timeline.tsx'
import { useRuns, type ExperimentRun } from './use-runs.ts'

interface PageProps {
  readonly experiment: ExperimentView
  /** All experiments, in the order of the lab list. */
  readonly all: readonly ExperimentView[]
  /** The user's prediction, if it was already made in the lab list. The run then starts immediately. */
  readonly expected: string | undefined
  readonly onOpen: (lab: string) => void
}

/** Shows the question or its answer, a step-by-step timeline, and the result of each variant. */
export function ExperimentPage({ experiment, all, expected, onOpen }: PageProps) {
  // `series` lists the variants that are being run one after another. It is empty while nothing is running.
  const { runs, series, start, stop } = useRuns(experiment.name)
  const latestRun = runs.at(-1)
  const playback = usePlayback(latestRun)
  const isBusy = latestRun !== undefined && !playback.isOver
  const { predicted, predict, answer } = usePrediction(experiment.name, expected, {
    start,
    outcome: isBusy ? undefined : latestRun?.outcome,
  })
  const [clickedStep, setClickedStep] = useState<{ readonly run: number; readonly step: number } | undefined>(undefined)
  // The newest visible step is selected, unless playback is over and the user has clicked a step of this run.
  const usesClickedStep = clickedStep !== undefined && clickedStep.run === latestRun?.id && playback.isOver
  const selectedStep = usesClickedStep ? clickedStep.step : playback.shown - 1
  const next = all[all.indexOf(experiment) + 1]
  const chapter = all.filter(({ area }) => area === experiment.area)
  return (
    <>
      <LabBar breadcrumb={labTexts.breadcrumb(labTexts.areas[experiment.area], chapter.indexOf(experiment) + 1, chapter.length)}>
        <span className="muted" role="status">
          {series.length > 1 && texts.progress(series.indexOf(latestRun?.variant ?? 0) + 1, series.length)}
        </span>
        {series.length > 0 && <Button onClick={stop}>{texts.stop}</Button>}
        {series.length === 0 && isBusy && <Button onClick={() => playback.skip()}>{texts.skip}</Button>}
        {answer !== undefined && !isBusy && series.length === 0 && experiment.variants.length > 1 && (
          <Button onClick={() => void start(...experiment.variants.keys())}>
            <Play aria-hidden />
            {texts.runAll}
          </Button>
        )}
        {answer !== undefined && next !== undefined && (
          <Button tone="primary" onClick={() => onOpen(next.name)}>
            {texts.next(next.title)}
          </Button>
        )}
      </LabBar>
      <Stack>
        <Head experiment={experiment} latest={latestRun} isBusy={isBusy} predicted={predicted} answer={answer} />
        <div className={styles.stage}>
          {latestRun?.failure !== undefined && <FailureText failure={latestRun.failure} />}
          {answer === undefined && !isBusy && <Prediction choices={experiment.choices} onPredict={predict} />}
          <StepTimeline
            label={texts.steps(experiment.variants[latestRun?.variant ?? 0]?.title ?? '')}
            actors={experiment.actors}
            steps={latestRun?.steps.slice(0, playback.shown) ?? []}
            waiting={isBusy ? texts.starting : texts.empty}
            selected={selectedStep}
            onSelect={index => setClickedStep({ run: latestRun?.id ?? 0, step: index })}
          />
        </div>
        {latestRun !== undefined && (
          <Shelf>
            <div className={styles.below}>
              <Outcomes
                experiment={experiment}
                runs={runs}
                series={series}
                step={selectedStep}
                isBusy={isBusy}
                onRun={answer === undefined ? undefined : variant => void start(variant)}
              />
              {answer !== undefined && !isBusy && <Explanation experiment={experiment} variant={latestRun.variant} />}
            </div>
          </Shelf>
        )}
      </Stack>
    </>
  )
}

/** Tracks the user's prediction, and starts the first run. `answer` is the outcome of that run, once it has been played back. */
function usePrediction(
  name: string,
  expected: string | undefined,
  { start, outcome }: { readonly start: (variant: number) => Promise<void>; readonly outcome: ExperimentOutcome | undefined },
) {
  const [predicted, setPredicted] = useState(expected)
  const [answer, setAnswer] = useState<ExperimentOutcome | undefined>(undefined)
  if (answer === undefined && outcome !== undefined) setAnswer(outcome)
  useEffect(() => {
    if (expected !== undefined) void start(0)
  }, [expected, start])
  const [, markAnswered] = useAnswered()
  const isAnswered = answer !== undefined
  useEffect(() => {
    if (isAnswered) markAnswered(name)
  }, [isAnswered, markAnswered, name])
  const predict = (choice: string) => {
    setPredicted(choice)
    void start(0)
  }
  return { predicted, predict, answer }
}

interface HeadProps {
  readonly experiment: ExperimentView
  readonly latest: ExperimentRun | undefined
  readonly isBusy: boolean
  readonly predicted: string | undefined
  readonly answer: ExperimentOutcome | undefined
}

/** The headline is the question until a run has been played back, and then its outcome, with a verdict on the prediction. */
function Head({ experiment, latest: latestRun, isBusy, predicted, answer }: HeadProps) {
  const setting = experiment.variants[latestRun?.variant ?? 0]?.setting ?? ''
  const question = <WithTerms>{experiment.question}</WithTerms>
  // The prediction is about the first variant.
  const isFirstVariant = latestRun?.variant === 0
  const predictedText = experiment.choices.find(({ id }) => id === predicted)?.text ?? ''
  if (isBusy || latestRun?.outcome === undefined)
    return (
      <PageHead
        tone="muted"
        isTitle
        wraps
        main={question}
        rest=""
        note={
          <>
            {setting} {isFirstVariant && isBusy && <b>{texts.expects(predictedText)}</b>}
          </>
        }
      />
    )
  const verdict = answer?.choice === predicted ? texts.right : texts.wrong(predictedText)
  return (
    <PageHead
      tone="muted"
      isTitle
      wraps
      {...firstAndRest(latestRun.outcome.text)}
      note={
        <>
          {question} {setting} {isFirstVariant && <b>{verdict}</b>}
        </>
      }
    />
  )
}

const Explanation = ({ experiment, variant }: { readonly experiment: ExperimentView; readonly variant: number }) => (
  <Section title={texts.why}>
    {[experiment.variants[variant]?.why ?? '', experiment.why].map(text => (
      <p key={text} className={styles.why}>
        <WithTerms>{text}</WithTerms>
      </p>
    ))}
  </Section>
)

/** The delay between steps. Brokers are too fast to follow, so playback is slowed down. */
const stepMs = 650

interface Playback {
  /** The number of visible steps. */
  readonly shown: number
  /** Whether the run has ended and all steps are visible. */
  readonly isOver: boolean
  /** Immediately shows all steps received so far. */
  skip(): void
}

function usePlayback(run: ExperimentRun | undefined): Playback {
  const [{ id, shown }, setShown] = useState({ id: 0, shown: 0 })
  const stepCount = run?.steps.length ?? 0
  const runId = run?.id ?? 0
  // The stored count may be that of an earlier run. A new run starts with no steps shown.
  const shownCount = id === runId ? shown : 0
  useEffect(() => {
    if (shownCount >= stepCount) return undefined
    const isMotionReduced = prefersReducedMotion()
    const next = { id: runId, shown: isMotionReduced ? stepCount : shownCount + 1 }
    const timer = setTimeout(() => setShown(next), shownCount === 0 || isMotionReduced ? 0 : stepMs)
    return () => clearTimeout(timer)
  }, [shownCount, stepCount, runId])
  const skip = () => setShown({ id: runId, shown: stepCount })
  return { shown: shownCount, skip, isOver: run !== undefined && run.state !== 'running' && shownCount >= stepCount }
}
