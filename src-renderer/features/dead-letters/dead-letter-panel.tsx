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
import { texts as commonTexts } from '../../common/texts.ts'
import { positionName } from '../../common/topics/partition-name.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { historyRoute } from '../../navigation/record-history.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Facts } from '../../widgets/layout/layout.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { recordTime } from '../../widgets/display/time.ts'
import { countFailedAgain, groupFrames } from './cause-groups.ts'
import styles from './dead-letters.module.css'
import type { ReplaySelection } from './replay-dialog.tsx'
import { texts } from './texts.ts'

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
  readonly onReplay: (selection: ReplaySelection) => void
}

/** Shows where a dead-letter record came from and why it failed. */
export function DeadLetterPanel(props: DeadLetterPanelProps) {
  const { connection, topic, letter, onInspect, onReplay } = props
  const state = useCall('deadLetters.detail', { connection, topic, letter: letter.id })
  const { data: detail } = state
  // `sends` is null if the dead-letter record has no payload and the original cannot be read.
  const disabledReason = props.reason ?? (detail?.sends === null ? words.nothingToReplay : undefined)
  const editAndReplay = () => detail && onReplay({ recordIds: [letter.id], edit: { letter, detail } })
  return (
    <section className={styles.panel} aria-label={words.label}>
      <div className={styles.row}>
        <Button onClick={() => onInspect(letter)}>{words.inspect}</Button>
        <Button disabled={detail === undefined} disabledReason={disabledReason} onClick={editAndReplay}>
          {words.edit}
        </Button>
        <Button
          disabledReason={disabledReason}
          onClick={() => onReplay({ recordIds: [letter.id], failedAgain: countFailedAgain([letter]) })}
        >
          {words.replay}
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
  sent,
  detail,
}: DeadLetterPanelProps & { readonly detail: DeadLetterDetail }) {
  const timeZone = useTimeZone()
  const facts: (readonly [string, ReactNode])[] = [
    [words.position, positionName({ topic, partition: letter.partition, offset: letter.offset })],
    [words.original, renderOriginal(connection, letter, detail)],
  ]
  const { writer: framework, reader: failedGroupOrConnector } = cause
  // `otherCauses` is the catch-all cause, whose records may come from any framework.
  if (cause.id !== otherCauses) facts.push([words.source, framework])
  if (failedGroupOrConnector !== null) facts.push([words.consumerLabel(framework), failedGroupOrConnector])
  const hasFailedAfterReplay = letter.replayOf !== undefined
  if (hasFailedAfterReplay) facts.push([texts.recordList.states.again, words.afterReplay])
  if (sent !== undefined)
    facts.push([texts.recordList.states[sent.state], words.replayedTo(sent.to, recordTime(sent.atMs, timeZone).text)])
  return <Facts facts={[...facts, ...detail.facts]} />
}

/** Links to the record that failed, unless it has been deleted, and to its history. */
function renderOriginal(connection: string, { origin }: DeadLetterRow, { original }: DeadLetterDetail): ReactNode {
  const { topic, partition, offset } = origin
  if (topic === null || partition === null || offset === null) return words.noOrigin
  const record = { topic, partition, offset }
  const recordRoute = { kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } } as const
  return (
    <>
      {original === 'gone' && `${positionName(record)} ${words.gone}`}
      <div className="accent">{original !== 'gone' && <PageLink route={recordRoute}>{positionName(record)}</PageLink>}</div>
      <div className="accent">
        <PageLink route={historyRoute(connection, record)}>{commonTexts.recordHistory}</PageLink>
      </div>
    </>
  )
}

/** Shows the root cause first, since that is what users look for. */
function Trace({ trace }: { readonly trace: string }) {
  const causes = parseStackTrace(trace).map((cause, depth) => ({ ...cause, depth }))
  return (
    <div className={styles.trace} role="group" aria-label={words.trace}>
      <IconButton label={words.copyTrace} className={styles.copy} onClick={() => void copyText(trace)}>
        <Copy aria-hidden />
      </IconButton>
      {causes.toReversed().map(({ exception, message, frames, depth }, index) => (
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
