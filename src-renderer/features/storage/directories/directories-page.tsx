// An *entry* is a folder or file in a log directory, usually the folder of one partition. Its `directory` is an index into `directories`.
import { useEffect, useMemo, useRef, useState } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { DirectoriesItem, DirectoryEntry, LogDirectoryView } from '../../../../src-main/contract/views/directories.ts'
import { useStream } from '../../../bridge/use-stream.ts'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { classes } from '../../../widgets/classes.ts'
import { formatBytes, plural } from '../../../../src-main/shared/text/numbers.ts'
import { Page } from '../../../widgets/layout/layout.tsx'
import { Status } from '../../../widgets/display/marks.tsx'
import { EmptyState, FailureState, Skeleton } from '../../../widgets/display/states.tsx'
import { summarizeSpace, describeSpace, type SpaceSummary } from './space-summary.ts'
import { ContentsCard, type ContentsTab } from './contents-card.tsx'
import styles from './directories.module.css'
import { sumEntries, computeTopicUsage } from './directory-content.ts'
import { SpaceMap } from './space-map.tsx'
import { texts } from './texts.ts'

/** Shows the log directories on this machine: what uses their space, what is left over, and what is damaged. */
export function DirectoriesPage({ connection }: { readonly connection: string }) {
  const { data, failure } = useDirectories(connection)
  if (failure?.code === 'NOT_FOUND')
    return (
      <Page label={texts.page}>
        <EmptyState title={texts.none}>{texts.noneHint}</EmptyState>
      </Page>
    )
  const placeholder = failure === undefined ? <Skeleton lines={12} /> : <FailureState failure={failure} />
  return <Page label={texts.page}>{data === undefined ? placeholder : <Directories connection={connection} state={data} />}</Page>
}

function Directories({ connection, state }: { readonly connection: string; readonly state: DirectoriesState }) {
  const { directories, entries, isComplete } = state
  const [chosenDirectory, setChosenDirectory] = useState<number | null>(null)
  const [tab, setTab] = useState<ContentsTab>('topics')
  const shownEntries = useMemo(
    () => (chosenDirectory === null ? entries : entries.filter(({ directory }) => directory === chosenDirectory)),
    [entries, chosenDirectory],
  )
  const topics = useMemo(() => computeTopicUsage(shownEntries), [shownEntries])
  const nonPartitionEntries = useMemo(() => shownEntries.filter(({ kind }) => kind !== 'partition'), [shownEntries])
  const sumCounts = (field: 'readCount' | 'entryCount') => directories.reduce((all, it) => all + it[field], 0)
  const totalsText = texts.facts(
    topics.length,
    topics.reduce((all, { replicaCount }) => all + replicaCount, 0),
    shownEntries.reduce((all, { sizeBytes }) => all + sizeBytes, 0),
  )
  const summary = useMemo(() => summarizeSpace(directories, shownEntries, topics), [directories, shownEntries, topics])
  const formatBroker = (directory: number) => texts.directories.broker(directories[directory]?.brokerId ?? null)
  const open = (topic: string, partition?: number) =>
    openPage({ kind: 'topic', connection, topic, view: 'storage', ...(partition === undefined ? {} : { part: { partition } }) })
  // Until all entries have been read, the headline shows the progress.
  const headline = isComplete
    ? describeSpace(summary)
    : ({ tone: 'muted', main: texts.reading(sumCounts('readCount'), sumCounts('entryCount')), rest: '' } as const)
  return (
    <>
      <PageHead
        {...headline}
        isTitle
        isLive={false}
        note={
          <>
            {totalsText}
            {isComplete && <Findings summary={summary} onOpen={open} onRemovable={() => setTab(tabForRemovable(summary))} />}
          </>
        }
      />
      <div className={styles.page}>
        <DirectoryList directories={directories} entries={entries} chosen={chosenDirectory} onChoose={setChosenDirectory} />
        <SpaceMap topics={topics} others={nonPartitionEntries} nameOf={formatBroker} onOpen={open} />
        <ContentsCard
          connection={connection}
          topics={topics}
          directories={directories}
          tab={tab}
          entries={shownEntries}
          onTab={setTab}
        />
      </div>
    </>
  )
}

/** Returns the tab that lists removable data. Stray and deleted replicas are in `others`, and leftover segment files in `topics`. */
const tabForRemovable = ({ removable }: SpaceSummary): ContentsTab =>
  removable.strayBytes > 0 || removable.deletedBytes > 0 ? 'others' : 'topics'

const words = texts.answers

interface FindingsProps {
  readonly summary: SpaceSummary
  readonly onOpen: (topic: string, partition: number) => void
  /** Opens the list of removable files. */
  readonly onRemovable: () => void
}

/** Links to removable files and to the most skewed topic, if there are any. */
function Findings({ summary: { removable, uneven }, onOpen, onRemovable }: FindingsProps) {
  // Brokers remove leftover files and deleted replicas by themselves. Stray replicas stay until the user deletes them.
  const autoRemovedBytes = removable.leftoverBytes + removable.deletedBytes
  return (
    <>
      {autoRemovedBytes + removable.strayBytes > 0 && (
        <button type="button" className={styles.finding} title={words.removableHint} onClick={onRemovable}>
          {words.removable(autoRemovedBytes, removable.strayBytes)}
        </button>
      )}
      {uneven !== undefined && (
        <button type="button" className={styles.finding} onClick={() => onOpen(uneven.topic, uneven.partition)}>
          {words.uneven(uneven.topic, uneven.partition, uneven.factor)}
        </button>
      )}
    </>
  )
}

interface DirectoriesState {
  readonly directories: readonly LogDirectoryView[]
  readonly entries: readonly DirectoryEntry[]
  readonly isComplete: boolean
}

/** Throttles UI updates while entries are being read. */
const showEveryMs = 300

/** Streams the contents of the log directories. `data` is undefined before the first response. */
function useDirectories(connection: string): {
  readonly data: DirectoriesState | undefined
  readonly failure: Failure | undefined
} {
  const entries = useRef(new Map<string, DirectoryEntry>())
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined)
  const [data, setData] = useState<DirectoriesState | undefined>(undefined)
  const show = ({ directories, isComplete }: DirectoriesItem) => {
    clearTimeout(timer.current)
    timer.current = undefined
    setData({ directories, isComplete, entries: [...entries.current.values()] })
  }
  const latestItem = useRef<DirectoriesItem | undefined>(undefined)
  useEffect(() => () => clearTimeout(timer.current), [])
  // Each item has only the entries that have changed, and the keys of those that are gone.
  const applyItem = (item: DirectoriesItem) => {
    for (const entry of item.entries) entries.current.set(`${entry.directory} ${entry.name}`, entry)
    for (const key of item.gone) entries.current.delete(key)
    const isFirst = latestItem.current === undefined
    latestItem.current = item
    if (item.isComplete || isFirst) show(item)
    else timer.current ??= setTimeout(() => latestItem.current !== undefined && show(latestItem.current), showEveryMs)
  }
  const resetOnStreamStart = () => {
    entries.current.clear()
    latestItem.current = undefined
  }
  const { failure } = useStream('directories.watch', { connection }, applyItem, resetOnStreamStart)
  return { data, failure }
}

interface DirectoryListProps {
  readonly directories: readonly LogDirectoryView[]
  readonly entries: readonly DirectoryEntry[]
  /** The directory that the rest of the page is filtered to, if any. */
  readonly chosen: number | null
  readonly onChoose: (directory: number | null) => void
}

/** Shows the directories side by side, with their size and the free space on their disks. */
const DirectoryList = ({ directories, entries, chosen, onChoose }: DirectoryListProps) => (
  <div className={styles.directories} role="group" aria-label={texts.directories.title}>
    {directories.map((directory, index) => (
      <button
        key={directory.path}
        type="button"
        className={classes(styles.directory, chosen === index && styles.chosen)}
        aria-pressed={chosen === index}
        title={texts.directories.chooseHint}
        onClick={() => onChoose(chosen === index ? null : index)}
      >
        <Directory directory={directory} entries={entries.filter(entry => entry.directory === index)} />
      </button>
    ))}
  </div>
)

function Directory({
  directory,
  entries,
}: {
  readonly directory: LogDirectoryView
  readonly entries: readonly DirectoryEntry[]
}) {
  const { path, brokerId, disk, problems } = directory
  return (
    <>
      <span className={styles.line}>
        <b>{texts.directories.broker(brokerId)}</b>
        <span className="grow" />
        <b>{formatBytes(sumEntries(entries, 'sizeBytes'))}</b>
      </span>
      <span className="mono faint cut cut-start" title={path}>
        <bdi>{path}</bdi>
      </span>
      {disk !== null && (
        <>
          <span className={styles.disk}>
            <i style={{ width: `${(100 * (disk.totalBytes - disk.freeBytes)) / Math.max(1, disk.totalBytes)}%` }} />
          </span>
        </>
      )}
      <span className={styles.line}>
        {disk !== null && (
          <span className="muted" title={texts.directories.freeHint}>
            {texts.directories.free(disk.freeBytes, disk.totalBytes)}
          </span>
        )}
        <span className="grow" />
        {problems.length > 0 && <Status tone="warn">{plural(problems.length, 'problem')}</Status>}
      </span>
    </>
  )
}
