import { useState } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/button.tsx'
import { Page } from '../../widgets/layout.tsx'
import { Banner, EmptyState, Loaded } from '../../widgets/states.tsx'
import { consumerLab } from './consumer/consumer-lab.tsx'
import { ExperimentPage } from './experiments/experiment-page.tsx'
import type { LabWithPage } from './lab-entry.ts'
import { ListOfLabs } from './list-of-labs.tsx'
import { producerLab } from './producer/producer-lab.tsx'
import { texts } from './texts.ts'

/** Labs with their own page. Add new ones here. Experiments are not listed here, because they come from the main process. */
const labs: readonly LabWithPage[] = [producerLab, consumerLab]

/** The list of labs, or the lab with this name. */
export function LabsPage({ lab }: { readonly lab?: string }) {
  const { data: cluster } = useLatest('labs.cluster', {})
  const experiments = useCall('labs.experiments', {})
  /** What somebody expects who has answered a question in the list. */
  const [answer, setAnswer] = useState<{ readonly lab: string; readonly choice: string } | null>(null)
  const entry = labs.find(({ name }) => name === lab)
  const title = entry?.title ?? experiments.data?.find(({ name }) => name === lab)?.title
  const open = (name: string, choice?: string) => {
    setAnswer(choice === undefined ? null : { lab: name, choice })
    openPage({ kind: 'labs', lab: name })
  }
  return (
    <Page label={title ?? texts.title}>
      {typeof cluster?.failure === 'string' && <Banner tone="bad">{texts.notStarted(cluster.failure)}</Banner>}
      {entry === undefined ? (
        <Loaded state={experiments}>
          {known => {
            if (lab === undefined)
              return (
                <ListOfLabs
                  labs={labs}
                  experiments={known}
                  clusterText={texts.cluster[cluster?.state ?? 'starting']}
                  onOpen={open}
                />
              )
            const experiment = known.find(({ name }) => name === lab)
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
                all={known}
                expected={answer?.lab === lab ? answer.choice : undefined}
                onOpen={open}
              />
            )
          }}
        </Loaded>
      ) : (
        <entry.content />
      )}
    </Page>
  )
}
