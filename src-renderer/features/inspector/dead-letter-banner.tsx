import type { DeadLetterSummary, ReplayedRecords } from '../../../src-main/contract/views/dead-letters.ts'
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { formatFailure } from '../../../src-main/shared/dead-letter-causes.ts'
import { deadLetterTexts, listReplayActions } from '../../common/records/dead-letter.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { recordTime } from '../../widgets/display/time.ts'
import styles from './inspector.module.css'
import { texts } from './texts.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { LinkedPositions } from '../../navigation/position-link.tsx'

interface DeadLetterBannerProps {
  readonly record: RecordId
  readonly deadLetter: DeadLetterSummary
  /** The banner still shows the previous record. */
  readonly isLoading: boolean
}

/** Says why and where a dead-letter record failed and whether it was replayed, and offers to replay it. */
export function DeadLetterBanner({ record, deadLetter, isLoading }: DeadLetterBannerProps) {
  const { connection, topic } = record
  const readOnlyReason = useReadOnlyReason(connection)
  const timeZone = useTimeZone()
  const replay = useCall('deadLetters.sent', { connection, topic }).data?.find(it => it.letters.includes(deadLetter.id))
  const cause = formatFailure(deadLetter)
  const origin = describeOrigin(deadLetter)
  return (
    <section className={styles.deadLetter} aria-label={deadLetterTexts.name}>
      <div>
        <p title={cause}>
          <strong className="bad">{deadLetterTexts.name}</strong> {cause}
        </p>
        {origin !== undefined && (
          <p className="muted" title={origin}>
            <LinkedPositions connection={connection} text={origin} positions={listOriginPosition(deadLetter)} />
          </p>
        )}
        {replay !== undefined && <p>{describeReplay(replay, timeZone)}</p>}
        {readOnlyReason !== undefined && <p className="muted">{readOnlyReason}</p>}
      </div>
      {listReplayActions(record, deadLetter, isLoading ? texts.bar.loading : readOnlyReason).map(action => (
        <Button key={action.label} disabledReason={action.disabledReason} onClick={action.run}>
          {action.label}
        </Button>
      ))}
    </section>
  )
}

const listOriginPosition = ({ origin: { topic, partition, offset } }: DeadLetterSummary): PartitionPosition[] =>
  topic === null || partition === null || offset === null ? [] : [{ topic, partition, offset }]

function describeOrigin({ origin: { topic, partition, offset }, reader }: DeadLetterSummary): string | undefined {
  if (topic === null) return reader === null ? undefined : `Failed in ${reader}`
  const position = partition === null || offset === null ? topic : formatSeekPosition({ topic, partition, offset })
  return reader === null ? `From ${position}` : `Failed in ${reader}, from ${position}`
}

const describeReplay = ({ state, to, atMs }: ReplayedRecords, timeZone: string): string =>
  `${state === 'sent' ? 'Replayed' : 'May have been replayed'} to ${to}, ${recordTime(atMs, timeZone).text}`
