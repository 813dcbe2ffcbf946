import { useConnection, useReadOnlyReason } from '../../../common/connections.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/button.tsx'
import { EmptyState, FailureState, Skeleton } from '../../../widgets/states.tsx'
import { texts } from '../texts.ts'
import { zonedNote } from './note-line.tsx'

const words = texts.empty
import type { ReadContext } from '../reading/read-context.ts'
import type { ScanResult } from '../scan/scan-bar.tsx'
import type { StartKind } from '../toolbar/start-choice.ts'
import type { Live } from '../live/use-live.ts'
import type { OpenSession } from '../reading/use-session.ts'

export interface NoRowsProps {
  readonly context: ReadContext
  readonly session: OpenSession
  readonly isReading: boolean
  /** The number of rows before filtering. */
  readonly loaded: number
  /** The filter is still looking into long values. */
  readonly isSearching: boolean
  readonly scan: ScanResult | null
  readonly live: Live | null
  readonly onStart: (kind: StartKind) => void
  readonly onFilter: (filter: string) => void
}

/** Explains why there are no rows, and offers the next step. */
export function NoRows(props: NoRowsProps) {
  const { session, live, scan, loaded } = props
  if (loaded > 0) return props.isSearching ? <EmptyState title={words.searchingLong} /> : <NoneMatches {...props} />
  if (live !== null)
    return <EmptyState title={live.buffer.isReady ? words.live : words.liveStarting}>{words.liveHint}</EmptyState>
  if (scan !== null)
    return scan.isRunning ? (
      <EmptyState title={words.searching} />
    ) : (
      <EmptyState title={words.notFound}>{words.notFoundHint}</EmptyState>
    )
  if (session.failure !== null) return <FailureState failure={session.failure} onRetry={session.retry} />
  if (session.isLoading || session.session === null) return <Skeleton lines={14} />
  return <NothingThere {...props} />
}

const NoneMatches = ({ loaded, onFilter }: NoRowsProps) => (
  <EmptyState title={words.noMatch(loaded)} actions={<Button onClick={() => onFilter('')}>{words.clearFilter}</Button>}>
    {words.noMatchHint}
  </EmptyState>
)

function NothingThere({ session, context, onStart }: NoRowsProps) {
  const readOnlyReason = useReadOnlyReason(context.connection)
  const zone = useTimeZone()
  const { connection, topic } = context
  const address = useConnection(connection)?.bootstrap[0]
  const newest = <Button onClick={() => onStart('newest')}>{words.showNewest}</Button>
  const note = session.session?.note ?? null
  if (note !== null) return <EmptyState title={zonedNote(note, zone)} actions={newest} />
  if ((session.session?.recordsAtMost ?? 0) > 0)
    return (
      <EmptyState title={words.hidden} actions={newest}>
        {words.hiddenHint}
      </EmptyState>
    )
  return (
    <EmptyState
      title={words.topic(topic)}
      {...(address === undefined ? {} : { command: `echo 'hello' | kcat -P -b ${address} -t ${topic}` })}
      actions={
        <Button tone="primary" disabledReason={readOnlyReason} onClick={() => openPage({ kind: 'produce', connection, topic })}>
          {words.produce}
        </Button>
      }
    >
      {words.topicHint}
    </EmptyState>
  )
}
