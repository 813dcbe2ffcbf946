import { ChevronRight } from 'lucide-react'
import type { PartitionStorage } from '../../../src-main/contract/views/storage.ts'
import { sizeText } from '../../common/topic-amounts.ts'
import { PageHead } from '../../diagnosis/headline.tsx'
import type { Sentence } from '../../diagnosis/sentence.ts'
import type { StoragePart } from '../../navigation/storage-part.ts'
import { Skeleton } from '../../widgets/states.tsx'
import { partsOutward } from './map-steps.ts'
import { partText } from './partition-map.tsx'
import { StateLegend } from './state-legend.tsx'
import type { StripView } from './strip-layout.ts'
import { texts } from './texts.ts'
import { TopicMap } from './topic-map.tsx'
import { replicaDifferences } from './topic-rows.ts'
import type { ReplicaDifference, TopicRow } from './topic-rows.ts'
import type { TopicFiles } from './use-topic-storage.ts'
import styles from './storage.module.css'

const words = texts.topic

interface TopicFilesProps {
  readonly files: TopicFiles
  readonly part: StoragePart | undefined
  /** The files of the opened partition. */
  readonly storage: PartitionStorage | undefined
  /** What is visible of the opened partition. */
  readonly view: StripView | null
  readonly onOpen: (partition: number, byte?: number) => void
  readonly onPart: (part: StoragePart) => void
  readonly onAll: () => void
}

/** All partitions of the topic. Stays as a small map above a partition that is shown in detail. */
export function TopicFilesView({ files, part, storage, view, onOpen, onPart, onAll }: TopicFilesProps) {
  const { rows, isComplete } = files
  const { isRead, segments, bytes, replicas } = totalsOf(files)
  const facts = words.facts(rows.length, segments, sizeText(bytes, replicas))
  return (
    <>
      <PageHead {...(part === undefined ? topicSentence(files) : partitionSentence(part.partition, storage))} />
      <section className={styles.padded} aria-label={words.title}>
        {part !== undefined && (
          <div className={styles.pager}>
            <Path part={part} onPart={onPart} onAll={onAll} />
            <span className="grow" />
            <span className="cut">{isComplete ? facts : words.reading}</span>
          </div>
        )}
        {/* The small map has the height of its partitions at once, so that nothing below it moves when their files have been read. */}
        {isRead || part !== undefined ? (
          <TopicMap rows={rows} opened={part?.partition ?? null} view={view} onOpen={onOpen} />
        ) : (
          <Skeleton lines={6} />
        )}
        {part === undefined && isRead && (
          <>
            <StateLegend counts={stateCounts(rows)} />
            <p className={styles.note}>{words.intro}</p>
            <Differences rows={rows} />
          </>
        )}
      </section>
    </>
  )
}

/** Of the leaders. */
function totalsOf({ rows, isComplete }: TopicFiles) {
  const leaders = rows.flatMap(({ replicas }) => replicas.slice(0, 1))
  return {
    isRead: isComplete || leaders.length > 0,
    segments: leaders.reduce((sum, it) => sum + it.segmentCount, 0),
    bytes: leaders.reduce((sum, it) => sum + it.sizeBytes, 0),
    replicas: Math.max(1, ...rows.map(({ replicas }) => replicas.length)),
  }
}

function topicSentence(files: TopicFiles): Sentence {
  const { isRead, segments, bytes, replicas } = totalsOf(files)
  if (!isRead) return { tone: 'muted', main: '', rest: words.readingFiles }
  const isEven = files.rows.every(row => row.replicas.length === replicas)
  const rest = files.isComplete ? (isEven ? words.copies(replicas) : '') : words.someRead
  return { tone: 'muted', main: words.holds(segments, bytes), rest }
}

function partitionSentence(partition: number, storage: PartitionStorage | undefined): Sentence {
  if (storage === undefined) return { tone: 'muted', main: '', rest: words.readingFiles }
  if (storage.brokerId === null) return { tone: 'muted', main: words.partition(partition), rest: '' }
  const { segments, nextDeletionMs, asOfMs } = storage
  const bytes = segments.reduce((sum, it) => sum + it.sizeBytes, 0)
  const rest = nextDeletionMs !== null && nextDeletionMs > asOfMs ? texts.view.nextDeletion(nextDeletionMs - asOfMs) : ''
  return { tone: 'muted', main: texts.view.holds(partition, segments.length, bytes), rest }
}

function stateCounts(rows: readonly TopicRow[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const run of rows.flatMap(({ replicas }) => replicas[0]?.runs ?? []))
    counts.set(run.state, (counts.get(run.state) ?? 0) + run.count)
  return counts
}

/** Leads back from a record to its batch, its segment, its partition and the whole topic. */
function Path({ part, onPart, onAll }: Pick<TopicFilesProps, 'part' | 'onPart' | 'onAll'>) {
  if (part === undefined) return null
  const steps = partsOutward(part)
  return (
    <nav className={styles.path} aria-label={words.path}>
      <button type="button" onClick={onAll}>
        {words.whole}
      </button>
      {steps.map((step, index) => (
        <span key={partText(step)}>
          <ChevronRight size={12} aria-hidden />
          <button
            type="button"
            onClick={() => onPart(step)}
            {...(index === steps.length - 1 ? { 'aria-current': 'location' as const } : {})}
          >
            {partText(step)}
          </button>
        </span>
      ))}
    </nav>
  )
}

const listedMax = 5

function Differences({ rows }: { readonly rows: readonly TopicRow[] }) {
  const all = replicaDifferences(rows)
  if (all.length === 0) return null
  return (
    <section aria-label={words.differences}>
      <h3>{words.differences}</h3>
      <ul className={styles.note}>
        {all.slice(0, listedMax).map(one => (
          <li key={`${one.partition} ${one.brokerId}`}>{differenceText(one)}</li>
        ))}
        {all.length > listedMax && <li>{words.more(all.length - listedMax)}</li>}
      </ul>
    </section>
  )
}

const differenceText = (one: ReplicaDifference): string =>
  one.kind === 'missing' ? words.missing(one.partition, one.brokerId) : words.size(one.partition, one.brokerId, one.bytes)
