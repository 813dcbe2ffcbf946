import { useState } from 'react'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { GroupDiagnosis, PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { GroupDetail } from '../../../../src-main/contract/views/groups.ts'
import type { InFlight } from '../../../../src-main/contract/views/in-flight.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { Stack } from '../../../widgets/layout/layout.tsx'
import { EmptyState, Loaded } from '../../../widgets/display/states.tsx'
import { StableHeight } from '../../../widgets/layout/stable-height.tsx'
import { GroupHead, openRecord } from '../group-head.tsx'
import { FlightTable } from './flight-table.tsx'
import { countByStatus, computeMemberActivity } from './flight.ts'
import { countedStatuses, signs, type PartitionStrip, Strips } from './strips.tsx'
import { texts } from './texts.ts'
import styles from './share.module.css'

const refreshMs = 1_000
const rateWindowMs = 6_500

interface FlightViewProps {
  readonly connection: string
  readonly detail: GroupDetail
  readonly diagnosis: GroupDiagnosis | undefined
}

/**
 * Shows a share group's in-flight records, as reported by the local brokers: the counts by state, a *strip* for each partition (a row of
 * cells, coloured by the state of its offsets), a table of records, and the members. `flight` is the brokers' latest response.
 */
export function InFlightRecordsView({ connection, detail, diagnosis }: FlightViewProps) {
  const state = useCall('groups.inFlight', { connection, group: detail.summary.group }, { refreshMs })
  return (
    <Stack>
      <StableHeight>
        {diagnosis !== undefined && (
          <GroupHead connection={connection} group={detail.summary.group} {...diagnosis} nextRecord={undefined} isShareGroup />
        )}
      </StableHeight>
      <Loaded state={state}>{flight => flight && <Flight connection={connection} detail={detail} flight={flight} />}</Loaded>
    </Stack>
  )
}

/** Returns a strip for every partition of the group. Its `flight` is undefined if the leader has not reported that partition. */
function buildStrips(detail: GroupDetail, { partitions }: InFlight): readonly PartitionStrip[] {
  const strips = new Map<string, PartitionStrip>(detail.partitions.map(it => [partitionName(it), { ...it, flight: undefined }]))
  for (const flight of partitions) strips.set(partitionName(flight), { topic: flight.topic, partition: flight.partition, flight })
  return [...strips.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
}

function Flight({ connection, detail, flight }: Omit<FlightViewProps, 'diagnosis'> & { readonly flight: InFlight }) {
  const strips = buildStrips(detail, flight)
  if (strips.length === 0) return <EmptyState title={texts.noPartitions}>{texts.noPartitionsHint}</EmptyState>
  const unreportedCount = strips.length - flight.partitions.length
  const counts = flight.partitions.length === 0 ? undefined : countByStatus(flight.partitions)
  const open = (record: PartitionPosition) => openRecord(connection, record)
  return (
    <div className={styles.flight}>
      <div className={styles.counts}>
        {countedStatuses.map(status => (
          <div key={status} role="group" aria-label={texts.statuses[status]} title={texts.hints[status]}>
            <div>
              <i data-look={status} aria-hidden>
                {signs[status]}
              </i>
              {texts.statuses[status]}
            </div>
            <b>{formatCount(counts?.[status])}</b> {texts.unit(counts?.[status] ?? null)}
          </div>
        ))}
        {unreportedCount > 0 && counts !== undefined && <p>{texts.partly(unreportedCount)}</p>}
      </div>
      <Strips strips={strips} onOpen={open} />
      <div className={styles.below}>
        <div className={styles.list}>
          <FlightTable
            connection={connection}
            partitions={flight.partitions}
            members={detail.members}
            isComplete={unreportedCount === 0}
            onOpen={open}
          />
        </div>
        <ShareMembers detail={detail} flight={flight} />
      </div>
    </div>
  )
}

/** Returns the oldest response from the last few seconds, as the baseline for rates. Its `runs` (the records' states) are dropped. */
function useRateBaseline(flight: InFlight): InFlight | undefined {
  const [recentResponses, setRecentResponses] = useState<readonly InFlight[]>([])
  if (recentResponses.at(-1)?.asOfMs !== flight.asOfMs) {
    const withoutRuns = { ...flight, partitions: flight.partitions.map(it => ({ ...it, runs: [] })) }
    setRecentResponses([...recentResponses.filter(it => Math.abs(flight.asOfMs - it.asOfMs) < rateWindowMs), withoutRuns])
  }
  // The baseline must be from an earlier refresh than the current response.
  return recentResponses.find(it => flight.asOfMs - it.asOfMs >= refreshMs / 2)
}

function ShareMembers({ detail, flight }: { readonly detail: GroupDetail; readonly flight: InFlight }) {
  const words = texts.workers
  const activity = computeMemberActivity(detail.members, flight, useRateBaseline(flight))
  return (
    <section className={styles.workers} aria-label={words.name}>
      <h2>{words.name}</h2>
      {activity.length === 0 && <p className="muted">{words.none}</p>}
      <ul>
        {activity.map(({ memberId, name, held: acquiredCount, acceptedPerSecond }) => (
          <li key={memberId}>
            <b className="cut" title={name}>
              {name}
            </b>
            <span title={words.rateHint}>{words.rate(acceptedPerSecond)}</span>
            <span className="muted">{words.held(acquiredCount)}</span>
          </li>
        ))}
      </ul>
    </section>
  )
}
