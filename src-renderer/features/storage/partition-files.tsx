// The body of a topic's Storage view, for one replica of a partition. `part` is the selection: a partition and, optionally, a segment
// (by base offset), a batch (by its position in the segment) and a record (by its index in the batch). `onPart` changes the selection.
// A *seek* shows how a broker uses its indexes to find an offset or a time.
import type { BatchWindow, PartitionCheckpoints, PartitionStorage, SeekTarget } from '../../../src-main/contract/views/storage.ts'
import type { CallState } from '../../bridge/use-call.ts'
import type { StoragePart } from '../../navigation/storage-part.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { Shelf } from '../../widgets/layout/layout.tsx'
import { EmptyState, Loaded } from '../../widgets/display/states.tsx'
import { batchTexts } from './batch/batch-texts.ts'
import { BatchPanel } from './batch/batch-view.tsx'
import { ForecastView } from './forecast/forecast-view.tsx'
import { OtherFiles } from './other-files.tsx'
import { toPartitionPart } from './map/map-selection.ts'
import { PartitionMap, type PartitionMapProps } from './map/partition-map.tsx'
import type { Replica } from './use-batches.ts'
import { SeekLadder } from './seek/seek-ladder.tsx'
import { StateLegend } from './state-legend.tsx'
import type { StorageTab } from './storage-bar.tsx'
import { useStorageSeek } from './seek/use-seek.ts'
import { useSegmentWithBatches } from './use-segment.ts'
import styles from './storage.module.css'
import { texts } from './texts.ts'

const words = texts.view

export interface PartitionFilesProps extends Pick<PartitionMapProps, 'part' | 'entry' | 'onPart' | 'onOut' | 'onView'> {
  readonly connection: string
  readonly topic: string
  /** The call that loads the replica's segments. Its `brokerId` is null if no files can be shown, and `reason` then says why. */
  readonly state: CallState<PartitionStorage>
  readonly partitionCount: number
  readonly tab: StorageTab
  /** The offset or time that the user is looking up. */
  readonly to: SeekTarget | null
  readonly onTab: (tab: StorageTab) => void
  readonly onSeek: (to: SeekTarget) => void
}

/** Shows one replica's files: their map, how a broker looks up a record, their indexes, and the retention forecast. */
export function PartitionFilesView(props: PartitionFilesProps) {
  const { connection, topic, part, state } = props
  return (
    <Loaded state={state} lines={8}>
      {storage =>
        storage.brokerId === null ? (
          <EmptyState title={words.noFiles}>{storage.reason ?? ''}</EmptyState>
        ) : (
          <Files
            {...props}
            storage={storage}
            replica={{ connection, topic, partition: part.partition, broker: storage.brokerId }}
          />
        )
      }
    </Loaded>
  )
}

type FilesProps = PartitionFilesProps & { readonly storage: PartitionStorage; readonly replica: Replica }

/** Shows the content of the selected tab: `retention`, `files`, `map` or `seek`. */
function Files(props: FilesProps) {
  const { storage, replica, part, tab, to: seekTarget, partitionCount, onTab, onSeek, onPart } = props
  const seek = useStorageSeek({ replica, target: seekTarget, isSeekTabOpen: tab === 'seek', part, onPart })
  // The files tab shows this segment's indexes. The map and seek tabs only need to know whether the selected batch is damaged.
  const baseOffset = chooseSegment(storage, part)
  const segmentState = useSegmentWithBatches(replica, baseOffset, part.batch ?? 0)
  const isDamaged = isBatchDamaged(segmentState.data?.window, part)
  const openBatch = (position: number) => {
    onPart({ ...toPartitionPart(part), segment: baseOffset, batch: position })
    onTab('map')
  }
  if (tab === 'retention') return <ForecastView replica={replica} partitionCount={partitionCount} />
  if (tab === 'files')
    return (
      <Loaded state={segmentState}>
        {files => <OtherFiles partition={storage} {...files} onOffset={offset => onSeek({ offset })} onBatch={openBatch} />}
      </Loaded>
    )
  if (tab === 'map')
    return (
      <>
        <section className={styles.padded} aria-label={words.partitionShown(part.partition)}>
          <PartitionMap {...props} seek={seek.data ?? null} legend={<Legend storage={storage} />} />
          <ReplicaDetails storage={storage} />
        </section>
        <SelectedBatch {...props} isDamaged={isDamaged} />
      </>
    )
  // Only the seek tab is left.
  if (seekTarget === null) return <SeekIntro {...props} />
  return (
    <Loaded state={seek}>
      {found => (
        <>
          <SeekLadder replica={replica} storage={storage} to={seekTarget} found={found} onMap={() => onTab('map')} />
          {found.batch !== null && <SelectedBatch {...props} isDamaged={isDamaged} />}
        </>
      )}
    </Loaded>
  )
}

/** Returns the base offset of the selected segment, or else of the last one. */
function chooseSegment({ segments }: PartitionStorage, part: StoragePart): number {
  const segment = segments.find(({ baseOffset }) => baseOffset === part.segment) ?? segments.at(-1)
  return segment?.baseOffset ?? 0
}

/** Whether the selected batch is among the loaded ones, and has no readable header. */
function isBatchDamaged(loaded: BatchWindow | undefined, part: StoragePart): boolean {
  const selectedBatch = loaded?.batches.find(({ position }) => position === part.batch)
  return selectedBatch !== undefined && selectedBatch.header === null
}

/** Shown before the first seek. It offers the offset in the middle of the log as an example. */
function SeekIntro({ storage: { segments, checkpoints }, onSeek }: FilesProps) {
  const firstOffset = checkpoints.logStart ?? segments[0]?.baseOffset ?? 0
  const offset = Math.floor((firstOffset + (checkpoints.highWatermark ?? firstOffset)) / 2)
  const example = (
    <Button tone="primary" onClick={() => onSeek({ offset })}>
      {texts.seek.example(offset)}
    </Button>
  )
  return (
    <EmptyState title={texts.seek.title} actions={example}>
      {texts.seek.intro}
    </EmptyState>
  )
}

/** Shows the selected batch with its records, if a batch is selected. */
function SelectedBatch({ replica, part, isDamaged, onPart }: FilesProps & { readonly isDamaged: boolean }) {
  const { segment, batch: position, record = null } = part
  if (segment === undefined || position === undefined) return null
  return (
    <Shelf>
      {isDamaged ? (
        <p className={styles.note}>{batchTexts.batch.damaged}</p>
      ) : (
        <BatchPanel
          replica={replica}
          segment={segment}
          position={position}
          record={record}
          onRecord={next => onPart({ ...part, record: next })}
        />
      )}
    </Shelf>
  )
}

/** The line below the map: the removed segments, the checkpoints and the directory. */
const ReplicaDetails = ({ storage: { directory, removed, checkpoints } }: { readonly storage: PartitionStorage }) => (
  <p className={styles.facts}>
    {removed.count > 0 && <span>{words.removed(removed.count, removed.sizeBytes)}</span>}
    <Checkpoints checkpoints={checkpoints} />
    <span className="mono faint cut" title={directory ?? undefined}>
      {directory}
    </span>
  </p>
)

/** Lists the replica's checkpointed offsets that are known, such as its log start offset and its high watermark. */
function Checkpoints({ checkpoints }: { readonly checkpoints: PartitionCheckpoints }) {
  const { checkpoint: names, checkpointHints: hints } = texts.beside
  const known = (Object.keys(names) as (keyof PartitionCheckpoints)[]).filter(name => checkpoints[name] !== null)
  return known.map(name => (
    <span key={name} title={hints[name]}>
      {names[name]} <span className="mono">{formatCount(checkpoints[name])}</span>
    </span>
  ))
}

function Legend({ storage: { segments } }: { readonly storage: PartitionStorage }) {
  const counts = new Map<string, number>()
  for (const { state } of segments) counts.set(state, (counts.get(state) ?? 0) + 1)
  return <StateLegend counts={counts} />
}
