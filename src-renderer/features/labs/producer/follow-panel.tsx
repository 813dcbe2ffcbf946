import { ChevronLeft, ChevronRight, X } from 'lucide-react'
import { useScreenKeys } from '../../../widgets/input/keys.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { type FollowStep, listFollowSteps, followRecord, showStep, stopFollowing, useRecordFollowing } from './use-following.ts'
import styles from './producer-lab.module.css'
import { texts } from './texts.ts'

const words = texts.following

/** Shows step by step what happens to one record. */
export function FollowPanel() {
  const { record, step } = useRecordFollowing()
  const steps = record === undefined ? [] : listFollowSteps(record)
  const shown = steps[step]
  const totalMs = record?.acknowledged?.atMs
  useScreenKeys([
    { key: 'ArrowLeft', label: words.back, run: () => showStep(step - 1) },
    { key: 'ArrowRight', label: words.next, run: () => showStep(step + 1) },
    { key: 'Escape', label: words.close, run: stopFollowing },
  ])
  return (
    <section className={styles.follow} aria-label={words.label}>
      <ol className={styles.steps}>
        {steps.map((it, index) => (
          <li key={it.stage} style={{ flexGrow: 1 }}>
            <button type="button" aria-current={index === step ? 'step' : undefined} onClick={() => showStep(index)}>
              <b>{texts.stages[it.stage][0]}</b>
              <span>{timeText(it)}</span>
            </button>
          </li>
        ))}
      </ol>
      {shown !== undefined && <Step step={shown} />}
      <div className={styles.followKeys}>
        <Button onClick={() => showStep(step - 1)} disabled={step === 0}>
          <ChevronLeft aria-hidden />
          {words.back}
        </Button>
        <Button tone="primary" onClick={() => showStep(step + 1)} disabled={step >= steps.length - 1}>
          {words.next}
          <ChevronRight aria-hidden />
        </Button>
        <span className={styles.total}>{totalMs === undefined ? '' : words.total(totalMs)}</span>
        <Button onClick={() => void followRecord()}>{words.another}</Button>
        <Button tone="quiet" onClick={stopFollowing}>
          <X aria-hidden />
          {words.close}
        </Button>
      </div>
    </section>
  )
}

const timeText = ({ tookMs }: FollowStep): string =>
  tookMs === undefined ? '\u00a0' : tookMs === null ? words.waiting : words.took(tookMs)

const Step = ({ step }: { readonly step: FollowStep }) => (
  <div className={styles.step} aria-live="polite">
    <div>
      <h2>{step.title}</h2>
      <p>{step.text}</p>
    </div>
    <pre>{step.representation}</pre>
  </div>
)
