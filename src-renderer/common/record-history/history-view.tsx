import { useState } from 'react'
import * as z from 'zod/mini'
import type { RecordHistory } from '../../../src-main/contract/views/record-history.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Headline } from '../monitoring/headline.tsx'
import { useRecordReset } from '../records/record-reset.tsx'
import type { HistoryTarget } from '../../navigation/addresses.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { CopyableCode } from '../../widgets/display/code-block.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { usePaged } from '../../widgets/layout/use-paged.tsx'
import { useDisclosure } from '../../widgets/layout/view-state.ts'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'
import { ActionCommand } from '../monitoring/action-command.tsx'
import { DownstreamView } from './downstream-view.tsx'
import { HistoryAxis } from './history-axis.tsx'
import { mayChangeSoon } from './history-layout.ts'
import styles from './history.module.css'
import { texts } from './texts.ts'
import { UnlistedConsumerEvents, GroupEvents, HistoryEventList } from './history-events.tsx'
import { copyLink } from '../../navigation/copy-link.ts'
import type { Route } from '../../navigation/pages.ts'
import { historyRoute } from '../../navigation/record-route.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'

const allGroupsField = savedField('history.allGroups', z.boolean(), false)

const words = texts.history

const fastRefreshMs = 2_000
const slowRefreshMs = 15_000
/** Each refresh reads the offsets of all groups of the topic, which may be thousands. */
const refreshMsPerGroup = 10

/** Refreshes faster while the history is likely to change, for example because the user is about to skip or replay the record. */
function chooseRefreshMs(history: RecordHistory, isResetDialogOpen: boolean): number {
  const baseRefreshMs = isResetDialogOpen || mayChangeSoon(history) ? fastRefreshMs : slowRefreshMs
  return Math.max(baseRefreshMs, history.groups.length * refreshMsPerGroup)
}

/** Loads the history of an offset, and keeps it current. */
export function RecordHistoryLoader({ connection, target }: { readonly connection: string; readonly target: HistoryTarget }) {
  const { topic, ...position } = target
  // The interval depends on the response, so it is undefined until the first response has arrived.
  const [refreshMs, setRefreshMs] = useState<number>()
  const state = useCall(
    'records.explain',
    { connection, topic, record: { kind: 'offset', ...position } },
    refreshMs ? { refreshMs } : {},
  )
  // The reset dialog makes a group skip or replay the record. Closing it changes the interval, which refreshes the history at once.
  const isResetDialogOpen = useRecordReset(({ request }) => request !== null)
  const nextRefreshMs = state.data && chooseRefreshMs(state.data, isResetDialogOpen)
  if (nextRefreshMs !== refreshMs) setRefreshMs(nextRefreshMs)
  return (
    <Loaded state={state} hasChart>
      {history => <HistoryView connection={connection} history={history} link={historyRoute(connection, target)} />}
    </Loaded>
  )
}

const groupsShownAtFirst = 6

interface HistoryViewProps {
  readonly connection: string
  readonly history: RecordHistory
  readonly link?: Route
}

/** Shows what happened to a record: a headline, a chart, and the events of the record and of each consumer. */
export function HistoryView({ connection, history, link }: HistoryViewProps) {
  const { topic, position, row, headline, basis, stillHere } = history
  const caveatDisclosure = useDisclosure('history.caveat')
  const [showsAllGroups, setShowsAllGroups] = useTabState(allGroupsField)
  const [groups, moreGroupsButton] = usePaged(
    showsAllGroups ? history.groups : history.groups.slice(0, groupsShownAtFirst),
    'history.groups',
  )
  // These consumers have fetched from the record's partition without being members of one of the groups.
  const [consumers, moreConsumersButton] = usePaged(history.consumers, 'history.consumers')
  // A record that the broker rejected has no `position`. A deleted record has a position, but its content (`row`) is null.
  const record = position === null ? null : { topic, partition: position.partition, offset: position.offset }
  const readableRecord = row === null ? null : record
  return (
    <section aria-label={words.title} className={styles.history}>
      <div>
        <Headline tone={headline.tone} main={headline.main} rest="" isSmall />
        <p className="muted">{headline.rest}</p>
      </div>
      {headline.fix !== null && (
        <div className={styles.fix}>
          <p>
            <b>{words.fix}</b> {headline.fix.text}
          </p>
          {headline.fix.setting !== null && <CopyableCode label={words.setting} text={headline.fix.setting} />}
        </div>
      )}
      <ActionCommand connection={connection} action={headline.action} />
      {headline.caveat !== undefined && (
        <details {...caveatDisclosure} className={styles.caveat}>
          <summary>{words.caveat}</summary>
          {headline.caveat}
        </details>
      )}
      {stillHere !== undefined && (
        <div className={styles.fix}>
          <p>
            <b>{words.stillHere}</b> {stillHere.sentence} {stillHere.fix}
          </p>
        </div>
      )}
      {record && <HistoryAxis history={history} groups={groups} consumers={consumers.slice(0, groupsShownAtFirst)} />}
      {history.groups.length > groupsShownAtFirst && (
        <Button isPressed={showsAllGroups} onClick={() => setShowsAllGroups(!showsAllGroups)}>
          {words.allGroups(history.groups.length)}
        </Button>
      )}
      {record && row && <DownstreamView connection={connection} record={record} row={row} />}
      <div>
        <div className={styles.line}>
          <h3>{record === null ? topic : formatSeekPosition(record)}</h3>
          {link && (
            <Button tone="quiet" onClick={() => copyLink(link)}>
              Copy link
            </Button>
          )}
        </div>
        <HistoryEventList connection={connection} events={history.events} />
        <StoredCopies connection={connection} history={history} />
        {groups.map(group => (
          <GroupEvents key={group.group} connection={connection} record={readableRecord} group={group} />
        ))}
        {moreGroupsButton}
        {consumers.map(consumer => (
          <UnlistedConsumerEvents key={consumer.clientKey} connection={connection} consumer={consumer} />
        ))}
        {moreConsumersButton}
      </div>
      <DataSources basis={basis} />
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
