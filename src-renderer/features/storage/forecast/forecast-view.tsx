// The Retention tab of a topic's Storage view. There are up to two forecasts: `now` under the topic's current settings, and `tried` under
// the what-if settings that the user has typed (null without any). A *lane* draws the segments of a replica along a time axis. A *pass*
// is one run of the log cleaner, and its result lists the records that it would remove.
import { useState } from 'react'
import type { CompactionForecast, ReplicaForecast, StorageForecast } from '../../../../src-main/contract/views/forecast.ts'
import { exactText } from '../../../common/records/bytes-text.ts'
import { setConfigDraft } from '../../../common/configs/config-draft.ts'
import { useConnection, useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { formatBytes, formatCount, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { Section, Shelf } from '../../../widgets/layout/layout.tsx'
import { Loaded } from '../../../widgets/display/states.tsx'
import type { Replica } from '../use-batches.ts'
import { ForecastComparison } from './comparison.tsx'
import styles from './forecast.module.css'
import { computeGaugeShares, describeNextPass } from './compaction-outlook.ts'
import { Lanes } from './lanes.tsx'
import { MaintenanceButtons, type FinishedTask } from './maintenance-buttons.tsx'
import { describeWhyKept, listNextSteps, describeRoll } from './next-steps.ts'
import { MaintenanceOutcome } from './outcome.tsx'
import { texts } from './texts.ts'
import { TopicLanes } from './topic-lanes.tsx'
import type { TypedSettings } from './what-if-settings.ts'
import { useForecasts, type PassResult } from './use-forecasts.ts'
import { WhatIf } from './what-if.tsx'

interface ForecastViewProps {
  readonly replica: Replica
  readonly partitionCount: number
}

/**
 * Forecasts what retention and compaction will do to a topic and one replica, optionally under what-if settings, with buttons to run them
 * now.
 */
export function ForecastView({ replica, partitionCount }: ForecastViewProps) {
  const { connection, topic } = replica
  const [typed, setTyped] = useState<TypedSettings>({})
  // The last roll, retention check or compaction that the user has run with the buttons.
  const [finished, setFinished] = useState<FinishedTask | null>(null)
  const isLocal = useConnection(connection)?.kind === 'local'
  const readOnlyReason = useReadOnlyReason(connection)
  const forecasts = useForecasts(replica, typed)
  // `whatIf.set` has those typed settings that are valid and differ from the current ones.
  const { state, read: whatIf, now, tried, pass, triedPass } = forecasts
  const onTaskDone = (next: FinishedTask) => {
    setFinished(next)
    forecasts.reload()
  }
  // Opens the topic's Settings view with the what-if settings as pending changes.
  const reviewInSettings = () => {
    setConfigDraft(connection, topic, whatIf.set)
    openPage({ kind: 'topic', connection, topic, view: 'config' })
  }
  const aside = (
    <span className={styles.actions}>
      {!isLocal && <span className="muted">{texts.maintenance.onlyLocal}</span>}
      {isLocal && now !== null && <MaintenanceButtons of={replica} forecast={now} pass={pass.result} onDone={onTaskDone} />}
    </span>
  )
  const onType = (name: string, text: string) => setTyped(before => ({ ...before, [name]: text }))
  return (
    <Loaded state={state} lines={6}>
      {({ asOfMs, checks }) =>
        now !== null && (
          <section className={styles.view} aria-label={texts.title}>
            <TopicLanes
              replica={replica}
              partitionCount={partitionCount}
              asOfMs={asOfMs}
              current={now.settings}
              set={whatIf.set}
              changed={finished}
              onLimit={text => onType('retention.ms', text)}
            />
            <Shelf>
              <Section title={texts.partition(replica.partition)} aside={aside}>
                {finished !== null && <MaintenanceOutcome finished={finished} onClose={() => setFinished(null)} />}
                <div className={styles.columns}>
                  <div className={styles.column}>
                    <StepsList forecast={tried ?? now} asOfMs={asOfMs} checks={checks} />
                    <RemovedRecords pass={tried === null ? pass.result : triedPass.result} />
                  </div>
                  <ForecastComparison forecasts={forecasts} />
                  <WhatIf
                    typed={typed}
                    read={whatIf}
                    readOnly={readOnlyReason}
                    onType={onType}
                    current={now.settings}
                    onClear={() => setTyped({})}
                    onReview={reviewInSettings}
                  />
                </div>
                <CompactionGauge now={now} tried={tried} />
                <Lanes now={now} tried={tried} asOfMs={asOfMs} />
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
  /** The intervals at which the brokers check retention and run the log cleaner. */
  readonly checks: StorageForecast['checks']
}

/** Describes the lanes in words: which segments are deleted next, when, and why. */
function StepsList({ forecast, asOfMs, checks }: StepsListProps) {
  const steps = listNextSteps(forecast, asOfMs, checks.retentionMs)
  return (
    <div>
      {steps.length === 0 && <p>{describeWhyKept(forecast)}</p>}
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
      <p className={styles.roll}>{describeRoll(forecast, asOfMs)}</p>
      {forecast.compaction !== null && <p className={styles.roll}>{describeNextPass(forecast, asOfMs, checks.cleanerMs)}</p>}
    </div>
  )
}

const words = texts.compaction

/** Narrower parts have no room for a label. */
const labelledShare = 0.06

/** The parts of a compacted log. `waiting` cannot be compacted yet, such as the active segment. */
const parts = ['clean', 'dirty', 'waiting'] as const

interface CompactionGaugeProps {
  readonly now: ReplicaForecast
  readonly tried: ReplicaForecast | null
}

/** Shows a replica's dirty share to scale, with the threshold that triggers compaction. Renders nothing if the topic is not compacted. */
function CompactionGauge({ now, tried }: CompactionGaugeProps) {
  if (now.compaction === null && (tried === null || tried.compaction === null)) return null
  return (
    <section className={styles.lanes} data-compares={tried !== null} aria-label={words.title}>
      <div />
      <div className={styles.gaugeLegend}>
        {parts.map(part => (
          <span key={part} title={words.partHints[part]}>
            <i data-part={part} />
            {words.parts[part]}
          </span>
        ))}
        <span>
          <u />
          {words.limit}
        </span>
      </div>
      <div className={styles.laneName}>{tried !== null && texts.lanes.now}</div>
      <GaugeBar forecast={now} />
      {tried !== null && (
        <>
          <div className={styles.laneName}>{texts.lanes.tried}</div>
          <GaugeBar forecast={tried} />
        </>
      )}
    </section>
  )
}

function GaugeBar({ forecast: { compaction, segments } }: { readonly forecast: ReplicaForecast }) {
  if (compaction === null) return <div className={styles.gaugeBar}>{texts.maintenance.notCompacted}</div>
  const sizeBytes = segments.reduce((sum, it) => sum + it.sizeBytes, 0)
  const shares = computeGaugeShares(compaction, sizeBytes)
  const bytes = { clean: compaction.cleanBytes, dirty: compaction.dirtyBytes, waiting: shares.waiting * sizeBytes }
  return (
    <div className={styles.gaugeBar} role="img" aria-label={words.ratio(compaction.dirtyRatio, compaction.dirtyRatioMin)}>
      {parts.map(
        part =>
          shares[part] > 0 && (
            <span key={part} data-part={part} style={{ width: `${shares[part] * 100}%` }}>
              {shares[part] >= labelledShare && formatBytes(Math.round(bytes[part]))}
            </span>
          ),
      )}
      {/* The mark for `min.cleanable.dirty.ratio`. */}
      <u style={{ left: `${shares.limit * 100}%` }} />
    </div>
  )
}

type Removed = CompactionForecast['examples'][number]

/** Lists the first records that a compaction pass would remove, each with the newer record that replaces it. */
function RemovedRecords({ pass }: { readonly pass: PassResult }) {
  // `pass` is 'none' if there is nothing to compact, and undefined until the whole log has been read.
  if (typeof pass !== 'object' || pass.examples.length === 0) return null
  // A pass keeps a tombstone until its `delete.retention.ms` has expired. `firstDueMs` is when that happens for the first of them.
  const { kept: keptTombstones, firstDueMs } = pass.tombstones
  const dueInMs = firstDueMs === null ? null : firstDueMs - pass.asOfMs
  const reasons = (Object.keys(texts.removed.reasons) as Removed['why'][]).filter(why => pass.removed[why] > 0)
  return (
    <section aria-label={texts.removed.title}>
      <h3>{texts.removed.title}</h3>
      <p className="muted">{reasons.map(why => texts.removed.reasons[why](pass.removed[why])).join(' · ')}</p>
      {keptTombstones > 0 && (
        <p className="muted">
          {texts.removed.tombstones(keptTombstones, dueInMs === null || dueInMs <= 0 ? null : formatDuration(dueInMs))}
        </p>
      )}
      <ul className={styles.removed} tabIndex={0} aria-label={texts.removed.first(pass.examples.length)}>
        {pass.examples.map(record => (
          <li key={record.offset}>
            <span className="number">{formatCount(record.offset)}</span>
            <s>{formatKey(record.key)}</s>
            <span className="muted">
              {record.replacedBy === null ? texts.removed.why[record.why] : texts.removed.replacedBy(record.replacedBy)}
            </span>
          </li>
        ))}
      </ul>
    </section>
  )
}

/** Formats a key as text if it is valid text, and otherwise as hex. */
function formatKey(hex: string | null): string {
  if (hex === null) return texts.removed.noKey
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], digits => Number.parseInt(digits, 16))
  return exactText(bytes) ?? `0x${hex}`
}
