// The leader's validation of AddRaftVoter, RemoveRaftVoter, UpdateRaftVoter and an upgrade of kraft.version (KIP-853).
// `whyNotNow` and `whyNever` return the error that prevents a change, or undefined. The `judge…` functions return the new voter
// set, or an error. Example: with the voters 1, 2 and 3, adding 4 returns {1, 2, 3, 4}, and adding 3 returns DUPLICATE_VOTER.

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
  /** Null with NONE. */
  readonly message: string | null
}

export const acceptedChange: ChangeOutcome = { error: 'NONE', message: null }
export const refusedChange = (error: KafkaErrorName, message: string): ChangeOutcome => ({ error, message })

/** What the leader knows when a change is requested. */
interface LeaderState {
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
export function whyNotNow(state: LeaderState): ChangeOutcome | undefined {
  const { highWatermark, membership } = state
  if (state.isBusy) return refusedChange('REQUEST_TIMED_OUT', 'The leader is still busy with an earlier change of the voters.')
  if (highWatermark <= state.epochStartOffset)
    return refusedChange('REQUEST_TIMED_OUT', 'The leader has not committed a record of its epoch yet.')
  if (highWatermark <= membership.votersOffset)
    return refusedChange(
      'REQUEST_TIMED_OUT',
      `The voters at offset ${membership.votersOffset} are not committed yet: the high watermark is ${highWatermark}.`,
    )
  return undefined
}

/** Returns an error if kraft.version is 0, which has static voters. `verb` names the change in the message, such as "add". */
export const whyNever = (membership: QuorumMembership, verb: string): ChangeOutcome | undefined =>
  membership.kraftVersion > 0
    ? undefined
    : refusedChange(
        'UNSUPPORTED_VERSION',
        `The cluster cannot ${verb} voters: its kraft.version is 0. Upgrade that feature to 1 first.`,
      )

/** The voters after a change, or the reason why it is rejected. */
type Judgement = { readonly voters: VoterSet } | ChangeOutcome
export const isOutcome = (judgement: Judgement): judgement is ChangeOutcome => 'error' in judgement

export function judgeAdd({ voters, kraftVersion }: QuorumMembership, voter: Voter): Judgement {
  const nextVoters = withVoter(voters, voter)
  if (nextVoters === undefined)
    return refusedChange(
      'DUPLICATE_VOTER',
      `${keyText(voter)} cannot be added: id ${voter.id} is a voter already, ${formatVoters(voters)}.`,
    )
  if (!supportsKRaftVersion(voter, kraftVersion))
    return refusedChange('INVALID_REQUEST', `${keyText(voter)} does not support kraft.version ${kraftVersion}.`)
  return { voters: nextVoters }
}

export function judgeRemove({ voters }: QuorumMembership, key: ReplicaKey): Judgement {
  const nextVoters = withoutVoter(voters, key)
  if (nextVoters !== undefined) return { voters: nextVoters }
  if (voters.size === 1 && isVoterOf(voters, key))
    return refusedChange('INVALID_REQUEST', `${keyText(key)} is the last voter and cannot be removed.`)
  return refusedChange('VOTER_NOT_FOUND', `${keyText(key)} cannot be removed: the voters are ${formatVoters(voters)}.`)
}

export function judgeUpdate({ voters, kraftVersion }: QuorumMembership, voter: Voter): Judgement {
  const nextVoters = withUpdatedVoter(voters, voter)
  if (nextVoters === undefined)
    return refusedChange('VOTER_NOT_FOUND', `${keyText(voter)} is not among the voters ${formatVoters(voters)}.`)
  if (!supportsKRaftVersion(voter, kraftVersion))
    return refusedChange('INVALID_REQUEST', `${keyText(voter)} does not support kraft.version ${kraftVersion}.`)
  return { voters: nextVoters }
}

/**
 * The voters after an upgrade of kraft.version, each with the directory and the versions that it reported in this epoch.
 * `reportedVoters` has them by id.
 */
export function judgeUpgrade(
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
