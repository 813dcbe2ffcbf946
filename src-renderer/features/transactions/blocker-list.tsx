// Shows the *blockers*: open transactions that hold back the last stable offset of partitions, so that read_committed consumers wait.
// `held` lists those partitions. It is empty if the transaction blocks only a group's committed offsets (`holdsOffsets`).
// A blocker has one of four kinds:
// - `open`: its producer or its coordinator will end it.
// - `ending`: it is committed or aborted, but some markers are still missing.
// - `unclear`: no coordinator knows it, but its producer has written recently.
// - `hanging`: nothing will ever end it.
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
import { toInspectorRoute } from '../../navigation/record-route.ts'

const blockingTexts = texts.blocking
const endTexts = blockingTexts.expectedEnd

/** An `unclear` transaction counts as `hanging` once its producer has written nothing for this long. */
const hangingAfterMs = 900_000

/** Describes how a transaction will end, and what to know before aborting it. */
export function describeExpectedEnd(blocker: BlockingTransaction, asOfMs: number): string {
  const { kind, row: coordinatorState, idOfProducer: producerTransactionalId, lastWrittenAtMs } = blocker
  switch (kind) {
    case 'open':
      return describeTimeout(coordinatorState, asOfMs)
    case 'ending':
      return endTexts.ending
    case 'unclear': {
      const untilHangingMs = Math.max(0, lastWrittenAtMs + hangingAfterMs - asOfMs)
      return endTexts.unclear(formatDuration(untilHangingMs))
    }
    case 'hanging': {
      const producerText =
        producerTransactionalId === null ? endTexts.unknownProducer : endTexts.knownProducer(producerTransactionalId)
      return `${endTexts.hanging} ${producerText}`
    }
  }
}

/** Says when an open transaction will time out, if its coordinator has reported its start and its timeout. */
function describeTimeout(coordinatorState: BlockingTransaction['row'], asOfMs: number): string {
  const startedAtMs = coordinatorState?.startedAtMs ?? null
  const timeoutMs = coordinatorState?.timeoutMs ?? null
  if (startedAtMs === null || timeoutMs === null) return endTexts.open
  const leftMs = startedAtMs + timeoutMs - asOfMs
  return leftMs > 0 ? endTexts.openUntil(formatDuration(leftMs)) : endTexts.overdue
}

/**
 * A transaction is named by its transactional id. If no coordinator knows the transaction, it is named after its producer instead: by
 * the transactional id that the producer is known to use, or else by the numeric producer id.
 */
function formatBlockerName(blocker: BlockingTransaction): string {
  const { kind, transactionalId, idOfProducer: producerTransactionalId, producerId } = blocker
  if (transactionalId !== null) return transactionalId
  const producerName = producerTransactionalId ?? blockingTexts.producer(producerId)
  return kind === 'hanging' ? blockingTexts.withoutId.hanging(producerName) : blockingTexts.withoutId.unknown(producerName)
}

/** Builds the headline, naming the waiting groups or else the blocked partitions. */
export function describeBlocker(blocker: BlockingTransaction): Sentence {
  const { kind, waitingGroups, held, waitingRecords } = blocker
  const names = waitingGroups.length > 0 ? waitingGroups : held.map(partitionName)
  return {
    tone: kind === 'hanging' ? 'bad' : 'warn',
    main: blockingTexts.headline(
      formatBlockerName(blocker),
      names.length === 0 ? blockingTexts.groupOffsets : blockingTexts.blockedNames(names),
    ),
    rest: held.length === 0 ? '' : blockingTexts.waitingRecords(waitingRecords),
  }
}

function describeAge({ row: coordinatorState, lastWrittenAtMs }: BlockingTransaction, asOfMs: number): string {
  const sinceMs = coordinatorState?.startedAtMs ?? null
  return sinceMs === null
    ? blockingTexts.lastWrote(formatDuration(asOfMs - lastWrittenAtMs))
    : blockingTexts.isOpenFor(formatDuration(asOfMs - sinceMs))
}

const blockersShownMax = 4
const partitionsShownMax = 5

interface BlockerProps {
  readonly connection: string
  readonly blocker: BlockingTransaction
  readonly asOfMs: number
  readonly onAbort: (blocker: BlockingTransaction) => void
}

/** The headline for the most significant blocking transaction: what it blocks, who is waiting, and how it will end. */
export const BlockerHead = (props: BlockerProps) => (
  <PageHead
    {...describeBlocker(props.blocker)}
    isTitle
    note={`${describeAge(props.blocker, props.asOfMs)} ${describeExpectedEnd(props.blocker, props.asOfMs)}`}
  >
    <AbortButton {...props} tone="primary" />
  </PageHead>
)

function AbortButton({ connection, blocker, tone, onAbort }: BlockerProps & { readonly tone: 'primary' | 'plain' }) {
  const readOnlyReason = useReadOnlyReason(connection)
  return (
    <Button
      tone={tone}
      disabledReason={readOnlyReason ?? blockingTexts.notAbortable[blocker.kind]}
      onClick={() => onAbort(blocker)}
    >
      {blockingTexts.abort}
    </Button>
  )
}

interface OtherBlockersProps extends Omit<BlockerProps, 'blocker'> {
  readonly blockers: readonly BlockingTransaction[]
  readonly onShow: (blocker: BlockingTransaction) => void
}

export function OtherBlockers({ blockers, onShow, ...rest }: OtherBlockersProps) {
  if (blockers.length === 0) return null
  return (
    <Section title={blockingTexts.others}>
      <ul className={styles.holders}>
        {blockers.slice(0, blockersShownMax).map(blocker => (
          <li key={blocker.key}>
            <Status tone={blocker.kind === 'hanging' ? 'bad' : 'warn'}>
              <button type="button" className={styles.link} title={blockingTexts.show} onClick={() => onShow(blocker)}>
                <b>{formatBlockerName(blocker)}</b>
              </button>
            </Status>
            <span className="muted cut">
              {blocker.held.length === 0
                ? blockingTexts.onlyOffsets
                : blockingTexts.records(blocker.waitingRecords, blocker.held.length)}
              {blocker.waitingGroups.length > 0 && ` · ${blockingTexts.groups(blocker.waitingGroups)}`}
            </span>
            <Grow />
            <AbortButton {...rest} blocker={blocker} tone="plain" />
          </li>
        ))}
      </ul>
      {blockers.length > blockersShownMax && <p className="muted">{blockingTexts.more(blockers.length - blockersShownMax)}</p>}
    </Section>
  )
}

/** Returns the route to the first record that consumers cannot read yet. */
export const firstHeldRecordRoute = (connection: string, { topic, partition, lastStableOffset: offset }: HeldPartition): Route =>
  toInspectorRoute(connection, { topic, partition, offset })

/** Lists everything that a transaction blocks, and explains why. */
export const HeldPartitionList = ({
  connection,
  blocker: { held, holdsOffsets },
}: Pick<BlockerProps, 'connection' | 'blocker'>) => (
  <p className="muted">
    {blockingTexts.explanation}{' '}
    {held.slice(0, partitionsShownMax).map(heldPartition => (
      <span key={partitionName(heldPartition)} className={styles.heldPartition}>
        <PageLink route={firstHeldRecordRoute(connection, heldPartition)}>{partitionName(heldPartition)}</PageLink>{' '}
        {blockingTexts.from(heldPartition.lastStableOffset)}{' '}
      </span>
    ))}
    {held.length > partitionsShownMax && `${blockingTexts.morePartitions(held.length - partitionsShownMax)} `}
    {holdsOffsets && held.length > 0 && blockingTexts.alsoOffsets}
  </p>
)
