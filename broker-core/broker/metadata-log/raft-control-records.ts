import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { ControlRecord, LeaderChange } from '../consensus/ports.ts'
import type { MembershipChange } from '../consensus/voter-history.ts'
import { type ReplicaKey, type Voter, voterSet, type VoterSet } from '../consensus/voter-set.ts'
import { decodeControlValue, encodeControlValue } from '../../kafka/protocol/persisted/raft/control-values.ts'
import { leaderChange } from '../../kafka/protocol/persisted/raft/leader-change.ts'
import { kraftVersionRecord, votersRecord } from '../../kafka/protocol/persisted/raft/voters.ts'
import { controlRecordKey, controlTypeOf, controlTypes } from '../../kafka/records/control-records.ts'
import type { RecordView } from '../../kafka/records/record-reader.ts'

/** A control record of the KRaft metadata log (a leader change, the `kraft.version` or the voter set), in Kafka's binary format. */
interface EncodedControl {
  readonly timestampMs: number
  readonly key: Uint8Array
  readonly value: Uint8Array
}

export function encodeControl(record: ControlRecord, timestampMs: number): EncodedControl {
  switch (record.kind) {
    case 'leader-change':
      return { timestampMs, key: controlRecordKey(controlTypes.leaderChange), value: encodeLeaderChange(record) }
    case 'kraft-version': {
      const value = encodeControlValue(kraftVersionRecord, { version: 0, kRaftVersion: record.level })
      return { timestampMs, key: controlRecordKey(controlTypes.kraftVersion), value }
    }
    case 'voters':
      return { timestampMs, key: controlRecordKey(controlTypes.kraftVoters), value: encodeVoters(record.voters) }
  }
}

/** Decodes a control record that sets the `kraft.version` or the voter set. Returns undefined for any other record. */
export function decodeMembership(record: Pick<RecordView, 'key' | 'value'>): MembershipChange | undefined {
  const type = controlTypeOf(record.key)
  if (record.value === null) return undefined
  if (type === controlTypes.kraftVersion)
    return { kind: 'kraft-version', level: decodeControlValue(kraftVersionRecord, record.value).kRaftVersion }
  if (type !== controlTypes.kraftVoters) return undefined
  const { voters } = decodeControlValue(votersRecord, record.value)
  return {
    kind: 'voters',
    voters: voterSet(
      voters.map(
        (voter): Voter => ({
          id: voter.voterId,
          directoryId: voter.voterDirectoryId === zeroUuid ? undefined : voter.voterDirectoryId,
          listeners: voter.endpoints.map(({ name, host, port }) => ({ name, host, port })),
          kraftVersions: {
            min: voter.kRaftVersionFeature.minSupportedVersion,
            max: voter.kRaftVersionFeature.maxSupportedVersion,
          },
        }),
      ),
    ),
  }
}

function encodeVoters(voters: VoterSet): Uint8Array {
  return encodeControlValue(votersRecord, {
    version: 0,
    voters: [...voters.values()].map(voter => ({
      voterId: voter.id,
      voterDirectoryId: voter.directoryId ?? zeroUuid,
      endpoints: voter.listeners.map(({ name, host, port }) => ({ name, host, port })),
      kRaftVersionFeature: { minSupportedVersion: voter.kraftVersions.min, maxSupportedVersion: voter.kraftVersions.max },
    })),
  })
}

/** Writes version 0, which has no directory ids, because Kafka always reads this record as version 0. */
function encodeLeaderChange({ leaderId, voters, granting }: LeaderChange): Uint8Array {
  const toVoterEntry = ({ id }: ReplicaKey) => ({ voterId: id, voterDirectoryId: zeroUuid })
  return encodeControlValue(leaderChange, {
    version: 0,
    leaderId,
    voters: voters.map(toVoterEntry),
    grantingVoters: granting.map(toVoterEntry),
  })
}
