// The Labs page teaches Kafka on a cluster of its own. There are two kinds of lab. An *experiment* asks a question, lets the user predict
// the answer, and then runs to show what really happens. An *interactive lab* lets the user operate a producer or consumers freely.
import { Check } from 'lucide-react'
import { useState, type CSSProperties } from 'react'
import type { ExperimentArea, ExperimentView } from '../../../src-main/contract/views/labs.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Page, Stack } from '../../widgets/layout/layout.tsx'
import { Banner, EmptyState, Loaded } from '../../widgets/display/states.tsx'
import { consumerLab } from './consumer/consumer-lab.tsx'
import { ExperimentPage } from './experiments/experiment-page.tsx'
import { Prediction } from './experiments/prediction.tsx'
import type { InteractiveLab } from './lab-bar.tsx'
import styles from './list-of-labs.module.css'
import { producerLab } from './producer/producer-lab.tsx'
import { texts } from './texts.ts'
import { useAnswered } from './use-answered.ts'

/** Register new interactive labs here. Experiments are not listed, because they come from the main process. */
const labs: readonly InteractiveLab[] = [producerLab, consumerLab]

/** Shows the named lab, or else the list of labs. */
export function LabsPage({ lab }: { readonly lab?: string }) {
  const { data: cluster } = useLatest('labs.cluster', {})
  const experiments = useCall('labs.experiments', {})
  /** The prediction that the user made for a question in the list. */
  const [prediction, setPrediction] = useState<{ readonly lab: string; readonly choice: string } | null>(null)
  const interactiveLab = labs.find(({ name }) => name === lab)
  const title = interactiveLab?.title ?? experiments.data?.find(({ name }) => name === lab)?.title
  const open = (name: string, choice?: string) => {
    setPrediction(choice === undefined ? null : { lab: name, choice })
    openPage({ kind: 'labs', lab: name })
  }
  return (
    <Page label={title ?? texts.title}>
      {typeof cluster?.failure === 'string' && <Banner tone="bad">{texts.notStarted(cluster.failure)}</Banner>}
      {interactiveLab === undefined ? (
        <Loaded state={experiments}>
          {loadedExperiments => {
            if (lab === undefined)
              return (
                <ListOfLabs
                  labs={labs}
                  experiments={loadedExperiments}
                  clusterText={texts.cluster[cluster?.state ?? 'starting']}
                  onOpen={open}
                />
              )
            const experiment = loadedExperiments.find(({ name }) => name === lab)
            if (experiment === undefined)
              return (
                <EmptyState
                  title={texts.noSuchLab}
                  actions={<Button onClick={() => openPage({ kind: 'labs' })}>{texts.all}</Button>}
                />
              )
            return (
              <ExperimentPage
                key={lab}
                experiment={experiment}
                all={loadedExperiments}
                expected={prediction?.lab === lab ? prediction.choice : undefined}
                onOpen={open}
              />
            )
          }}
        </Loaded>
      ) : (
        <interactiveLab.content />
      )}
    </Page>
  )
}

interface ListProps {
  readonly labs: readonly InteractiveLab[]
  readonly experiments: readonly ExperimentView[]
  readonly clusterText: string
  /** If a choice is passed, the experiment starts immediately. */
  readonly onOpen: (lab: string, choice?: string) => void
}

/** Shows the next unanswered question, then all experiments by chapter, and the interactive labs. */
function ListOfLabs({ labs, experiments, clusterText, onOpen }: ListProps) {
  const [answered] = useAnswered()
  const next = experiments.find(({ name }) => !answered.includes(name))
  const chapters = [...new Set(experiments.map(({ area }) => area))]
  return (
    <Stack>
      {next === undefined ? (
        <div className={styles.next}>
          <Headline tone="good" {...texts.allDone} isTitle />
        </div>
      ) : (
        <NextQuestion
          experiment={next}
          breadcrumb={answered.length === 0 ? texts.start : texts.next(texts.areas[next.area])}
          onOpen={onOpen}
        />
      )}
      <div className={styles.chapters}>
        {chapters.map(area => (
          <Chapter
            key={area}
            area={area}
            answered={answered}
            onOpen={onOpen}
            experiments={experiments.filter(it => it.area === area)}
            next={next?.name}
          />
        ))}
      </div>
      <section className={styles.labs} aria-label={texts.explore}>
        {labs.map(lab => (
          <button key={lab.name} type="button" className={styles.lab} onClick={() => onOpen(lab.name)}>
            <svg viewBox="0 0 64 36" aria-hidden>
              {lab.drawing}
            </svg>
            <b>{lab.title}</b>
            <span className="muted">{lab.answers}</span>
          </button>
        ))}
        <p className="muted">
          {texts.what} <span className="faint">{clusterText}.</span>
        </p>
      </section>
    </Stack>
  )
}

/** Shows an experiment's question with its choices, and its `actors`: the clients and brokers that take part. */
const NextQuestion = ({
  experiment,
  breadcrumb,
  onOpen,
}: Pick<ListProps, 'onOpen'> & { readonly experiment: ExperimentView; readonly breadcrumb: string }) => (
  <section className={styles.next} aria-label={breadcrumb}>
    <div className={styles.question}>
      <p className="muted">{breadcrumb}</p>
      <Headline tone="muted" main={experiment.question} rest="" isTitle wraps />
      <p className={styles.setting}>{experiment.variants[0]?.setting}</p>
      <Prediction choices={experiment.choices} onPredict={choice => onOpen(experiment.name, choice)} />
    </div>
    <ul className={styles.cast} aria-hidden>
      {experiment.actors.map(actor => (
        <li key={actor}>{actor}</li>
      ))}
    </ul>
  </section>
)

interface ChapterProps extends Pick<ListProps, 'experiments' | 'onOpen'> {
  readonly area: ExperimentArea
  /** The names of the experiments that the user has answered. */
  readonly answered: readonly string[]
  /** The name of the first unanswered experiment. */
  readonly next: string | undefined
}

/** Lists the experiments of one subject area, below a progress bar. */
function Chapter({ area, experiments, answered, next, onOpen }: ChapterProps) {
  const answeredFraction = experiments.filter(({ name }) => answered.includes(name)).length / experiments.length
  return (
    <section aria-label={texts.areas[area]}>
      <div
        className={styles.path}
        data-begun={answeredFraction > 0}
        data-next={experiments.some(({ name }) => name === next)}
        style={{ '--done': `${answeredFraction * 100}%` } as CSSProperties}
      />
      <h2 className={styles.chapter}>{texts.areas[area]}</h2>
      <ul>
        {experiments.map(({ name, title, question }) => (
          <li key={name}>
            <button
              type="button"
              className={styles.entry}
              data-done={answered.includes(name)}
              aria-current={name === next ? 'step' : undefined}
              title={question}
              onClick={() => onOpen(name)}
            >
              {answered.includes(name) ? <Check size={14} aria-label={texts.done} /> : <i aria-hidden />}
              <span>{title}</span>
            </button>
          </li>
        ))}
      </ul>
    </section>
  )
}
