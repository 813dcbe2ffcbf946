import { useEffect, useState } from 'react'
import type { ReassignmentView, TopicDetail } from '../../../../src-main/contract/views/topics.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useStream } from '../../../bridge/use-stream.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../../widgets/dialogs/confirm.tsx'
import { formatBytes } from '../../../../src-main/shared/text/numbers.ts'
import { PartitionBadge, Status } from '../../../widgets/display/marks.tsx'
import { Banner } from '../../../widgets/display/states.tsx'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { movedFraction, computeMoveProgress, type Move, type MoveProgress } from './reassignment-moves.ts'
import styles from '../topics.module.css'
import { texts } from '../texts.ts'

const words = texts.reassignment

/** A reassignment that was started from this view. */
export interface StartedReassignment {
  readonly atMs: number
  readonly moves: readonly Move[]
  readonly throttle: number | null
}

export interface ReassignmentsPanelProps {
  readonly connection: string
  readonly detail: TopicDetail
  readonly detailAsOfMs: number
  readonly started: StartedReassignment | null
  readonly readOnly: string | undefined
  readonly onReload: () => void
  readonly onClose: () => void
}

const shownMax = 100

/** Shows the progress of the topic's reassignments. Renders nothing if there are none. */
export function ReassignmentsPanel(props: ReassignmentsPanelProps) {
  const { connection, detail, started } = props
  const [seen, setSeen] = useState<{ readonly atMs: number; readonly all: readonly ReassignmentView[] }>({ atMs: 0, all: [] })
  useStream('topics.reassignments', { connection }, all => setSeen({ atMs: Date.now(), all }))
  const ongoing = seen.all.filter(it => it.topic === detail.name)
  const sinceMs = (started?.atMs ?? 0) + settleMs
  const isFresh = seen.atMs > sinceMs && props.detailAsOfMs > sinceMs
  const progress = computeMoveProgress({ moves: started?.moves ?? [], ongoing, partitions: detail.partitions, isFresh })
  const moving = progress.filter(it => it.phase === 'moving' || it.phase === 'reading back').length
  useReloadWhenDone(moving, props.onReload)
  if (progress.length === 0) return null
  return (
    <section aria-label={words.title}>
      <Banner
        tone={progress.some(it => it.phase === 'not as planned') ? 'warn' : 'info'}
        actions={<Actions {...props} moving={moving} ongoing={ongoing} />}
      >
        {headline(progress, moving)}
      </Banner>
      <div className={styles.progress} tabIndex={-1}>
        {progress.slice(0, shownMax).map(it => (
          <ProgressLine key={it.partition} progress={it} />
        ))}
      </div>
    </section>
  )
}

/** For this long after a reassignment starts, responses may not reflect it yet. */
const settleMs = 300

function headline(progress: readonly MoveProgress[], moving: number): string {
  const failed = progress.filter(it => it.phase === 'not as planned').length
  if (moving > 0) return words.moving(moving, progress.length)
  if (failed > 0) return words.failed(failed)
  return words.done(progress.length)
}

function useReloadWhenDone(moving: number, reload: () => void): void {
  const isMoving = moving > 0
  useEffect(() => {
    if (!isMoving) reload()
  }, [isMoving, reload])
}

function Actions(props: ReassignmentsPanelProps & { readonly moving: number; readonly ongoing: readonly ReassignmentView[] }) {
  const { connection, detail, moving, ongoing, readOnly } = props
  const [isConfirming, setConfirming] = useState(false)
  const cancel = async () => {
    const partitions = ongoing.map(({ topic, partition }) => ({ topic, partition }))
    await bridge.call('topics.cancelReassignment', { connection, partitions })
    toast({ level: 'info', title: words.cancelled, detail: words.cancelledDetail(detail.name) })
    props.onReload()
  }
  if (moving === 0) return <Button onClick={props.onClose}>{words.close}</Button>
  return (
    <>
      <Button disabledReason={readOnly} disabled={ongoing.length === 0} onClick={() => setConfirming(true)}>
        {words.cancel}
      </Button>
      <ConfirmDialog
        title={words.cancelTitle}
        isOpen={isConfirming}
        onClose={() => setConfirming(false)}
        action={words.cancel}
        run={cancel}
      >
        {words.cancelEffect(ongoing.length)}
      </ConfirmDialog>
    </>
  )
}

const tones = { moving: 'info', done: 'good', 'not as planned': 'warn', 'reading back': 'muted' } as const

function ProgressLine({ progress }: { readonly progress: MoveProgress }) {
  const fraction = movedFraction(progress)
  const percent = fraction === null ? undefined : Math.round(fraction * 100)
  return (
    <>
      <PartitionBadge partition={progress.partition} />
      <span className={styles.ids}>
        {progress.from === null ? '' : `${progress.from.join(', ')} → `}
        {progress.to.join(', ')}
      </span>
      <div
        role="progressbar"
        aria-label={words.partition(progress.partition)}
        aria-valuemin={0}
        aria-valuemax={100}
        {...(percent === undefined ? {} : { 'aria-valuenow': percent })}
        className={styles.track}
      >
        <i style={{ width: `${percent ?? 0}%` }} />
      </div>
      <span className="muted number">
        {progress.totalBytes === null ? '' : words.of(formatBytes(progress.doneBytes), formatBytes(progress.totalBytes))}
      </span>
      <Status tone={tones[progress.phase]}>{progress.phase}</Status>
    </>
  )
}
