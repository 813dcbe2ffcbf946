import { useState } from 'react'
import { changeTopicPage, openPage } from '../../navigation/tabs.ts'
import type { StoragePart } from '../../navigation/storage-part.ts'
import { Page, Stack } from '../../widgets/layout.tsx'
import { EmptyState, FailureState, Skeleton } from '../../widgets/states.tsx'
import { PartitionFiles } from './partition-files.tsx'
import type { StripView } from './strip-layout.ts'
import type { SeekTarget } from './seek-steps.ts'
import { StorageBar, type StorageTab } from './storage-bar.tsx'
import { texts } from './texts.ts'
import { TopicFilesView } from './topic-files.tsx'
import { largestBytes } from './topic-rows.ts'
import type { Entry } from './use-map-view.ts'
import { useTopicStorage } from './use-topic-storage.ts'
import styles from './storage.module.css'
import type { PartitionStorage } from '../../../src-main/contract/views/storage.ts'
import { useCall, type CallState } from '../../bridge/use-call.ts'

const words = texts.view

export interface StorageViewProps {
  readonly connection: string
  readonly topic: string
  /** The record that a link refers to. Its search is explained at once. */
  readonly seek: { readonly partition: number; readonly offset: number } | undefined
  /** The part of the files that is shown. The whole topic if absent. */
  readonly part: StoragePart | undefined
}

/** Shows what is stored on disk for a topic, from its partitions down to single bytes. */
export function StorageView({ connection, topic, seek, part }: StorageViewProps) {
  const [entry, setEntry] = useState<Entry | null>(null)
  const [view, setView] = useState<StripView | null>(null)
  const [chosenTab, setTab] = useState<StorageTab>(seek === undefined ? 'map' : 'seek')
  const [to, setTo] = useState<SeekTarget | null>(seek === undefined ? null : { offset: seek.offset })
  const { data, failure } = useTopicStorage(connection, topic)
  const page = { kind: 'topic', connection, topic, view: 'storage' } as const
  const shown = part ?? (seek === undefined ? undefined : { partition: seek.partition })
  // Asked for before the partitions are known, so that none waits for the other.
  const partition = usePartition(connection, topic, shown)
  const show = (next: StoragePart) => changeTopicPage(page, { part: next })
  const showAll = () => {
    setView(null)
    setTab('map')
    openPage(page)
  }
  if (data === undefined) return failure === undefined ? <Skeleton lines={12} /> : <FailureState failure={failure} />
  if (data.reason !== null) return <EmptyState title={words.noFiles}>{`${data.reason} ${words.noFilesHint}`}</EmptyState>
  const open = (partition: number, byte?: number) => {
    setEntry({ view: { from: 0, to: largestBytes(data.rows) }, byte })
    setView(null)
    show({ partition })
  }
  const tab = shown === undefined ? 'map' : chosenTab
  const onTab = (next: StorageTab) => {
    setTab(next)
    if (shown === undefined && next !== 'map') show({ partition: 0 })
  }
  const onSeek = (target: SeekTarget) => {
    setTo(target)
    onTab('seek')
  }
  const shared = { tab, onTab, to, onSeek, onPart: show, partitionCount: data.rows.length }
  return (
    <Page label={words.title}>
      <StorageBar {...shared} part={shown} storage={partition.data} onAll={showAll} />
      <div className={styles.content}>
        <Stack>
          {tab === 'map' && (
            <TopicFilesView
              files={data}
              part={shown}
              storage={partition.data}
              view={view}
              onOpen={open}
              onPart={show}
              onAll={showAll}
            />
          )}
          {shown !== undefined && (
            <PartitionFiles
              key={`${shown.partition} ${shown.broker ?? ''}`}
              {...shared}
              {...{ connection, topic, entry }}
              state={partition}
              part={shown}
              onOut={showAll}
              onView={setView}
            />
          )}
        </Stack>
      </div>
    </Page>
  )
}

const refreshMs = 5_000

/** The files of the partition that is shown in detail, if any. */
function usePartition(connection: string, topic: string, part: StoragePart | undefined): CallState<PartitionStorage> {
  const input = part === undefined ? null : { connection, topic, partition: part.partition, broker: part.broker ?? null }
  return useCall('storage.partition', input, { refreshMs })
}
