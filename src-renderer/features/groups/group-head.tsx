// The headline of a group's page. A *finding* is one result of the group's diagnosis, such as "billing is stuck on 5 partitions". It has a
// `sentence`, its `evidence` and a fix (`cure`). `about.records` lists the records that the group is stuck at, if any.
import type { ReactNode } from 'react'
import type {
  Finding,
  PartitionPosition,
  UnconfirmedFinding,
  Verdict,
  WaitingGroup,
} from '../../../src-main/contract/views/findings.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { isLibraryDefault, levelTones } from '../../common/monitoring/group-findings.tsx'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { PoisonRecordButton } from '../../common/records/record-reset.tsx'
import { FindingLink } from '../../navigation/finding-link.tsx'
import { openWithAction } from '../../navigation/page-actions.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Status } from '../../widgets/display/marks.tsx'
import { toOption } from '../../widgets/controls/search-options.ts'
import { Select } from '../../widgets/controls/select.tsx'
import { texts as shareTexts } from './share/texts.ts'
import { texts } from './texts.ts'
import styles from './groups.module.css'
import { firstAndRest } from '../../common/monitoring/sentence.ts'
import { FindingNotes } from '../../common/monitoring/finding-notes.tsx'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { toInspectorRoute } from '../../navigation/record-route.ts'

const lagTexts = texts.lag

/** This many stuck records get a button each. Any further ones go into a select. */
const buttonsMax = 4
const otherFindingsMax = 3

interface GroupHeadProps {
  readonly connection: string
  readonly group: string
  /** The summary of the group's health: a headline (`main`), the details (`rest`), and the finding that it is based on, if any. */
  readonly verdict: Verdict
  /** Worst first. The verdict already shows the first one, unless the group is waiting. */
  readonly findings: readonly Finding[]
  readonly waiting?: WaitingGroup | undefined
  readonly unconfirmed?: UnconfirmedFinding | undefined
  /** The record to link to if no finding names one. */
  readonly nextRecord: PartitionPosition | undefined
  /** The group has no members, and `nextRecord` is its oldest waiting record. */
  readonly isStopped?: boolean
  /** A share group's page lists the records itself, so one button is enough. */
  readonly isShareGroup?: boolean
}

/**
 * Shows a group's diagnosis and the suggested fix. It links to records in one of three ways:
 * - A consumer group that is stuck gets a row of buttons below the headline, one for each record that it is stuck at.
 * - A share group that is stuck gets a single button in the headline, for the first such record.
 * - A group that is unhealthy, but not stuck at any record, gets a button in the headline for `nextRecord`.
 *
 * A waiting group links upstream instead, and one with a hot partition links to that partition's top keys.
 */
export function GroupHead({
  connection,
  group,
  verdict,
  findings,
  waiting,
  unconfirmed,
  nextRecord,
  isStopped = false,
  isShareGroup = false,
}: GroupHeadProps) {
  const stuckRecords = findings.flatMap(({ about }) => ('records' in about ? (about.records ?? []) : []))
  const needsAttention = verdict.tone !== 'good' && verdict.tone !== 'muted' && waiting === undefined
  const subject = (verdict.finding ?? unconfirmed)?.about
  const hotPartition = subject?.kind === 'group' ? subject.hotPartition : undefined
  const linkedNextRecord = needsAttention && stuckRecords.length === 0 ? nextRecord : undefined
  const stoppedAtText = isStopped && linkedNextRecord !== undefined ? describeStoppedAt(linkedNextRecord) : ''
  const shareGroupStuckRecord = isShareGroup ? stuckRecords[0] : undefined
  const otherFindings = findings.filter(it => it.key !== verdict.finding?.key && !isLibraryDefault(it))
  // A poison record is one that the group cannot process. Only with this finding do the buttons to skip or replay it appear.
  const poisonFinding = findings.find(it => it.id === 'poison-record')
  return (
    <>
      <PageHead tone={verdict.tone} main={verdict.main} {...arrangeDetails(verdict, stoppedAtText)}>
        {waiting !== undefined && <UpstreamLink connection={connection} waiting={waiting} />}
        {hotPartition === undefined ? (
          <MainAction connection={connection} finding={verdict.finding} nextRecord={linkedNextRecord} />
        ) : (
          <Button
            tone="primary"
            title={lagTexts.topKeysHint(partitionName(hotPartition))}
            onClick={() => openTopKeys(connection, hotPartition)}
          >
            {lagTexts.topKeys}
          </Button>
        )}
        {shareGroupStuckRecord !== undefined && (
          <Button
            tone="primary"
            title={formatRecordLabel(shareGroupStuckRecord)}
            onClick={() => openRecord(connection, shareGroupStuckRecord)}
          >
            {shareTexts.table.open}
          </Button>
        )}
      </PageHead>
      {otherFindings.length > 0 && <OtherFindings findings={otherFindings} />}
      {stuckRecords.length > 0 && !isShareGroup && (
        <RecordButtons connection={connection} records={stuckRecords}>
          <PoisonRecordButton connection={connection} group={group} finding={poisonFinding} kind="skip" />
          <PoisonRecordButton connection={connection} group={group} finding={poisonFinding} kind="replay" />
        </RecordButtons>
      )}
    </>
  )
}

const describeStoppedAt = (record: PartitionPosition): string => lagTexts.stoppedAt(formatSeekPosition(record))

/**
 * Divides the verdict's details between the headline's line (`rest`) and the note below it. Without a finding, the first sentence
 * follows the headline. With a finding, all details go into the note, followed by the suggested fix.
 */
function arrangeDetails({ finding, rest: details }: Verdict, stoppedAtText: string): { rest: string; note: ReactNode } {
  if (finding === null) {
    const { main: firstSentence, rest: laterSentences } = firstAndRest(details)
    return { rest: firstSentence, note: `${laterSentences} ${stoppedAtText}`.trim() || undefined }
  }
  const note = (
    <>
      {details} {stoppedAtText} <FindingNotes finding={finding} />
      <br />
      <b>{lagTexts.whatToDo}</b> <span className={styles.fix}>{finding.cure}</span>
    </>
  )
  return { rest: '', note }
}

interface MainActionProps extends Pick<GroupHeadProps, 'connection' | 'nextRecord'> {
  readonly finding: Finding | null
}

/** Opens the Transactions page if an open transaction blocks the group, and otherwise the group's next record. */
function MainAction({ connection, finding, nextRecord }: MainActionProps) {
  if (finding?.id === 'held-by-transaction')
    return (
      <Button tone="primary" onClick={() => openPage({ kind: 'transactions', connection })}>
        {lagTexts.showTransactions}
      </Button>
    )
  if (nextRecord === undefined) return null
  return (
    <Button
      tone="primary"
      title={lagTexts.openRecordHint(partitionName(nextRecord))}
      onClick={() => openNextRecord(connection, nextRecord)}
    >
      {lagTexts.openRecord}
    </Button>
  )
}

/** A group that only stopped at the same time may be unrelated, so the silent topic is offered too. */
function UpstreamLink({
  connection,
  waiting: { topic, upstream },
}: {
  readonly connection: string
  readonly waiting: WaitingGroup
}) {
  return (
    <>
      {upstream?.isLinked !== true && <FindingLink connection={connection} about={{ kind: 'topic', topic }} isButton />}
      {upstream !== undefined && (
        <FindingLink connection={connection} about={{ kind: 'group', group: upstream.group }} isButton />
      )}
    </>
  )
}

const OtherFindings = ({ findings }: { readonly findings: readonly Finding[] }) => (
  <ul className={styles.otherFindings} aria-label={lagTexts.otherFindings}>
    {findings.slice(0, otherFindingsMax).map(finding => (
      <li key={finding.key} title={finding.cure}>
        <Status tone={levelTones[finding.level]}>
          <b>{finding.sentence}</b>
        </Status>{' '}
        <span className="muted">
          {finding.evidence} <FindingNotes finding={finding} />
        </span>
      </li>
    ))}
    {findings.length > otherFindingsMax && <li className="muted">{texts.members.more(findings.length - otherFindingsMax)}</li>}
  </ul>
)

export const openRecord = (connection: string, record: PartitionPosition): void => openPage(toInspectorRoute(connection, record))

/** A committed offset is often that of a transaction marker. */
const openNextRecord = (connection: string, { topic, partition, offset }: PartitionPosition): void =>
  openPage({ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset, orNext: true } })

function openTopKeys(connection: string, { topic, partition, offset }: PartitionPosition): void {
  const shown = { start: 'offset', offset: String(offset), partitions: [partition] }
  openWithAction({ kind: 'topic', connection, topic, view: 'messages', shown }, 'show-top-keys')
}

const formatRecordLabel = (record: PartitionPosition): string => lagTexts.openAt(formatSeekPosition(record))

interface RecordButtonsProps {
  readonly connection: string
  readonly records: readonly PartitionPosition[]
  readonly children: ReactNode
}

function RecordButtons({ connection, records, children }: RecordButtonsProps) {
  // Several findings may name the same record, so this removes duplicates.
  const recordsByLabel = new Map(records.map(record => [formatRecordLabel(record), record]))
  // Sort by name, so that buttons don't move under the pointer.
  const sortedRecords = [...recordsByLabel.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
  const overflowRecords = sortedRecords.slice(buttonsMax)
  const openByLabel = (label: string) => {
    const record = overflowRecords.find(it => formatRecordLabel(it) === label)
    if (record !== undefined) openRecord(connection, record)
  }
  return (
    <div className={styles.records} role="group" aria-label={lagTexts.stuckRecords}>
      {sortedRecords.slice(0, buttonsMax).map(record => (
        <Button
          key={formatRecordLabel(record)}
          title={lagTexts.openRecordHint(partitionName(record))}
          onClick={() => openRecord(connection, record)}
        >
          {formatRecordLabel(record)}
        </Button>
      ))}
      {overflowRecords.length > 0 && (
        <Select
          label={texts.members.more(overflowRecords.length)}
          placeholder={texts.members.more(overflowRecords.length)}
          value={null}
          options={overflowRecords.map(record => toOption(formatRecordLabel(record)))}
          onChange={openByLabel}
        />
      )}
      {children}
    </div>
  )
}
