// The leader's validation of AddRaftVoter, RemoveRaftVoter, UpdateRaftVoter and an upgrade of kraft.version (KIP-853). These functions
// only compute the new voter set or an error, and change nothing.
// Example: with the voters 1, 2 and 3, adding 4 returns {1, 2, 3, 4}, and adding 3 returns DUPLICATE_VOTER.

import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { QuorumMembership } from './voter-history.ts'
import {
  isVoterOf,
  keyText,
  type ReplicaKey,
  supportsKRaftVersion,
  type Voter,
  type VoterSet,
  withoutVoter,
  withUpdatedVoter,
  withVoter,
} from './voter-set.ts'

/** The result of a request to change the voters. */
export interface ChangeOutcome {
  readonly error: KafkaErrorName
  /** Null if the change is accepted, in which case `error` is NONE. */
  readonly message: string | null
}

export const acceptedChange: ChangeOutcome = { error: 'NONE', message: null }
export const rejectChange = (error: KafkaErrorName, message: string): ChangeOutcome => ({ error, message })

/** What the leader knows when a change is requested. */
interface LeaderState {
  /** The latest voter set, the offset of the record that set it (`votersOffset`), and the kraft.version. */
  readonly membership: QuorumMembership
  readonly highWatermark: number
  /** Offset of the record that opened this leader's epoch. */
  readonly epochStartOffset: number
  /** Another change is in progress. */
  readonly isBusy: boolean
}

/**
 * Returns a retriable error while no change may start. The majorities of two voter sets are only sure to overlap if the sets
 * differ by one voter. So the previous change must be committed first. The leader must also have committed a record of its own
 * epoch, or else a former leader could have a different change in its log (the known flaw of Raft's original single-server changes).
 */
export function checkChangeCanStart(state: LeaderState): ChangeOutcome | undefined {
  const { highWatermark, membership } = state
  if (state.isBusy) return rejectChange('REQUEST_TIMED_OUT', 'The leader is still busy with an earlier change of the voters.')
  if (highWatermark <= state.epochStartOffset)
    return rejectChange('REQUEST_TIMED_OUT', 'The leader has not committed a record of its epoch yet.')
  if (highWatermark <= membership.votersOffset)
    return rejectChange(
      'REQUEST_TIMED_OUT',
      `The voters at offset ${membership.votersOffset} are not committed yet: the high watermark is ${highWatermark}.`,
    )
  return undefined
}

/** Returns an error if kraft.version is 0, which has static voters. `verb` names the change in the message, such as "add". */
export const checkDynamicQuorum = (membership: QuorumMembership, verb: string): ChangeOutcome | undefined =>
  membership.kraftVersion > 0
    ? undefined
    : rejectChange(
        'UNSUPPORTED_VERSION',
        `The cluster cannot ${verb} voters: its kraft.version is 0. Upgrade that feature to 1 first.`,
      )

type VotersOrRejection = { readonly voters: VoterSet } | ChangeOutcome
export const isRejectedChange = (result: VotersOrRejection): result is ChangeOutcome => 'error' in result

export function tryAddVoter({ voters, kraftVersion }: QuorumMembership, voter: Voter): VotersOrRejection {
  const nextVoters = withVoter(voters, voter)
  if (nextVoters === undefined)
    return rejectChange(
      'DUPLICATE_VOTER',
      `${keyText(voter)} cannot be added: id ${voter.id} is a voter already, ${formatVoters(voters)}.`,
    )
  if (!supportsKRaftVersion(voter, kraftVersion))
    return rejectChange('INVALID_REQUEST', `${keyText(voter)} does not support kraft.version ${kraftVersion}.`)
  return { voters: nextVoters }
}

export function tryRemoveVoter({ voters }: QuorumMembership, key: ReplicaKey): VotersOrRejection {
  const nextVoters = withoutVoter(voters, key)
  if (nextVoters !== undefined) return { voters: nextVoters }
  if (voters.size === 1 && isVoterOf(voters, key))
    return rejectChange('INVALID_REQUEST', `${keyText(key)} is the last voter and cannot be removed.`)
  return rejectChange('VOTER_NOT_FOUND', `${keyText(key)} cannot be removed: the voters are ${formatVoters(voters)}.`)
}

export function tryUpdateVoter({ voters, kraftVersion }: QuorumMembership, voter: Voter): VotersOrRejection {
  const nextVoters = withUpdatedVoter(voters, voter)
  if (nextVoters === undefined)
    return rejectChange('VOTER_NOT_FOUND', `${keyText(voter)} is not among the voters ${formatVoters(voters)}.`)
  if (!supportsKRaftVersion(voter, kraftVersion))
    return rejectChange('INVALID_REQUEST', `${keyText(voter)} does not support kraft.version ${kraftVersion}.`)
  return { voters: nextVoters }
}

/**
 * Returns the voter set to write when kraft.version is upgraded to `level`. Static voters have no known directory id or supported
 * versions, so every voter must have reported them to this leader first (`reportedVoters`, by node id).
 */
export function tryUpgradeVoters(
  membership: QuorumMembership,
  level: number,
  reportedVoters: ReadonlyMap<number, Voter>,
): { readonly voters: VoterSet } | { readonly why: string } {
  const { kraftVersion, voters } = membership
  if (level < kraftVersion) return { why: "Can't downgrade the version of this feature." }
  const unreportedIds = [...voters.keys()].filter(id => !reportedVoters.has(id))
  if (unreportedIds.length > 0)
    return { why: `Voters ${unreportedIds.join(', ')} have not told the leader their directory and versions yet.` }
  const incompatibleVoters = [...reportedVoters.values()].filter(
    voter => voters.has(voter.id) && !supportsKRaftVersion(voter, level),
  )
  if (incompatibleVoters.length > 0)
    return { why: `Voters ${incompatibleVoters.map(voter => voter.id).join(', ')} do not support kraft.version ${level}.` }
  return { voters: new Map([...voters.keys()].map(id => [id, reportedVoters.get(id) as Voter])) }
}

const formatVoters = (voters: VoterSet): string => [...voters.values()].map(keyText).join(', ')
