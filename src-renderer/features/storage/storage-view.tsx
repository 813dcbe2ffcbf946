import { ChevronRight } from 'lucide-react'
import { useRef, useState } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { PartitionStorage, SeekTarget, ReplicaStorage } from '../../../src-main/contract/views/storage.ts'
import { useCall, type CallState } from '../../bridge/use-call.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { sizeText } from '../../common/topics/topic-amounts.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import type { StoragePart } from '../../navigation/storage-part.ts'
import { changeTopicPage, openPage } from '../../navigation/tabs.ts'
import { Page, Stack } from '../../widgets/layout/layout.tsx'
import { EmptyState, FailureState, Skeleton } from '../../widgets/display/states.tsx'
import { pathToPart } from './map/map-selection.ts'
import { PartitionFilesView } from './partition-files.tsx'
import { formatStoragePart } from './map/partition-map.tsx'
import { StateLegend } from './state-legend.tsx'
import { StorageBar, type StorageTab } from './storage-bar.tsx'
import styles from './storage.module.css'
import type { StripView } from './map/strip-layout.ts'
import { texts } from './texts.ts'
import { TopicMap } from './map/topic-map.tsx'
import {
  largestBytes,
  findReplicaDifferences,
  buildReplicaRows,
  type ReplicaDifference,
  type ReplicaRow,
} from './map/topic-rows.ts'
import type { MapEntryPoint } from './map/use-map-view.ts'

const words = texts.view

export interface StorageViewProps {
  readonly connection: string
  readonly topic: string
  /** The record to look up immediately, when opened from a link. */
  readonly seek: { readonly partition: number; readonly offset: number } | undefined
  /** The selected part of the files, or undefined for the whole topic. */
  readonly part: StoragePart | undefined
}

/**
 * Shows what a topic stores on disk. It starts with a map that draws each partition as a strip of segments. The user can open a "part"
 * of it (a partition, segment, batch or record) and zoom in to single bytes, or use the seek tab to see how an offset is looked up.
 */
export function StorageView({ connection, topic, seek, part }: StorageViewProps) {
  // Where on the topic's map the user opened the partition, so that the partition's own map can continue from there.
  const [entryPoint, setEntryPoint] = useState<MapEntryPoint | null>(null)
  const [visibleByteRange, setVisibleByteRange] = useState<StripView | null>(null)
  const [chosenTab, setTab] = useState<StorageTab>(seek === undefined ? 'map' : 'seek')
  const [seekTarget, setSeekTarget] = useState<SeekTarget | null>(seek === undefined ? null : { offset: seek.offset })
  const { data, failure } = useTopicStorage(connection, topic)
  const page = { kind: 'topic', connection, topic, view: 'storage' } as const
  const shownPart = part ?? (seek === undefined ? undefined : { partition: seek.partition })
  // Request this before the partition list has loaded, so that the two calls run in parallel.
  const partitionCall = usePartition(connection, topic, shownPart)
  const showPart = (next: StoragePart) => changeTopicPage(page, { part: next })
  const showWholeTopic = () => {
    setVisibleByteRange(null)
    setTab('map')
    openPage(page)
  }
  if (data === undefined) return failure === undefined ? <Skeleton lines={12} /> : <FailureState failure={failure} />
  if (data.reason !== null) return <EmptyState title={words.noFiles}>{`${data.reason} ${words.noFilesHint}`}</EmptyState>
  const openPartition = (partition: number, byte?: number) => {
    setEntryPoint({ view: { from: 0, to: largestBytes(data.rows) }, byte })
    setVisibleByteRange(null)
    showPart({ partition })
  }
  const tab = shownPart === undefined ? 'map' : chosenTab
  const onTab = (next: StorageTab) => {
    setTab(next)
    // All tabs but the map need a partition, so the first one is opened.
    if (shownPart === undefined && next !== 'map') showPart({ partition: 0 })
  }
  const onSeek = (target: SeekTarget) => {
    setSeekTarget(target)
    onTab('seek')
  }
  const sharedProps = { tab, onTab, to: seekTarget, onSeek, onPart: showPart, partitionCount: data.rows.length }
  return (
    <Page label={words.title}>
      <StorageBar {...sharedProps} part={shownPart} storage={partitionCall.data} onAll={showWholeTopic} />
      <div className={styles.content}>
        <Stack>
          {tab === 'map' && (
            <TopicFilesView
              files={data}
              part={shownPart}
              storage={partitionCall.data}
              view={visibleByteRange}
              onOpen={openPartition}
              onPart={showPart}
              onAll={showWholeTopic}
            />
          )}
          {shownPart !== undefined && (
            <PartitionFilesView
              key={`${shownPart.partition} ${shownPart.broker ?? ''}`}
              {...sharedProps}
              connection={connection}
              topic={topic}
              entry={entryPoint}
              state={partitionCall}
              part={shownPart}
              onOut={showWholeTopic}
              onView={setVisibleByteRange}
            />
          )}
        </Stack>
      </div>
    </Page>
  )
}

const refreshMs = 5_000

/** Loads the files of the open partition, if there is one. */
function usePartition(connection: string, topic: string, part: StoragePart | undefined): CallState<PartitionStorage> {
  const input = part === undefined ? null : { connection, topic, partition: part.partition, broker: part.broker ?? null }
  return useCall('storage.partition', input, { refreshMs })
}

interface TopicFilesProps {
  readonly files: TopicFiles
  readonly part: StoragePart | undefined
  /** The open partition's files. */
  readonly storage: PartitionStorage | undefined
  /** The open partition's visible range. */
  readonly view: StripView | null
  readonly onOpen: (partition: number, byte?: number) => void
  readonly onPart: (part: StoragePart) => void
  readonly onAll: () => void
}

/** Shows all of the topic's partitions. Shrinks to a minimap while a partition is open. */
function TopicFilesView({ files, part, storage, view, onOpen, onPart, onAll }: TopicFilesProps) {
  const { rows, isComplete } = files
  const { isRead, segments, bytes, replicas } = sumLeaders(files)
  const totalsText = texts.topic.facts(rows.length, segments, sizeText(bytes, replicas))
  return (
    <>
      <PageHead {...(part === undefined ? describeTopicStorage(files) : describePartitionStorage(part.partition, storage))} />
      <section className={styles.padded} aria-label={texts.topic.title}>
        {part !== undefined && (
          <div className={styles.pager}>
            <Breadcrumbs part={part} onPart={onPart} onAll={onAll} />
            <span className="grow" />
            <span className="cut">{isComplete ? totalsText : texts.topic.reading}</span>
          </div>
        )}
        {/* The minimap gets its full height immediately, so that nothing below it moves when the files have been read. */}
        {isRead || part !== undefined ? (
          <TopicMap rows={rows} opened={part?.partition ?? null} view={view} onOpen={onOpen} />
        ) : (
          <Skeleton lines={6} />
        )}
        {part === undefined && isRead && (
          <>
            <StateLegend counts={countSegmentsByState(rows)} />
            <p className={styles.note}>{texts.topic.intro}</p>
            <ReplicaDifferences rows={rows} />
          </>
        )}
      </section>
    </>
  )
}

/** Sums over the leader replicas, which come first in their rows. `isRead` is true once there is something to show. */
function sumLeaders({ rows, isComplete }: TopicFiles) {
  const leaders = rows.flatMap(({ replicas }) => replicas.slice(0, 1))
  return {
    isRead: isComplete || leaders.length > 0,
    segments: leaders.reduce((sum, it) => sum + it.segmentCount, 0),
    bytes: leaders.reduce((sum, it) => sum + it.sizeBytes, 0),
    replicas: Math.max(1, ...rows.map(({ replicas }) => replicas.length)),
  }
}

/** Returns the page's headline: a `main` sentence, followed by the `rest`. */
function describeTopicStorage(files: TopicFiles): Sentence {
  const { isRead, segments, bytes, replicas } = sumLeaders(files)
  if (!isRead) return { tone: 'muted', main: '', rest: texts.topic.readingFiles }
  const hasEqualReplicaCounts = files.rows.every(row => row.replicas.length === replicas)
  const replicasText = hasEqualReplicaCounts ? texts.topic.copies(replicas) : ''
  const rest = files.isComplete ? replicasText : texts.topic.someRead
  return { tone: 'muted', main: texts.topic.holds(segments, bytes), rest }
}

function describePartitionStorage(partition: number, storage: PartitionStorage | undefined): Sentence {
  if (storage === undefined) return { tone: 'muted', main: '', rest: texts.topic.readingFiles }
  if (storage.brokerId === null) return { tone: 'muted', main: texts.topic.partition(partition), rest: '' }
  const { segments, nextDeletionMs, asOfMs } = storage
  const bytes = segments.reduce((sum, it) => sum + it.sizeBytes, 0)
  const rest = nextDeletionMs !== null && nextDeletionMs > asOfMs ? texts.view.nextDeletion(nextDeletionMs - asOfMs) : ''
  return { tone: 'muted', main: texts.view.holds(partition, segments.length, bytes), rest }
}

/** Counts the leaders' segments for the legend. A run is a series of adjacent segments in the same state. */
function countSegmentsByState(rows: readonly ReplicaRow[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const run of rows.flatMap(({ replicas }) => replicas[0]?.runs ?? []))
    counts.set(run.state, (counts.get(run.state) ?? 0) + run.count)
  return counts
}

/** Breadcrumbs from the whole topic down to the selected partition, segment, batch and record. */
function Breadcrumbs({ part, onPart, onAll }: Pick<TopicFilesProps, 'part' | 'onPart' | 'onAll'>) {
  if (part === undefined) return null
  const steps = pathToPart(part)
  return (
    <nav className={styles.path} aria-label={texts.topic.path}>
      <button type="button" onClick={onAll}>
        {texts.topic.whole}
      </button>
      {steps.map((step, index) => (
        <span key={formatStoragePart(step)}>
          <ChevronRight size={12} aria-hidden />
          <button
            type="button"
            onClick={() => onPart(step)}
            {...(index === steps.length - 1 ? { 'aria-current': 'location' as const } : {})}
          >
            {formatStoragePart(step)}
          </button>
        </span>
      ))}
    </nav>
  )
}

const listedDifferencesMax = 5

function ReplicaDifferences({ rows }: { readonly rows: readonly ReplicaRow[] }) {
  const differences = findReplicaDifferences(rows)
  if (differences.length === 0) return null
  return (
    <section aria-label={texts.topic.differences}>
      <h3>{texts.topic.differences}</h3>
      <ul className={styles.note}>
        {differences.slice(0, listedDifferencesMax).map(difference => (
          <li key={`${difference.partition} ${difference.brokerId}`}>{describeDifference(difference)}</li>
        ))}
        {differences.length > listedDifferencesMax && <li>{texts.topic.more(differences.length - listedDifferencesMax)}</li>}
      </ul>
    </section>
  )
}

const describeDifference = (difference: ReplicaDifference): string =>
  difference.kind === 'missing'
    ? texts.topic.missing(difference.partition, difference.brokerId)
    : texts.topic.size(difference.partition, difference.brokerId, difference.bytes)

interface TopicFiles {
  /** One row per partition. Its replica list is empty until it has been read. */
  readonly rows: readonly ReplicaRow[]
  readonly isComplete: boolean
  /** Why there are no files to show. */
  readonly reason: string | null
}

/** Streams the files of all partitions. `data` is undefined until the partition count is known. */
function useTopicStorage(
  connection: string,
  topic: string,
): { readonly data: TopicFiles | undefined; readonly failure: Failure | undefined } {
  const replicas = useRef(new Map<string, ReplicaStorage>())
  const [data, setData] = useState<TopicFiles | undefined>(undefined)
  // A reopened stream sends all replicas again.
  const clearReplicas = () => replicas.current.clear()
  const { failure } = useStream(
    'storage.topic',
    { connection, topic },
    ({ replicas: changed, partitionCount, isComplete, reason }) => {
      for (const replica of changed) replicas.current.set(`${replica.partition} ${replica.brokerId}`, replica)
      setData({ rows: buildReplicaRows(partitionCount, replicas.current.values()), isComplete, reason })
    },
    clearReplicas,
  )
  return { data, failure }
}
