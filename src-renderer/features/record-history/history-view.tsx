import { useState } from 'react'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type {
  ConsumerHistory,
  EvidenceLink,
  GroupHistory,
  HistoryEvent,
  RecordHistory,
} from '../../../src-main/contract/views/record-history.ts'
import { useCall } from '../../bridge/use-call.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { RecordResetButton, useRecordReset } from '../../common/records/record-reset.tsx'
import { positionName } from '../../common/topics/partition-name.ts'
import type { HistoryTarget } from '../../navigation/addresses.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import type { Route } from '../../navigation/pages.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { CopyableCode } from '../../widgets/display/code-block.tsx'
import { Status } from '../../widgets/display/marks.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { usePaged } from '../../widgets/layout/use-paged.tsx'
import { DownstreamView } from './downstream-view.tsx'
import { HistoryAxis } from './history-axis.tsx'
import { isRecordAhead, mayChangeSoon } from './history-layout.ts'
import styles from './history.module.css'
import { texts } from './texts.ts'

const words = texts.history
const groupsShownAtFirst = 6
const fastRefreshMs = 2_000
const slowRefreshMs = 15_000
/** Each refresh reads the offsets of all groups of the topic, which may be thousands. */
const refreshMsPerGroup = 10
/** A longer explanation goes below the headline. */
const headlineCharsMax = 80

function chooseRefreshMs(history: RecordHistory, isResetDialogOpen: boolean): number {
  const baseRefreshMs = isResetDialogOpen || mayChangeSoon(history) ? fastRefreshMs : slowRefreshMs
  return Math.max(baseRefreshMs, history.groups.length * refreshMsPerGroup)
}

/** Loads the history of an offset, and keeps it current. */
export function RecordHistoryLoader({ connection, target }: { readonly connection: string; readonly target: HistoryTarget }) {
  const { topic, ...position } = target
  const [refreshMs, setRefreshMs] = useState<number>()
  const state = useCall(
    'records.explain',
    { connection, topic, record: { kind: 'offset', ...position } },
    refreshMs ? { refreshMs } : {},
  )
  // Poll fast while the dialog that skips or replays the record is open. Closing it changes the interval, which refreshes at once.
  const isResetDialogOpen = useRecordReset(({ request }) => request !== null)
  const nextRefreshMs = state.data && chooseRefreshMs(state.data, isResetDialogOpen)
  if (nextRefreshMs !== refreshMs) setRefreshMs(nextRefreshMs)
  return (
    <Loaded state={state} hasChart>
      {history => <HistoryView connection={connection} history={history} />}
    </Loaded>
  )
}

/** Shows what happened to a record: a headline, a chart, and the events of the record and of each consumer. */
export function HistoryView({ connection, history }: { readonly connection: string; readonly history: RecordHistory }) {
  const { topic, position, row, headline, basis } = history
  const [showsAllGroups, setShowsAllGroups] = useState(false)
  const [groups, moreGroupsButton] = usePaged(showsAllGroups ? history.groups : history.groups.slice(0, groupsShownAtFirst))
  // These consumers have fetched from the record's partition without being members of one of the groups.
  const [consumers, moreConsumersButton] = usePaged(history.consumers ?? [])
  // A record that the broker rejected has no `position`. A deleted record has a position, but its content (`row`) is null.
  const record = position && { topic, partition: position.partition, offset: position.offset }
  const readableRecord = row === null ? null : record
  // A headline has a short statement (`main`), and an explanation (`rest`).
  const isHeadlineLong = headline.main.length + headline.rest.length > headlineCharsMax
  return (
    <section aria-label={words.title}>
      <PageHead
        tone={headline.tone}
        main={headline.main}
        rest={isHeadlineLong ? '' : headline.rest}
        note={isHeadlineLong ? headline.rest : undefined}
        wraps
      />
      <div className={styles.history}>
        {headline.fix !== null && (
          <div className={styles.fix}>
            <p>
              <b>{words.fix}</b> {headline.fix.text}
            </p>
            {headline.fix.setting !== null && <CopyableCode label={words.setting} text={headline.fix.setting} />}
          </div>
        )}
        {record && <HistoryAxis history={history} groups={groups} consumers={consumers.slice(0, groupsShownAtFirst)} />}
        {history.groups.length > groupsShownAtFirst && (
          <Button isPressed={showsAllGroups} onClick={() => setShowsAllGroups(!showsAllGroups)}>
            {words.allGroups(history.groups.length)}
          </Button>
        )}
        <div>
          <div className={styles.line}>
            <h3>{record === null ? topic : positionName(record)}</h3>
            {readableRecord && (
              <PageLink route={toRoute(connection, { kind: 'record', ...readableRecord })}>{texts.open}</PageLink>
            )}
          </div>
          <EventList connection={connection} events={history.events} />
          <StoredCopies connection={connection} history={history} />
          {groups.map(group => (
            <GroupEvents key={group.group} connection={connection} record={readableRecord} group={group} />
          ))}
          {moreGroupsButton}
          {consumers.map(consumer => (
            <ConsumerEvents key={consumer.clientKey} connection={connection} consumer={consumer} />
          ))}
          {moreConsumersButton}
        </div>
        <div className={styles.aside}>
          {record && row && <DownstreamView connection={connection} record={record} row={row} />}
          <DataSources basis={basis} />
        </div>
      </div>
    </section>
  )
}

/** Says which data the history is built from, such as observed requests or sampled offsets, and since when. */
function DataSources({ basis: { source, sinceMs, notes } }: Pick<RecordHistory, 'basis'>) {
  const timeZone = useTimeZone()
  const sinceText = sinceMs === null ? null : formatTime(sinceMs, timeZone).slice(0, -'.000'.length)
  return (
    <section aria-label={words.basis}>
      <h3>{words.basis}</h3>
      <p className="muted">
        {words.since(source, sinceText)} {notes.join(' ')}
      </p>
    </section>
  )
}

/** Links to the record in the log files of each replica. A record that was lost in a leader change can only be seen there. */
function StoredCopies({ connection, history }: { readonly connection: string; readonly history: RecordHistory }) {
  const { topic, position, storedCopies = [] } = history
  if (position === null || storedCopies.length === 0) return null
  return (
    <p className={styles.copies}>
      <span className="muted">{history.outcome === 'lost' ? words.stillOnDisk : words.onDisk}</span>
      {storedCopies.map(({ brokerId: broker, ...filePosition }) => (
        <PageLink
          key={broker}
          route={{
            kind: 'topic',
            connection,
            topic,
            view: 'storage',
            part: { partition: position.partition, broker, ...filePosition },
          }}
        >
          {words.brokerLog(broker)}
        </PageLink>
      ))}
    </p>
  )
}

interface GroupEventsProps {
  readonly connection: string
  /** Null if the record is no longer in the log. */
  readonly record: PartitionPosition | null
  readonly group: GroupHistory
}

function GroupEvents({ connection, record, group: groupHistory }: GroupEventsProps) {
  const { group, tone, summary, events } = groupHistory
  // A record that is still ahead of the group can be skipped. One that the group has passed can be replayed.
  const resetKind = record !== null && isRecordAhead(record.offset, groupHistory) ? 'skip' : 'replay'
  return (
    <div role="group" aria-label={group}>
      <div className={styles.line}>
        <h3>
          <Status tone={tone}>{summary}</Status>
        </h3>
        <PageLink route={{ kind: 'group', connection, group }}>{words.links.group}</PageLink>
        {record !== null && <RecordResetButton {...record} connection={connection} group={group} kind={resetKind} />}
      </div>
      <EventList connection={connection} events={events} />
    </div>
  )
}

function ConsumerEvents({ connection, consumer }: { readonly connection: string; readonly consumer: ConsumerHistory }) {
  return (
    <div role="group" aria-label={consumer.clientId}>
      <div className={styles.line}>
        <h3>
          <Status tone={consumer.tone}>{consumer.summary}</Status>
        </h3>
      </div>
      <EventList connection={connection} events={consumer.events} />
    </div>
  )
}

function EventList({ connection, events }: { readonly connection: string; readonly events: readonly HistoryEvent[] }) {
  const timeZone = useTimeZone()
  return (
    <ol className={styles.events}>
      {events.map(({ kind, time, text, memberId, link }, index) => (
        // oxlint-disable-next-line react/no-array-index-key -- events have no identity but their position
        <li key={index}>
          <b>
            <i className={styles.mark} data-kind={kind} /> {words.kinds[kind]}
          </b>
          <span className={styles.time}>
            {time === null ? <em>{words.noTime}</em> : formatTime(time.fromMs, timeZone)}
            {time !== null && time.toMs > time.fromMs && <div>{words.within(time.toMs - time.fromMs, kind)}</div>}
          </span>
          <span>
            {text} {memberId !== null && <div className="muted">{words.member(memberId)}</div>}
          </span>
          {link !== null && <PageLink route={toRoute(connection, link)}>{words.links[link.kind]}</PageLink>}
        </li>
      ))}
    </ol>
  )
}

/** Returns the page that shows the evidence for an event. The `wire` route is the Requests page. */
function toRoute(connection: string, link: EvidenceLink): Route {
  switch (link.kind) {
    case 'record': {
      const { topic, ...at } = link
      return { kind: 'topic', connection, topic, view: 'messages', at }
    }
    case 'client':
      return { kind: 'wire', connection, clients: [link.key] }
    case 'topic-config':
      return { kind: 'topic', connection, topic: link.topic, view: 'config' }
    case 'timeline':
      return { kind: 'timeline', connection, filter: { topic: link.topic }, ...(link.atMs === null ? {} : { atMs: link.atMs }) }
    default:
      return { ...link, connection }
  }
}
