// Reports records that a share group will not deliver again, because a member rejected them or they reached the delivery limit.
// Example: a record is released in each of its five deliveries, and there is no dead-letter topic. That gives "1 record was dropped."
// The results are drafts, which the diagnosis later ranks and turns into the findings that the user sees.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { DroppedRecords, PartitionInFlight } from '../../../broker-core/kafka/model/records-in-flight.ts'
import { plural } from '../../shared/text/numbers.ts'
import { countRecordsInRange } from '../../contract/views/in-flight.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { formatSeconds } from '../wording.ts'
import { groupDraft } from './group-draft.ts'
import { recordAt } from './share-groups.ts'
import { closeIfEnded } from '../lifetime.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** How many ranges of dropped records a leader remembers per partition. */
const rememberedDropsMax = 20

/** The finding for each kind of drop. `outcome` completes "3 records were …", and `cure` is the suggested fix. */
const dropKinds = {
  deadLetterLost: {
    id: 'dead-letter-lost',
    isLoss: true,
    outcome: 'dropped and could not be dead-lettered',
    cure: 'Make sure that the topic in errors.deadletterqueue.topic.name exists, has errors.deadletterqueue.group.enable=true, and accepts records of this size.',
  },
  deliveryLimitReached: {
    id: 'records-dropped',
    isLoss: true,
    outcome: 'dropped',
    cure: 'Find out why the members fail. To keep track of such records, name a topic in errors.deadletterqueue.topic.name of the group.',
  },
  rejected: {
    id: 'records-rejected',
    isLoss: false,
    outcome: 'rejected without a dead-letter topic',
    cure: 'To keep track of such records, name a topic in errors.deadletterqueue.topic.name of the group.',
  },
  deadLettered: {
    id: 'dead-letters',
    isLoss: false,
    outcome: 'sent to the dead-letter topic',
    cure: 'Find out why the members fail, and replay what is still needed.',
  },
} as const

function classifyDrop({ cause, deadLetter }: DroppedRecords): keyof typeof dropKinds {
  if (deadLetter === 'none') return cause === 'rejected' ? 'rejected' : 'deliveryLimitReached'
  return deadLetter === 'lost' ? 'deadLetterLost' : 'deadLettered'
}

function describeDropCause({ cause, deliveryCount }: DroppedRecords): string {
  if (cause === 'rejected') return 'was rejected'
  return `${cause === 'released' ? 'was released' : 'lost its lock'} in the last of its ${deliveryCount} deliveries,`
}

/** A range of dropped records, and the share partition that they were in. */
interface PartitionDrop {
  /** The share partition's state, as its leader reports it. */
  readonly inFlight: PartitionInFlight
  readonly drop: DroppedRecords
}

/** Reports the drops since the last reset, with one draft of a finding for each of the `dropKinds` that occurred. */
export function checkDrops(context: GroupDiagnosisContext): Draft[] {
  const drops = listDrops(context)
  const byPartition = groupedBy(drops, it => it.inFlight)
  const mayBeMore = [...byPartition.values()].some(partitionDrops => partitionDrops.length >= rememberedDropsMax)
  return [...groupedBy(drops, it => classifyDrop(it.drop))].map(([kind, dropsOfKind]) => {
    const { id, cure, outcome, isLoss } = dropKinds[kind]
    const count = dropsOfKind.reduce((sum, it) => sum + countRecordsInRange(it.drop), 0)
    const memberIds = new Set(dropsOfKind.map(it => it.drop.memberId))
    const { inFlight, drop: newestDrop } = findNewest(dropsOfKind)
    const recordPosition = recordAt(inFlight, newestDrop.lastOffset)
    const { deadLetterTopic: topic } = newestDrop
    const draft = groupDraft(context, {
      cure,
      ...(id === 'dead-letters' && topic !== undefined && { action: { kind: 'list-dead-letters', topic } }),
      ...(isLoss ? { id, harm: Harm.fromState('records-lost', dropsOfKind) } : { id }),
      sentence: `${mayBeMore ? 'At least ' : ''}${plural(count, 'record')} ${count === 1 ? 'was' : 'were'} ${outcome}.`,
      evidence: `${formatSeekPosition(recordPosition)} ${describeDropCause(newestDrop)} ${formatSeconds(newestDrop.agoMs)} ago. It is not delivered to ${context.name} again.`,
      members: context.members.filter(({ member }) => memberIds.has(member.memberId)),
      records: [recordPosition],
      sinceMs: context.nowMs - dropsOfKind.reduce((oldest, it) => Math.max(oldest, it.drop.agoMs), 0),
      lastMs: context.nowMs - newestDrop.agoMs,
      occurrences: count,
    })
    return closeIfEnded(draft, context.nowMs)
  })
}

function listDrops({ shareGroup }: GroupDiagnosisContext): PartitionDrop[] {
  if (shareGroup === undefined) return []
  return shareGroup.partitions.flatMap(inFlight => {
    const drops = inFlight.dropped.filter(drop => drop.agoMs < shareGroup.droppedWithinMs)
    return drops.map(drop => ({ inFlight, drop }))
  })
}

const findNewest = (drops: readonly PartitionDrop[]): PartitionDrop =>
  drops.reduce((newest, it) => (it.drop.agoMs < newest.drop.agoMs ? it : newest))
