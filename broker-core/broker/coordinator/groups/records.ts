// Converts between the group coordinator's facts and the records in `__consumer_offsets`. A fact is one change of the coordinator's
// state, such as a committed offset or the new value of a group. An undefined group or offset is a deletion, stored as a tombstone.
// Classic groups and offsets are converted here, and the other types of groups in their own folders.
import { unlessMalformed } from '../../../kafka/base/bytes/wire-format-error.ts'
import type { RecordValueOf } from '../../../kafka/protocol/persisted/coordinator-record.ts'
import { groupMetadataRecord } from '../../../kafka/protocol/persisted/group/classic-group.ts'
import { decodeGroupRecord, type GroupRecord } from '../../../kafka/protocol/persisted/group/group-record.ts'
import { offsetCommitRecord } from '../../../kafka/protocol/persisted/group/offsets.ts'
import type { PersistedFact, PersistedRecord } from '../runtime/machine.ts'
import type { ProducerIdAndEpoch } from '../../../kafka/model/ids.ts'
import { consumerFactOf, encodeConsumerFact } from './consumer/records.ts'
import { type ClassicGroup, type ClassicMember, emptyClassicGroup, metadataFor } from './classic/classic-group.ts'
import { subscribedTopicsOf } from './classic/subscribed-topics.ts'
import type { GroupFact, OffsetFact } from './facts.ts'
import { groupRecord } from './group-record.ts'
import type { StoredOffset } from './offsets/offset-store.ts'
import { encodeShareFact, shareFactOf } from './share/records.ts'
import { isShareFact } from './share/share-group.ts'
import { encodeStreamsFact, streamsFactOf } from './streams/records.ts'
import { isStreamsFact } from './streams/streams-group.ts'

/** The newest version without tagged fields. Kafka writes it too, so that older brokers can read the topic. */
const groupMetadataVersion = 3

/** INT-03. Returns undefined for a fact that is kept only in memory. */
export function encodeGroupFact(fact: GroupFact): PersistedFact | undefined {
  switch (fact.kind) {
    case 'classic-group':
      if (!fact.stored) return undefined
      return groupRecord(
        groupMetadataRecord,
        { group: fact.groupId },
        fact.group && encodeClassicGroup(fact.group),
        groupMetadataVersion,
      )
    case 'offset':
      return encodeOffset(fact)
    case 'transaction-ended':
      return {
        kind: 'marker',
        producer: fact.producer,
        coordinatorEpoch: fact.coordinatorEpoch,
        committed: fact.committed,
      }
    default:
      if (isStreamsFact(fact)) return encodeStreamsFact(fact)
      return isShareFact(fact) ? encodeShareFact(fact) : encodeConsumerFact(fact)
  }
}

function encodeClassicGroup(group: ClassicGroup): RecordValueOf<typeof groupMetadataRecord> {
  return {
    protocolType: group.protocolType ?? '',
    generation: group.generationId,
    protocol: group.protocolName,
    leader: group.leaderId,
    currentStateTimestamp: group.stateSinceMs,
    members: [...group.members.values()].map(member => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: metadataFor(member, group.protocolName),
      assignment: member.assignment,
    })),
  }
}

function encodeOffset(fact: OffsetFact): PersistedRecord {
  const { groupId, topic, partition, offset, producer } = fact
  const key = { group: groupId, topic, partition }
  const value = offset && {
    offset: offset.offset,
    leaderEpoch: offset.leaderEpoch,
    metadata: offset.metadata,
    commitTimestamp: offset.commitTimestampMs,
    expireTimestamp: offset.expireTimestampMs,
    topicId: offset.topicId,
  }
  // Only version 1 has a field for the expiry of an offset. Without an expiry, the default version is written.
  const version = offset !== undefined && offset.expireTimestampMs >= 0 ? 1 : undefined
  const encoded = groupRecord(offsetCommitRecord, key, value, version)
  // An offset has a producer if it is committed in a transaction.
  return producer === undefined ? encoded : { ...encoded, producer }
}

/** Undefined for a record that is unknown or unreadable; loading skips it (INT-03). */
export function decodeGroupFact(persisted: PersistedFact, timestampMs: number): GroupFact | undefined {
  if (persisted.kind === 'marker') {
    const { producer, coordinatorEpoch, committed } = persisted
    return { kind: 'transaction-ended', producer, coordinatorEpoch, committed }
  }
  const decoded = readRecord(persisted)
  if (decoded === undefined) return undefined
  switch (decoded.type) {
    case 'GroupMetadata': {
      const { group: groupId } = decoded.key
      const group = decoded.value === null ? undefined : decodeClassicGroup(groupId, decoded.value)
      return { kind: 'classic-group', groupId, group, stored: true }
    }
    case 'OffsetCommit':
      return decodeOffset(decoded.key, decoded.value, persisted.producer)
    case 'LegacyOffsetCommit':
      // The fields that this format lacks get their defaults (`zero`). It is never part of a transaction, so it has no producer.
      return decodeOffset(decoded.key, decoded.value && { ...offsetCommitRecord.valueBody.zero, ...decoded.value }, undefined)
    default:
      return consumerFactOf(decoded) ?? shareFactOf(decoded) ?? streamsFactOf(decoded, timestampMs)
  }
}

function readRecord({ key, value }: PersistedRecord): GroupRecord | undefined {
  return unlessMalformed(() => decodeGroupRecord(key, value))
}

function decodeOffset(
  { group: groupId, topic, partition }: { readonly group: string; readonly topic: string; readonly partition: number },
  value: RecordValueOf<typeof offsetCommitRecord> | null,
  producer: ProducerIdAndEpoch | undefined,
): OffsetFact {
  const offset: StoredOffset | undefined =
    value === null
      ? undefined
      : {
          offset: value.offset,
          leaderEpoch: value.leaderEpoch,
          metadata: value.metadata,
          commitTimestampMs: value.commitTimestamp,
          expireTimestampMs: value.expireTimestamp,
          topicId: value.topicId,
        }
  const fact = { kind: 'offset', groupId, topic, partition, offset } as const
  return producer === undefined ? fact : { ...fact, producer }
}

/** GRP-13: a loaded group continues its generation. */
function decodeClassicGroup(groupId: string, value: RecordValueOf<typeof groupMetadataRecord>): ClassicGroup {
  const members = new Map<string, ClassicMember>()
  const staticMembers = new Map<string, string>()
  for (const stored of value.members) {
    members.set(stored.memberId, {
      memberId: stored.memberId,
      groupInstanceId: stored.groupInstanceId,
      clientId: stored.clientId,
      clientHost: stored.clientHost,
      // Version 0 of the record has no rebalance timeout.
      rebalanceTimeoutMs: stored.rebalanceTimeout < 0 ? stored.sessionTimeout : stored.rebalanceTimeout,
      sessionTimeoutMs: stored.sessionTimeout,
      protocols: value.protocol === null ? [] : [{ name: value.protocol, metadata: stored.subscription }],
      assignment: stored.assignment,
      isNew: false,
    })
    if (stored.groupInstanceId !== null) staticMembers.set(stored.groupInstanceId, stored.memberId)
  }
  const group: ClassicGroup = {
    ...emptyClassicGroup(groupId, value.currentStateTimestamp),
    state: members.size === 0 ? 'Empty' : 'Stable',
    protocolType: value.protocolType === '' ? null : value.protocolType,
    protocolName: value.protocol,
    generationId: value.generation,
    leaderId: value.leader,
    members,
    staticMembers,
  }
  return { ...group, subscribedTopics: subscribedTopicsOf(group) }
}
