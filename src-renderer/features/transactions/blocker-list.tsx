import { partitionName } from '../../common/topics/partition-name.ts'
import type { HeldPartition } from '../../../src-main/contract/views/transactions.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import type { Route } from '../../navigation/pages.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Grow, Section } from '../../widgets/layout/layout.tsx'
import { Status } from '../../widgets/display/marks.tsx'
import type { BlockingTransaction } from './blocking-transactions.ts'
import { texts } from './texts.ts'
import styles from './held.module.css'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'

const endTexts = texts.blocking.expectedEnd

/** An unknown transaction counts as hanging after this long without a record. */
const hangingAfterMs = 900_000

/** Describes how a transaction will end, and what to know before aborting it. */
export function describeExpectedEnd(blocker: BlockingTransaction, asOfMs: number): string {
  const { kind, row, idOfProducer, lastWrittenAtMs } = blocker
  if (kind === 'ending') return endTexts.ending
  if (kind === 'hanging')
    return `${endTexts.hanging} ${idOfProducer === null ? endTexts.unknownProducer : endTexts.knownProducer(idOfProducer)}`
  if (kind === 'unclear') return endTexts.unclear(formatDuration(Math.max(0, lastWrittenAtMs + hangingAfterMs - asOfMs)))
  if (row === undefined || row.startedAtMs === null || row.timeoutMs === null) return endTexts.open
  const leftMs = row.startedAtMs + row.timeoutMs - asOfMs
  return leftMs > 0 ? endTexts.openUntil(formatDuration(leftMs)) : endTexts.overdue
}

const formatBlockerName = ({ kind, transactionalId, idOfProducer, producerId }: BlockingTransaction): string =>
  transactionalId ??
  texts.blocking.withoutId[kind === 'hanging' ? 'hanging' : 'unknown'](idOfProducer ?? texts.blocking.producer(producerId))

/** Builds the headline, naming the waiting groups or else the blocked partitions. */
export function describeBlocker(blocker: BlockingTransaction): Sentence {
  const { kind, waitingGroups, held, waitingRecords } = blocker
  const names = waitingGroups.length > 0 ? waitingGroups : held.map(partitionName)
  return {
    tone: kind === 'hanging' ? 'bad' : 'warn',
    main: texts.blocking.headline(
      formatBlockerName(blocker),
      names.length === 0 ? texts.blocking.groupOffsets : texts.blocking.blockedNames(names),
    ),
    rest: held.length === 0 ? '' : texts.blocking.waitingRecords(waitingRecords),
  }
}

function describeAge({ row, lastWrittenAtMs }: BlockingTransaction, asOfMs: number): string {
  const sinceMs = row?.startedAtMs ?? null
  return sinceMs === null
    ? texts.blocking.lastWrote(formatDuration(asOfMs - lastWrittenAtMs))
    : texts.blocking.isOpenFor(formatDuration(asOfMs - sinceMs))
}

const words = texts.blocking
const shownMax = 4
const partitionsShownMax = 5

interface HeldProps {
  readonly connection: string
  readonly blocker: BlockingTransaction
  readonly asOfMs: number
  readonly onAbort: (blocker: BlockingTransaction) => void
}

/** The headline for the most significant blocking transaction: what it blocks, who is waiting, and how it will end. */
export const BlockerHead = (props: HeldProps) => (
  <PageHead
    {...describeBlocker(props.blocker)}
    isTitle
    note={`${describeAge(props.blocker, props.asOfMs)} ${describeExpectedEnd(props.blocker, props.asOfMs)}`}
  >
    <AbortButton {...props} tone="primary" />
  </PageHead>
)

function AbortButton({ connection, blocker, tone, onAbort }: HeldProps & { readonly tone: 'primary' | 'plain' }) {
  const readOnly = useReadOnlyReason(connection)
  return (
    <Button tone={tone} disabledReason={readOnly ?? words.notAbortable[blocker.kind]} onClick={() => onAbort(blocker)}>
      {words.abort}
    </Button>
  )
}

interface OtherBlockersProps extends Omit<HeldProps, 'blocker'> {
  readonly blockers: readonly BlockingTransaction[]
  readonly onShow: (blocker: BlockingTransaction) => void
}

export function OtherBlockers({ blockers, onShow, ...rest }: OtherBlockersProps) {
  if (blockers.length === 0) return null
  return (
    <Section title={words.others}>
      <ul className={styles.holders}>
        {blockers.slice(0, shownMax).map(blocker => (
          <li key={blocker.key}>
            <Status tone={blocker.kind === 'hanging' ? 'bad' : 'warn'}>
              <button type="button" className={styles.link} title={words.show} onClick={() => onShow(blocker)}>
                <b>{formatBlockerName(blocker)}</b>
              </button>
            </Status>
            <span className="muted cut">
              {blocker.held.length === 0 ? words.onlyOffsets : words.records(blocker.waitingRecords, blocker.held.length)}
              {blocker.waitingGroups.length > 0 && ` · ${words.groups(blocker.waitingGroups)}`}
            </span>
            <Grow />
            <AbortButton {...rest} blocker={blocker} tone="plain" />
          </li>
        ))}
      </ul>
      {blockers.length > shownMax && <p className="muted">{words.more(blockers.length - shownMax)}</p>}
    </Section>
  )
}

/** Returns the route to the first record that consumers cannot read yet. */
export const firstHeldRecordRoute = (
  connection: string,
  { topic, partition, lastStableOffset: offset }: HeldPartition,
): Route => ({
  kind: 'topic',
  connection,
  topic,
  view: 'messages',
  at: { kind: 'record', partition, offset },
})

/** Lists everything that a transaction blocks, and explains why. */
export const HeldPartitionList = ({ connection, blocker: { held, holdsOffsets } }: Pick<HeldProps, 'connection' | 'blocker'>) => (
  <p className="muted">
    {words.explanation}{' '}
    {held.slice(0, partitionsShownMax).map(one => (
      <span key={partitionName(one)} className={styles.heldPartition}>
        <PageLink route={firstHeldRecordRoute(connection, one)}>{partitionName(one)}</PageLink> {words.from(
          one.lastStableOffset,
        )}{' '}
      </span>
    ))}
    {held.length > partitionsShownMax && `${words.morePartitions(held.length - partitionsShownMax)} `}
    {holdsOffsets && held.length > 0 && words.alsoOffsets}
  </p>
)
