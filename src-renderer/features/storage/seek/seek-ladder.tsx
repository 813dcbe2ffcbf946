import type { CSSProperties } from 'react'
import type { PartitionStorage, SeekExplanation, SeekTarget } from '../../../../src-main/contract/views/storage.ts'
import { listSeekSteps, type RungCell, recordsShown, buildSeekRungs, describeSeek, type SeekSurroundings } from './seek-steps.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import type { Replica } from '../use-batches.ts'
import { texts } from '../texts.ts'
import styles from './seek.module.css'

const words = texts.seek
const batchesMax = 500

interface SeekLadderProps {
  readonly replica: Replica
  readonly storage: PartitionStorage
  readonly to: SeekTarget
  readonly found: SeekExplanation
  readonly onMap: () => void
}

/** Shows how a broker looks up an offset or a time, level by level: segment, index, batch, record. */
export function SeekLadder({ replica, storage, to, found, onMap }: SeekLadderProps) {
  const timeZone = useTimeZone()
  const rungs = buildSeekRungs(found, { segments: storage.segments, ...useSurroundings(replica, found) })
  return (
    <>
      <PageHead {...describeSeek(found)}>{found.batch !== null && <Button onClick={onMap}>{words.onMap}</Button>}</PageHead>
      <ol className={styles.ladder} aria-label={words.steps}>
        {listSeekSteps(found, to, ms => formatTime(ms, timeZone)).map(({ title, text }) => (
          <li key={title}>
            <p>
              <b>{title}</b> {text}
            </p>
            <Rung cells={rungs.get(title) ?? []} />
          </li>
        ))}
      </ol>
    </>
  )
}

function useSurroundings(replica: Replica, found: SeekExplanation): Omit<SeekSurroundings, 'segments'> {
  const { segment, batch, record, offsetIndex, scannedBatches } = found
  const location = segment === null || batch === null ? null : { ...replica, segment, position: batch.position }
  const scanned = { at: offsetIndex?.position ?? 0, count: Math.min(batchesMax, scannedBatches + 1) }
  const fromRecord = Math.max(
    0,
    Math.min((record?.index ?? 0) - recordsShown / 2, (batch?.header?.recordCount ?? 0) - recordsShown),
  )
  return {
    batches: useCall('storage.batches', location && { ...replica, segment: location.segment, ...scanned }).data?.batches ?? [],
    records: useCall('storage.batch', record && location && { ...location, fromRecord }).data?.records ?? [],
    bytes: useCall('storage.record', record && location && { ...location, record: record.index }).data,
  }
}

const sumWeights = (cells: readonly RungCell[]): number => cells.reduce((sum, { weight }) => sum + weight, 0)

/** One level, with a funnel from the matching cell to the next level. Decorative, because the adjacent text says the same. */
function Rung({ cells }: { readonly cells: readonly RungCell[] }) {
  const at = cells.findIndex(({ kind }) => kind === 'found')
  const share = (count: number) => `${(sumWeights(cells.slice(0, count)) / sumWeights(cells)) * 100}%`
  return (
    <div className={styles.rung} aria-hidden>
      <div className={styles.cells}>
        {cells.map(({ kind, label, note, weight }, index) => (
          <span key={`${index}`} data-kind={kind} style={{ width: `${(weight / sumWeights(cells)) * 100}%` }}>
            <span className="cut">{label}</span>
            {note !== undefined && <small className="cut">{note}</small>}
          </span>
        ))}
      </div>
      {at >= 0 && <i className={styles.funnel} style={{ '--from': share(at), '--to': share(at + 1) } as CSSProperties} />}
    </div>
  )
}
