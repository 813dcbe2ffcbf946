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
  return (
    <Page label={texts.page}>
      {data === undefined ? (
        failure === undefined ? (
          <Skeleton lines={12} />
        ) : (
          <FailureState failure={failure} />
        )
      ) : (
        <Directories connection={connection} state={data} />
      )}
    </Page>
  )
}

function Directories({ connection, state }: { readonly connection: string; readonly state: DirectoriesState }) {
  const { directories, entries, isComplete } = state
  const [chosen, choose] = useState<number | null>(null)
  const [tab, setTab] = useState<ContentsTab>('topics')
  const shown = useMemo(
    () => (chosen === null ? entries : entries.filter(({ directory }) => directory === chosen)),
    [entries, chosen],
  )
  const topics = useMemo(() => computeTopicUsage(shown), [shown])
  const others = useMemo(() => shown.filter(({ kind }) => kind !== 'partition'), [shown])
  const sum = (value: 'readCount' | 'entryCount') => directories.reduce((all, it) => all + it[value], 0)
  const facts = texts.facts(
    topics.length,
    topics.reduce((all, { replicaCount }) => all + replicaCount, 0),
    shown.reduce((all, { sizeBytes }) => all + sizeBytes, 0),
  )
  const summary = useMemo(() => summarizeSpace(directories, shown, topics), [directories, shown, topics])
  const formatBroker = (directory: number) => texts.directories.broker(directories[directory]?.brokerId ?? null)
  const open = (topic: string, partition?: number) =>
    openPage({ kind: 'topic', connection, topic, view: 'storage', ...(partition === undefined ? {} : { part: { partition } }) })
  return (
    <>
      <PageHead
        {...(isComplete
          ? describeSpace(summary)
          : { tone: 'muted', main: texts.reading(sum('readCount'), sum('entryCount')), rest: '' })}
        isTitle
        isLive={false}
        note={
          <>
            {facts}
            {isComplete && <Findings summary={summary} onOpen={open} onRemovable={() => setTab(tabForRemovable(summary))} />}
          </>
        }
      />
      <div className={styles.page}>
        <DirectoryList directories={directories} entries={entries} chosen={chosen} onChoose={choose} />
        <SpaceMap topics={topics} others={others} nameOf={formatBroker} onOpen={open} />
        <ContentsCard
          connection={connection}
          topics={topics}
          directories={directories}
          tab={tab}
          entries={shown}
          onTab={setTab}
        />
      </div>
    </>
  )
}

/** Returns the tab that lists removable data: whole replicas are under other files, and leftover files under their topic. */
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
  const soonBytes = removable.leftoverBytes + removable.deletedBytes
  return (
    <>
      {soonBytes + removable.strayBytes > 0 && (
        <button type="button" className={styles.finding} title={words.removableHint} onClick={onRemovable}>
          {words.removable(soonBytes, removable.strayBytes)}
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
  const latest = useRef<DirectoriesItem | undefined>(undefined)
  useEffect(() => () => clearTimeout(timer.current), [])
  const { failure } = useStream(
    'directories.watch',
    { connection },
    item => {
      for (const entry of item.entries) entries.current.set(`${entry.directory} ${entry.name}`, entry)
      for (const key of item.gone) entries.current.delete(key)
      const isFirst = latest.current === undefined
      latest.current = item
      if (item.isComplete || isFirst) show(item)
      else timer.current ??= setTimeout(() => latest.current !== undefined && show(latest.current), showEveryMs)
    },
    () => {
      entries.current.clear()
      latest.current = undefined
    },
  )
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
