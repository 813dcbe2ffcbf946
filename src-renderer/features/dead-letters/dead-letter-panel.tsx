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
  readonly cause: DeadLetterCause
  readonly letter: DeadLetterRow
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
  const reason = props.reason ?? (detail?.sends === null ? words.nothingToReplay : undefined)
  const edit = () => detail && onReplay({ recordIds: [letter.id], edit: { letter, detail } })
  return (
    <section className={styles.panel} aria-label={words.label}>
      <div className={styles.row}>
        <Button onClick={() => onInspect(letter)}>{words.inspect}</Button>
        <Button disabled={detail === undefined} disabledReason={reason} onClick={edit}>
          {words.edit}
        </Button>
        <Button
          disabledReason={reason}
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
  if (cause.id !== otherCauses) facts.push([words.source, cause.writer])
  if (cause.reader !== null) facts.push([words.consumerLabel(cause.writer), cause.reader])
  if (letter.replayOf !== undefined) facts.push([texts.recordList.states.again, words.afterReplay])
  if (sent !== undefined)
    facts.push([texts.recordList.states[sent.state], words.replayedTo(sent.to, recordTime(sent.atMs, timeZone).text)])
  return <Facts facts={[...facts, ...detail.facts]} />
}

function renderOriginal(connection: string, { origin }: DeadLetterRow, { original }: DeadLetterDetail): ReactNode {
  const { topic, partition, offset } = origin
  if (topic === null || partition === null || offset === null) return words.noOrigin
  const record = { topic, partition, offset }
  const messages = { kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } } as const
  return (
    <>
      {original === 'gone' && `${positionName(record)} ${words.gone}`}
      <div className="accent">{original !== 'gone' && <PageLink route={messages}>{positionName(record)}</PageLink>}</div>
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
