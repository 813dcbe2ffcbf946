// The panel for one dead-letter record. Its *original* is the record in the source topic that a consumer failed to process.
// To replay a dead-letter record is to produce its payload again, so that the consumer gets another try.
import { Copy } from 'lucide-react'
import type { ReactNode } from 'react'
import { simpleClassName, parseStackTrace } from '../../../src-main/shared/text/stack-trace.ts'
import { otherCauses } from '../../../src-main/contract/views/dead-letters.ts'
import type {
  DeadLetterCause,
  DeadLetterDetail,
  DeadLetterRow,
  ReplayedRecords,
} from '../../../src-main/contract/views/dead-letters.ts'
import { useCall } from '../../bridge/use-call.ts'
import { deadLetterTexts } from '../../common/records/dead-letter.ts'
import { texts as commonTexts } from '../../common/texts.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { historyRoute } from '../../navigation/record-route.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Facts } from '../../widgets/layout/layout.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { recordTime } from '../../widgets/display/time.ts'
import { countFailedAgain, groupFrames } from './cause-groups.ts'
import styles from './dead-letters.module.css'
import type { SelectedDeadLetters } from './replay-dialog.tsx'
import { texts } from './texts.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { PositionLink } from '../../navigation/position-link.tsx'

const words = texts.recordPanel

interface DeadLetterPanelProps {
  readonly connection: string
  readonly topic: string
  /** The failure that this record shares with others: the same error, application and topic. */
  readonly cause: DeadLetterCause
  /** The selected dead-letter record. */
  readonly letter: DeadLetterRow
  /** Set if the record has already been replayed. */
  readonly sent: ReplayedRecords | undefined
  /** Why replay is unavailable, if it is. */
  readonly reason: string | undefined
  readonly onInspect: (letter: DeadLetterRow) => void
  readonly onReplay: (selection: SelectedDeadLetters) => void
}

/** Shows where a dead-letter record came from and why it failed. */
export function DeadLetterPanel(props: DeadLetterPanelProps) {
  const { connection, topic, letter, onInspect, onReplay } = props
  const state = useCall('deadLetters.detail', { connection, topic, letter: letter.id })
  const { data: detail } = state
  // A replay sends the payload of either the dead-letter record or the original. It is possible that neither is available.
  const lacksPayload = detail?.sends === null
  const disabledReason = props.reason ?? (lacksPayload ? words.nothingToReplay : undefined)
  return (
    <section className={styles.panel} aria-label={words.label}>
      <div className={styles.row}>
        <Button onClick={() => onInspect(letter)}>{words.inspect}</Button>
        <Button disabledReason={disabledReason} onClick={() => onReplay({ recordIds: [letter.id], edit: letter })}>
          {deadLetterTexts.edit}
        </Button>
        <Button
          disabledReason={disabledReason}
          onClick={() => onReplay({ recordIds: [letter.id], failedAgain: countFailedAgain([letter]) })}
        >
          {deadLetterTexts.replay}
        </Button>
      </div>
      <Loaded state={state}>
        {loaded => (
          <>
            <DeadLetterFacts {...props} detail={loaded} />
            {loaded.trace === null ? <p className={styles.message}>{loaded.message}</p> : <Trace trace={loaded.trace} />}
          </>
        )}
      </Loaded>
    </section>
  )
}

/** Lists the record's details as pairs of a label and a value. */
function DeadLetterFacts({
  connection,
  topic,
  cause,
  letter,
  sent: replay,
  detail,
}: DeadLetterPanelProps & { readonly detail: DeadLetterDetail }) {
  const timeZone = useTimeZone()
  const facts: (readonly [string, ReactNode])[] = [
    [
      words.position,
      <PositionLink
        key="position"
        connection={connection}
        position={{ topic, partition: letter.partition, offset: letter.offset }}
      />,
    ],
    [words.original, renderOriginal(connection, letter, detail)],
  ]
  const { writer: framework, reader: failedGroupOrConnector } = cause
  // The framework, such as Spring Kafka, is omitted for the catch-all cause, whose records may come from different ones.
  const isCatchAllCause = cause.id === otherCauses
  if (!isCatchAllCause && framework !== 'Unknown') facts.push([words.source, framework])
  if (failedGroupOrConnector !== null) facts.push([words.consumerLabel(framework), failedGroupOrConnector])
  const hasFailedAfterReplay = letter.replayOf !== undefined
  if (hasFailedAfterReplay) facts.push([texts.recordList.states.again, words.afterReplay])
  if (replay !== undefined)
    facts.push([texts.recordList.states[replay.state], words.replayedTo(replay.to, recordTime(replay.atMs, timeZone).text)])
  return <Facts facts={[...facts, ...detail.facts]} />
}

/** Links to the original and to its history. If the original has been deleted, its position is shown without a link. */
function renderOriginal(connection: string, { origin }: DeadLetterRow, detail: DeadLetterDetail): ReactNode {
  const { topic, partition, offset } = origin
  if (topic === null || partition === null || offset === null) return topic ?? words.noOrigin
  const record = { topic, partition, offset }
  const isDeleted = detail.original === 'gone'
  return (
    <>
      {isDeleted && `${formatSeekPosition(record)} ${words.gone}`}
      <div className="accent">{!isDeleted && <PositionLink connection={connection} position={record} />}</div>
      <div className="accent">
        <PageLink route={historyRoute(connection, record)}>{commonTexts.recordHistory}</PageLink>
      </div>
    </>
  )
}

/** Shows the root cause first, since that is what users look for. */
function Trace({ trace }: { readonly trace: string }) {
  const exceptions = parseStackTrace(trace).map((exception, depth) => ({ ...exception, depth }))
  return (
    <div className={styles.trace} role="group" aria-label={words.trace}>
      <IconButton label={words.copyTrace} className={styles.copy} onClick={() => void copyText(trace)}>
        <Copy aria-hidden />
      </IconButton>
      {exceptions.toReversed().map(({ exception, message, frames, depth }, index) => (
        <div key={depth}>
          <p className={styles.message} title={exception}>
            {index > 0 && <span className="muted">{words.wrapped} </span>}
            <b>{simpleClassName(exception)}</b> {message}
          </p>
          <Frames frames={frames} />
        </div>
      ))}
    </div>
  )
}

/** Shows stack frames. Consecutive frames from libraries are collapsed. */
const Frames = ({ frames }: { readonly frames: readonly string[] }) =>
  groupFrames(frames)
    .map((run, position) => ({ ...run, position }))
    .map(({ isLibrary, lines, position }) =>
      isLibrary ? (
        <details key={position}>
          <summary>{words.libraryFrames(lines.length)}</summary>
          <pre>{lines.join('\n')}</pre>
        </details>
      ) : (
        <pre key={position}>{lines.join('\n')}</pre>
      ),
    )
