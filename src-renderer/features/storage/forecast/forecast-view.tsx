import { useState } from 'react'
import { setConfigDraft } from '../../../common/config-draft.ts'
import { useConnection, useReadOnlyReason } from '../../../common/connections.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Section, Shelf } from '../../../widgets/layout.tsx'
import { Loaded } from '../../../widgets/states.tsx'
import type { Replica } from '../replica.ts'
import { CompactionGauge } from './compaction-gauge.tsx'
import { Comparison } from './comparison.tsx'
import { Lanes } from './lanes.tsx'
import { MaintenanceButtons, type FinishedTask } from './maintenance-buttons.tsx'
import { Outcome } from './outcome.tsx'
import { RemovedRecords } from './removed-records.tsx'
import { TopicLanes } from './topic-lanes.tsx'
import { texts } from './texts.ts'
import type { TypedSettings } from './tried-settings.ts'
import { useForecasts } from './use-forecasts.ts'
import { WhatIf } from './what-if.tsx'
import styles from './forecast.module.css'
import type { ReplicaForecast, StorageForecast } from '../../../../src-main/contract/views/forecast.ts'
import { nextPassText } from './next-pass.ts'
import { keptText, nextSteps, rollText } from './next-steps.ts'

interface ForecastViewProps {
  readonly replica: Replica
  readonly partitionCount: number
}

/** What retention and compaction will do to a topic and to one replica, also under other settings, and buttons that do it now. */
export function ForecastView({ replica, partitionCount }: ForecastViewProps) {
  const { connection, topic } = replica
  const [typed, setTyped] = useState<TypedSettings>({})
  const [finished, setFinished] = useState<FinishedTask | null>(null)
  const isLocal = useConnection(connection)?.kind === 'local'
  const readOnly = useReadOnlyReason(connection)
  const forecasts = useForecasts(replica, typed)
  const { state, read, now, tried, pass, triedPass } = forecasts
  const done = (next: FinishedTask) => {
    setFinished(next)
    forecasts.reload()
  }
  const review = () => {
    setConfigDraft(connection, topic, read.set)
    openPage({ kind: 'topic', connection, topic, view: 'config' })
  }
  const aside = (
    <span className={styles.actions}>
      {!isLocal && <span className="muted">{texts.maintenance.onlyLocal}</span>}
      {isLocal && now !== null && <MaintenanceButtons of={replica} forecast={now} pass={pass.result} onDone={done} />}
    </span>
  )
  const onType = (name: string, text: string) => setTyped(before => ({ ...before, [name]: text }))
  return (
    <Loaded state={state} lines={6}>
      {({ asOfMs, checks }) =>
        now !== null && (
          <section className={styles.view} aria-label={texts.title}>
            <TopicLanes
              {...{ replica, partitionCount, asOfMs }}
              today={now.settings}
              set={read.set}
              changed={finished}
              onLimit={text => onType('retention.ms', text)}
            />
            <Shelf>
              <Section title={texts.partition(replica.partition)} aside={aside}>
                {finished !== null && <Outcome finished={finished} onClose={() => setFinished(null)} />}
                <div className={styles.columns}>
                  <div className={styles.column}>
                    <StepsList forecast={tried ?? now} asOfMs={asOfMs} checks={checks} />
                    <RemovedRecords pass={tried === null ? pass.result : triedPass.result} />
                  </div>
                  <Comparison forecasts={forecasts} />
                  <WhatIf
                    {...{ typed, read, readOnly, onType }}
                    today={now.settings}
                    onClear={() => setTyped({})}
                    onReview={review}
                  />
                </div>
                <CompactionGauge now={now} tried={tried} />
                <Lanes {...{ now, tried, asOfMs }} />
              </Section>
            </Shelf>
          </section>
        )
      }
    </Loaded>
  )
}

interface StepsListProps {
  readonly forecast: ReplicaForecast
  readonly asOfMs: number
  readonly checks: StorageForecast['checks']
}

/** What the lanes show, in words: which segments go next, when and why. */
function StepsList({ forecast, asOfMs, checks }: StepsListProps) {
  const steps = nextSteps(forecast, asOfMs, checks.retentionMs)
  return (
    <div>
      {steps.length === 0 && <p>{keptText(forecast)}</p>}
      <ul className={styles.steps} aria-label={texts.steps.label}>
        {steps.map(({ key, when, what, why, unread, isLoss }) => (
          <li key={key} data-loss={isLoss}>
            <span className="number">{when}</span>
            <span>
              <b>{what}</b> <span className="muted">{why}</span> <span className="warn">{unread}</span>
            </span>
          </li>
        ))}
      </ul>
      <p className={styles.roll}>{rollText(forecast, asOfMs)}</p>
      {forecast.compaction !== null && <p className={styles.roll}>{nextPassText(forecast, asOfMs, checks.cleanerMs)}</p>}
    </div>
  )
}
