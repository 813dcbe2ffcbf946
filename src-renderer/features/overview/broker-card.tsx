import type { ReactNode } from 'react'
import type { RateSample } from '../../../src-main/contract/views/cluster.ts'
import { SmallLine } from '../../charts/small-line.tsx'
import { formatBytes, formatCount, plural } from '../../widgets/format.ts'
import { Facts } from '../../widgets/layout.tsx'
import { Chip, Status } from '../../widgets/marks.tsx'
import { delayText } from './broker-rows.ts'
import type { BrokerRow } from './broker-rows.ts'
import styles from './overview.module.css'
import { texts } from './broker-texts.ts'

const words = texts.brokers

interface BrokerCardProps {
  readonly row: BrokerRow
  readonly samples: readonly RateSample[]
  readonly isHighlighted: boolean
  readonly actions: ReactNode
}

/** One broker: its state, what it does and what it holds. */
export function BrokerCard({ row, samples, isHighlighted, actions }: BrokerCardProps) {
  const { state, address, brokerId } = row
  return (
    <li className={styles.broker} data-active={isHighlighted}>
      <div className={styles.brokerHead}>
        <span title={state.reason ?? undefined}>
          <Status tone={state.tone}>
            <h3>{words.name(brokerId)}</h3>
          </Status>
        </span>
        {state.tone === 'good' ? <span className="visually-hidden">{state.word}</span> : <Chip>{state.word}</Chip>}
        {row.roles.includes('controller') && <Chip>{words.controller}</Chip>}
        {row.rack !== null && <Chip>{row.rack}</Chip>}
        <span className="grow" />
        {actions}
      </div>
      <div className={styles.brokerBody}>
        <div className={styles.brokerRate}>
          <b>{formatCount(row.recordsInPerSecond)}</b> <span className="muted">{words.perSecond}</span>
          <RecentRate brokerId={brokerId} samples={samples} />
        </div>
        <Facts facts={factsOf(row)} />
      </div>
      <div className={`${styles.brokerAddress} mono muted cut`} title={address ?? undefined}>
        {address}
      </div>
    </li>
  )
}

function factsOf(row: BrokerRow): (readonly [string, ReactNode])[] {
  const { inSyncCount, replicaCount, failedDirectories, volumeFreeBytes, eventLoopDelayMs } = row
  const missing = inSyncCount === null || replicaCount === null ? 0 : replicaCount - inSyncCount
  return [
    [words.leads, row.leaderCount === null ? formatCount(null) : plural(row.leaderCount, 'partition')],
    [
      words.stores,
      <span
        key="stores"
        className={failedDirectories.length > 0 ? 'bad' : undefined}
        title={volumeFreeBytes === null ? undefined : words.free(volumeFreeBytes)}
      >
        {formatBytes(row.logBytes)}
      </span>,
    ],
    missing > 0
      ? [
          words.columns.inSync,
          <span key="sync" className="warn" title={words.outOfSync(missing)}>
            {words.inSyncOf(inSyncCount ?? 0, replicaCount ?? 0)}
          </span>,
        ]
      : [
          eventLoopDelayMs === null ? words.columns.replicas : words.columns.delay,
          <span key="delay" title={eventLoopDelayMs === null ? undefined : words.delayHint}>
            {eventLoopDelayMs === null ? formatCount(replicaCount) : delayText(eventLoopDelayMs)}
          </span>,
        ],
  ]
}

const spanMs = 300_000

/** What was written to the broker in the last five minutes. */
function RecentRate({ brokerId, samples }: { readonly brokerId: number; readonly samples: readonly RateSample[] }) {
  const toMs = samples.at(-1)?.atMs
  if (toMs === undefined) return null
  const points = samples.map(({ atMs, brokers }) => ({
    atMs,
    value: brokers.find(broker => broker.brokerId === brokerId)?.recordsInPerSecond ?? null,
  }))
  return (
    <SmallLine
      points={points}
      range={{ fromMs: toMs - spanMs, toMs }}
      colour="var(--written)"
      widthPx={200}
      heightPx={34}
      isArea
    />
  )
}
