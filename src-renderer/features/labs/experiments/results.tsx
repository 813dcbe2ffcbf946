import { Play } from 'lucide-react'
import type { ExperimentView, Picture } from '../../../../src-main/contract/views/labs.ts'
import { Button } from '../../../widgets/button.tsx'
import styles from './experiment-page.module.css'
import { PictureView } from './picture.tsx'
import { texts } from './texts.ts'
import type { Run, TimedStep } from './use-runs.ts'

interface ResultsProps {
  readonly experiment: ExperimentView
  /** Newest last. */
  readonly runs: readonly Run[]
  /** The step of the newest run whose picture is shown. */
  readonly step: number
  readonly isBusy: boolean
  /** Undefined until the first run has been shown. */
  readonly onRun: ((variant: number) => void) | undefined
}

/** All settings one below the other, each with what its run left behind. */
export function Results({ experiment, runs, step, isBusy, onRun }: ResultsProps) {
  const variants = onRun === undefined ? experiment.variants.slice(0, 1) : experiment.variants
  return (
    <div className={styles.results}>
      {variants.map(({ title, setting }, variant) => {
        const run = runs.find(it => it.variant === variant)
        const isLatest = run !== undefined && run === runs.at(-1)
        return (
          <section key={title} className={styles.result} aria-label={texts.picture(title)} data-latest={isLatest}>
            <div>
              <h3>{title}</h3>
              {onRun !== undefined && (
                <Button
                  tone={run === undefined ? 'plain' : 'quiet'}
                  aria-label={`${run === undefined ? texts.run : texts.again}: ${title}`}
                  onClick={() => onRun(variant)}
                >
                  <Play aria-hidden />
                  {run === undefined ? texts.run : texts.again}
                </Button>
              )}
            </div>
            <div>
              {run === undefined ? (
                <p className="muted">{setting}</p>
              ) : (
                <PictureView picture={pictureAt(run.steps, isLatest ? step : run.steps.length - 1)} />
              )}
              {run?.outcome !== undefined && !(isLatest && isBusy) && <p>{run.outcome.text}</p>}
            </div>
          </section>
        )
      })}
    </div>
  )
}

const pictureAt = (steps: readonly TimedStep[], index: number): Picture =>
  steps.slice(0, index + 1).findLast(step => step.picture !== undefined)?.picture ?? []
