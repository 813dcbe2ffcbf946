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
  readonly all: readonly ExperimentView[]
  /** The user's prediction, if it was already made in the lab list. The run then starts immediately. */
  readonly expected: string | undefined
  readonly onOpen: (lab: string) => void
}

/** Shows the question or its answer, a step-by-step timeline, and the result of each variant. */
export function ExperimentPage({ experiment, all, expected, onOpen }: PageProps) {
  const { runs, series, start, stop } = useRuns(experiment.name)
  const latest = runs.at(-1)
  const playback = usePlayback(latest)
  const isBusy = latest !== undefined && !playback.isOver
  const { predicted, predict, answer } = usePrediction(experiment.name, expected, {
    start,
    outcome: isBusy ? undefined : latest?.outcome,
  })
  const [chosen, setChosen] = useState<{ readonly run: number; readonly step: number } | undefined>(undefined)
  const step = chosen !== undefined && chosen.run === latest?.id && playback.isOver ? chosen.step : playback.shown - 1
  const next = all[all.indexOf(experiment) + 1]
  const chapter = all.filter(({ area }) => area === experiment.area)
  return (
    <>
      <LabBar breadcrumb={labTexts.breadcrumb(labTexts.areas[experiment.area], chapter.indexOf(experiment) + 1, chapter.length)}>
        <span className="muted" role="status">
          {series.length > 1 && texts.progress(series.indexOf(latest?.variant ?? 0) + 1, series.length)}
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
        <Head experiment={experiment} latest={latest} isBusy={isBusy} predicted={predicted} answer={answer} />
        <div className={styles.stage}>
          {latest?.failure !== undefined && <FailureText failure={latest.failure} />}
          {answer === undefined && !isBusy && <Prediction choices={experiment.choices} onPredict={predict} />}
          <StepTimeline
            label={texts.steps(experiment.variants[latest?.variant ?? 0]?.title ?? '')}
            actors={experiment.actors}
            steps={latest?.steps.slice(0, playback.shown) ?? []}
            waiting={isBusy ? texts.starting : texts.empty}
            selected={step}
            onSelect={index => setChosen({ run: latest?.id ?? 0, step: index })}
          />
        </div>
        {latest !== undefined && (
          <Shelf>
            <div className={styles.below}>
              <Outcomes
                experiment={experiment}
                runs={runs}
                series={series}
                step={step}
                isBusy={isBusy}
                onRun={answer === undefined ? undefined : variant => void start(variant)}
              />
              {answer !== undefined && !isBusy && <Explanation experiment={experiment} variant={latest.variant} />}
            </div>
          </Shelf>
        )}
      </Stack>
    </>
  )
}

/** Tracks the user's prediction, and the outcome of the first run once it has been played back. */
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

function Head({ experiment, latest, isBusy, predicted, answer }: HeadProps) {
  const setting = experiment.variants[latest?.variant ?? 0]?.setting ?? ''
  const question = <WithTerms>{experiment.question}</WithTerms>
  // The prediction is about the first variant.
  const isFirst = latest?.variant === 0
  const expected = experiment.choices.find(({ id }) => id === predicted)?.text ?? ''
  if (isBusy || latest?.outcome === undefined)
    return (
      <PageHead
        tone="muted"
        isTitle
        wraps
        main={question}
        rest=""
        note={
          <>
            {setting} {isFirst && isBusy && <b>{texts.expects(expected)}</b>}
          </>
        }
      />
    )
  const verdict = answer?.choice === predicted ? texts.right : texts.wrong(expected)
  return (
    <PageHead
      tone="muted"
      isTitle
      wraps
      {...firstAndRest(latest.outcome.text)}
      note={
        <>
          {question} {setting} {isFirst && <b>{verdict}</b>}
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
  const count = run?.steps.length ?? 0
  const runId = run?.id ?? 0
  const current = id === runId ? shown : 0
  useEffect(() => {
    if (current >= count) return undefined
    const isMotionReduced = prefersReducedMotion()
    const next = { id: runId, shown: isMotionReduced ? count : current + 1 }
    const timer = setTimeout(() => setShown(next), current === 0 || isMotionReduced ? 0 : stepMs)
    return () => clearTimeout(timer)
  }, [current, count, runId])
  const skip = () => setShown({ id: runId, shown: count })
  return { shown: current, skip, isOver: run !== undefined && run.state !== 'running' && current >= count }
}
