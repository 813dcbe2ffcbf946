import type { ReactNode } from 'react'
import type { Finding, PartitionPosition, Verdict } from '../../../src-main/contract/views/findings.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { levelTones } from '../../common/monitoring/group-findings.tsx'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { PoisonRecordButton } from '../../common/records/record-reset.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import { toOption } from '../../widgets/controls/search-options.ts'
import { Select } from '../../widgets/controls/select.tsx'
import { texts as shareTexts } from './share/texts.ts'
import { FindingHelp } from '../../widgets/display/manual-link.tsx'
import { texts } from './texts.ts'
import styles from './groups.module.css'
import { firstAndRest } from '../../common/monitoring/sentence.ts'

const words = texts.lag

/** Any further records go into a select. */
const buttonsMax = 4
const othersMax = 3

interface GroupHeadProps {
  readonly connection: string
  readonly group: string
  readonly verdict: Verdict
  /** The verdict is based on the first finding. */
  readonly findings: readonly Finding[]
  /** The record to link to if no finding names one. */
  readonly next: PartitionPosition | undefined
  /** The group has no members, and `next` is its oldest waiting record. */
  readonly isStopped?: boolean
  /** A share group's page lists the records itself, so one button is enough. */
  readonly isShareGroup?: boolean
}

/** Shows a group's diagnosis, the suggested fix, and links to the records that the group is stuck at. */
export function GroupHead({
  connection,
  group,
  verdict,
  findings,
  next,
  isStopped = false,
  isShareGroup = false,
}: GroupHeadProps) {
  const { finding, tone, main, rest } = verdict
  const records = findings.flatMap(({ about }) => ('records' in about ? (about.records ?? []) : []))
  const shareRecord = isShareGroup ? records[0] : undefined
  const others = findings.slice(1)
  const poison = findings.find(it => it.id === 'poison-record')
  // Further sentences would not fit on the headline's line.
  const details = firstAndRest(rest)
  const needsAttention = tone !== 'good' && tone !== 'muted'
  const hasNext = records.length === 0 && needsAttention && next !== undefined
  const stop = hasNext && isStopped ? words.stoppedAt(partitionName(next), formatCount(next.offset)) : ''
  const advice = finding && (
    <>
      {rest} {stop}
      <br />
      <b>{words.cure}</b> {finding.cure} <FindingHelp id={finding.id} />
    </>
  )
  return (
    <>
      <PageHead
        tone={tone}
        main={main}
        rest={finding === null ? details.main : ''}
        note={advice ?? (`${details.rest} ${stop}`.trim() || undefined)}
      >
        {finding?.id === 'held-by-transaction' ? (
          <Button tone="primary" onClick={() => openPage({ kind: 'transactions', connection })}>
            {words.showTransactions}
          </Button>
        ) : (
          hasNext && (
            <Button tone="primary" title={words.openRecordHint(partitionName(next))} onClick={() => openRecord(connection, next)}>
              {words.openRecord}
            </Button>
          )
        )}
        {shareRecord !== undefined && (
          <Button tone="primary" title={formatRecordLabel(shareRecord)} onClick={() => openRecord(connection, shareRecord)}>
            {shareTexts.table.open}
          </Button>
        )}
      </PageHead>
      {others.length > 0 && <OtherFindings others={others} />}
      {records.length > 0 && !isShareGroup && (
        <RecordButtons connection={connection} records={records}>
          <PoisonRecordButton connection={connection} group={group} finding={poison} kind="skip" />
          <PoisonRecordButton connection={connection} group={group} finding={poison} kind="replay" />
        </RecordButtons>
      )}
    </>
  )
}

const OtherFindings = ({ others }: { readonly others: readonly Finding[] }) => (
  <ul className={styles.otherFindings} aria-label={words.otherFindings}>
    {others.slice(0, othersMax).map(finding => (
      <li key={finding.key} title={finding.cure}>
        <Status tone={levelTones[finding.level]}>
          <b>{finding.sentence}</b>
        </Status>{' '}
        <span className="muted">{finding.evidence}</span> <FindingHelp id={finding.id} />
      </li>
    ))}
    {others.length > othersMax && <li className="muted">{texts.members.more(others.length - othersMax)}</li>}
  </ul>
)

export const openRecord = (connection: string, { topic, partition, offset }: PartitionPosition): void =>
  openPage({ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } })

const formatRecordLabel = (at: PartitionPosition): string => words.openAt(partitionName(at), formatCount(at.offset))

interface RecordButtonsProps {
  readonly connection: string
  readonly records: readonly PartitionPosition[]
  readonly children: ReactNode
}

function RecordButtons({ connection, records, children }: RecordButtonsProps) {
  const distinct = new Map(records.map(at => [formatRecordLabel(at), at]))
  // Sort by name, so that buttons don't move under the pointer.
  const sorted = [...distinct.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
  const more = sorted.slice(buttonsMax)
  return (
    <div className={styles.records} role="group" aria-label={words.stuckRecords}>
      {sorted.slice(0, buttonsMax).map(at => (
        <Button
          key={formatRecordLabel(at)}
          title={words.openRecordHint(partitionName(at))}
          onClick={() => openRecord(connection, at)}
        >
          {formatRecordLabel(at)}
        </Button>
      ))}
      {more.length > 0 && (
        <Select
          label={texts.members.more(more.length)}
          placeholder={texts.members.more(more.length)}
          value={null}
          options={more.map(at => toOption(formatRecordLabel(at)))}
          onChange={label => more.filter(at => formatRecordLabel(at) === label).forEach(at => openRecord(connection, at))}
        />
      )}
      {children}
    </div>
  )
}
