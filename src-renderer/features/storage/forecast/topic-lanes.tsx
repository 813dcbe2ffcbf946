import { useCallback, useEffect, useState } from 'react'
import type { ForecastSetting, SegmentForecast } from '../../../../src-main/contract/views/forecast.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useTopicSummary } from '../../../bridge/use-topics.ts'
import { TimeAxis } from '../../../charts/axes.tsx'
import { AxisHandle } from '../../../charts/axis-handle.tsx'
import type { TimeRange } from '../../../charts/series.ts'
import { axisRangeOf, spanOf } from '../../../charts/time-view.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { useLast, useDebounced } from '../../../widgets/use-debounced.ts'
import type { Replica } from '../use-batches.ts'
import { layoutStripPieces } from '../map/strip-layout.ts'
import { texts } from './texts.ts'
import { describeRetention, roundLimit, layoutSegmentTimes } from './topic-retention.ts'
import styles from './forecast.module.css'

const words = texts.topic
/** Limited because each lane reads its partition's files. */
const lanesMax = 8
const refreshMs = 5_000
const debounceMs = 120
const shortestMs = 60_000
const labelledPx = 96

type Settings = Readonly<Record<string, string>>

interface TopicLanesProps {
  readonly replica: Replica
  readonly partitionCount: number
  readonly asOfMs: number
  readonly current: readonly ForecastSetting[]
  /** The what-if settings. */
  readonly set: Settings
  /** Everything is reloaded when this changes. */
  readonly changed: unknown
  readonly onLimit: (text: string) => void
}

/** Shows each partition's segments by record time. Dragging the retention limit shows which would be deleted. */
export function TopicLanes({ replica, partitionCount, asOfMs, current, set, changed, onLimit }: TopicLanesProps) {
  const { connection, topic } = replica
  const debouncedSet = useLast(useDebounced(set, debounceMs) ?? undefined) ?? set
  const [oldest, setOldest] = useState<ReadonlyMap<number, number>>(new Map())
  const onOldest = useCallback((partition: number, atMs: number) => setOldest(known => new Map(known).set(partition, atMs)), [])
  const range = { fromMs: Math.min(asOfMs - shortestMs, ...oldest.values()), toMs: asOfMs }
  const first = replica.partition - (replica.partition % lanesMax)
  const partitions = Array.from({ length: Math.min(lanesMax, partitionCount - first) }, (_, at) => first + at)
  const settings = withTried(current, set)
  const limit = settings['retention.ms'] ?? '-1'
  return (
    <>
      <RetentionHead connection={connection} topic={topic} current={current} changed={changed} set={debouncedSet} />
      <div className={styles.topicLanes}>
        {partitions.map(partition => (
          <Lane
            key={partition}
            connection={connection}
            topic={topic}
            partition={partition}
            range={range}
            changed={changed}
            onOldest={onOldest}
            broker={partition === replica.partition ? replica.broker : null}
            set={debouncedSet}
          />
        ))}
        {settings['cleanup.policy']?.includes('delete') === true && (
          <AxisHandle
            label={words.limit}
            text={readableValue('retention.ms', limit)}
            share={limit === '-1' ? 0 : 1 - Number(limit) / spanOf(range)}
            onMove={share => onLimit(roundLimit((1 - share) * spanOf(range), spanOf(range)))}
          />
        )}
      </div>
      <div className={styles.topicAxis}>
        <TimeAxis range={range} />
        {partitions.length < partitionCount && (
          <p className="muted">{words.shown(first, first + partitions.length - 1, partitionCount)}</p>
        )}
      </div>
    </>
  )
}

const withTried = (current: readonly ForecastSetting[], set: Settings): Settings => ({
  ...Object.fromEntries(current.map(({ name, value }) => [name, value])),
  ...set,
})

function RetentionHead({
  connection,
  topic,
  current,
  set,
  changed,
}: Pick<Replica, 'connection' | 'topic'> & Pick<TopicLanesProps, 'current' | 'set' | 'changed'>) {
  const { data, failure, reload } = useCall('storage.topicForecast', { connection, topic, set }, { refreshMs })
  useEffect(() => void (changed === null ? undefined : reload()), [changed, reload])
  const hasGaps = useTopicSummary(connection, topic)?.hasGaps === true
  // While the next forecast loads, keep the previous one together with the settings that it was computed for.
  const [known, setKnown] = useState({ data, set })
  if (data !== undefined && data !== known.data) setKnown({ data, set })
  if (known.data === undefined || failure !== undefined)
    return <PageHead tone="muted" main={texts.title} rest="" note={failure?.message} />
  const facts = { settings: withTried(current, known.set), triedNames: Object.keys(known.set), hasGaps }
  return <PageHead {...describeRetention({ ...facts, deletion: known.data.tried ?? known.data.now })} />
}

interface LaneProps extends Omit<Replica, 'broker'>, Pick<TopicLanesProps, 'set' | 'changed'> {
  readonly broker: number | null
  readonly range: TimeRange
  readonly onOldest: (partition: number, atMs: number) => void
}

function Lane({ range, changed, onOldest, ...request }: LaneProps) {
  const { partition } = request
  const [box, widthPx] = useWidth()
  const { data, reload } = useCall('storage.forecast', request, { refreshMs })
  useEffect(() => void (changed === null ? undefined : reload()), [changed, reload])
  const response = useLast(data)
  const forecast = response?.tried ?? response?.now ?? null
  const oldestMs = forecast?.oldestMs ?? Number.POSITIVE_INFINITY
  useEffect(() => onOldest(partition, oldestMs), [partition, oldestMs, onOldest])
  const pieces = forecast === null ? [] : layoutStripPieces(layoutSegmentTimes(forecast, range.toMs), axisRangeOf(range), widthPx)
  return (
    <div
      ref={box}
      className={styles.topicLane}
      role="img"
      aria-label={words.lane(partition, forecast?.segments.length ?? 0, forecast?.deletion.segments ?? 0)}
    >
      <PartitionBadge partition={partition} />
      {response?.reason}
      {pieces.map(({ first, last, x, width, tone }) => {
        const text = words.offsets(offsetsIn(forecast?.segments.slice(first, last + 1) ?? []))
        return (
          <div key={first} className={styles.lanePiece} data-kind={tone} style={{ left: x, width }} title={text}>
            {width >= labelledPx &&
              (tone === 'deleted' ? <strong>{text}</strong> : <span>{tone === 'active' ? words.active : text}</span>)}
          </div>
        )
      })}
    </div>
  )
}

const offsetsIn = (segments: readonly SegmentForecast[]): number =>
  (segments.at(-1)?.endOffset ?? 0) - (segments[0]?.baseOffset ?? 0)
