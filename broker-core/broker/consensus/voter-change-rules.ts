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
 * Conditions for every change (KIP-853). Any two majorities share a node only if the voter sets differ by one change. Therefore
 * the previous change must be committed, and by a record of this leader's own epoch: otherwise a replaced leader could have a
 * different change in its log (the flaw of Raft's first single-server changes).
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

/** The reason why this kind of change is impossible with the present kraft.version. */
export const whyNever = (membership: QuorumMembership, what: string): ChangeOutcome | undefined =>
  membership.kraftVersion > 0
    ? undefined
    : refusedChange(
        'UNSUPPORTED_VERSION',
        `The cluster cannot ${what} voters: its kraft.version is 0. Upgrade that feature to 1 first.`,
      )

/** The voters after a change, or the reason why it is rejected. */
type Judgement = { readonly voters: VoterSet } | ChangeOutcome
export const isOutcome = (judgement: Judgement): judgement is ChangeOutcome => 'error' in judgement

export function judgeAdd({ voters, kraftVersion }: QuorumMembership, voter: Voter): Judgement {
  const next = withVoter(voters, voter)
  if (next === undefined)
    return refusedChange(
      'DUPLICATE_VOTER',
      `${keyText(voter)} cannot be added: id ${voter.id} is a voter already, ${formatVoters(voters)}.`,
    )
  if (!supportsKRaftVersion(voter, kraftVersion))
    return refusedChange('INVALID_REQUEST', `${keyText(voter)} does not support kraft.version ${kraftVersion}.`)
  return { voters: next }
}

export function judgeRemove({ voters }: QuorumMembership, key: ReplicaKey): Judgement {
  const next = withoutVoter(voters, key)
  if (next !== undefined) return { voters: next }
  if (voters.size === 1 && isVoterOf(voters, key))
    return refusedChange('INVALID_REQUEST', `${keyText(key)} is the last voter and cannot be removed.`)
  return refusedChange('VOTER_NOT_FOUND', `${keyText(key)} cannot be removed: the voters are ${formatVoters(voters)}.`)
}

export function judgeUpdate({ voters, kraftVersion }: QuorumMembership, voter: Voter): Judgement {
  const next = withUpdatedVoter(voters, voter)
  if (next === undefined)
    return refusedChange('VOTER_NOT_FOUND', `${keyText(voter)} is not among the voters ${formatVoters(voters)}.`)
  if (!supportsKRaftVersion(voter, kraftVersion))
    return refusedChange('INVALID_REQUEST', `${keyText(voter)} does not support kraft.version ${kraftVersion}.`)
  return { voters: next }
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
  const silent = [...voters.keys()].filter(id => !reportedVoters.has(id))
  if (silent.length > 0) return { why: `Voters ${silent.join(', ')} have not told the leader their directory and versions yet.` }
  const unable = [...reportedVoters.values()].filter(voter => voters.has(voter.id) && !supportsKRaftVersion(voter, level))
  if (unable.length > 0)
    return { why: `Voters ${unable.map(voter => voter.id).join(', ')} do not support kraft.version ${level}.` }
  return { voters: new Map([...voters.keys()].map(id => [id, reportedVoters.get(id) as Voter])) }
}

const formatVoters = (voters: VoterSet): string => [...voters.values()].map(keyText).join(', ')
