import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { vote } from '../../kafka/protocol/messages/52-vote.ts'
import type { Core } from './core.ts'
import { failureKind } from './ports.ts'
import { grantsVote, votedOf } from './quorum-state.ts'
import {
  clusterMismatch,
  isForAnother,
  isMeant,
  replicaKeyOf,
  learnLeader,
  metadataPartition,
  onlyPartition,
  partitionAnswer,
  voteRequest,
  voteResponse,
} from './replies.ts'
import { majorityOf, type ReplicaKey, type Voter } from './voter-set.ts'

/** Pause before a voter that did not respond is asked again in the same round. */
const askAgainMs = 50
const firstBackoffMs = 40

/**
 * Waits without a leader, then starts an election. Observers do not stand; they ask other nodes for the leader (following.ts).
 */
export function enterUnattached(core: Core, delayMs: number): void {
  if (core.canBeCandidate) core.armRoleTimer(delayMs, () => becomeProspective(core))
}

export function becomeProspective(core: Core): void {
  const { role } = core
  core.become({ kind: 'prospective', epoch: role.epoch, voted: votedOf(role, core.self), leaderId: core.leaderId() })
}

/** Uniform in [T, 2T), so that two nodes seldom start together. */
export function electionTimeoutMs(core: Core): number {
  return core.timeouts.electionTimeoutMs * (1 + core.options.random.fraction())
}

/** Runs a pre-vote (role prospective) or a vote (role candidate): asks all voters and counts. */
export function runRound(core: Core): void {
  const { roleVersion } = core
  // The log does not change in these roles, and so neither do the voters.
  const { voters } = core.members
  const granted = new Map<number, ReplicaKey>(core.isVoter ? [[core.nodeId, core.self]] : [])
  const rejected = new Set<number>()
  const majority = majorityOf(voters)
  const isOver = () => core.roleVersion !== roleVersion || core.stopped
  core.armRoleTimer(electionTimeoutMs(core), () => lose(core))
  if (granted.size >= majority) return win(core, [...granted.values()])

  /** Voters that can neither grant nor reject, because their process is gone. */
  const unreachable = new Set<number>()
  const isHopeless = () => voters.size - new Set([...rejected, ...unreachable]).size < majority
  /** A candidate that can no longer win tries again soon. Two survivors of three often split their votes. */
  const settle = (): void => {
    if (granted.size >= majority) win(core, [...granted.values()])
    else if (core.role.kind === 'prospective' && voters.size - rejected.size < majority) lose(core)
    else if (core.role.kind === 'candidate' && isHopeless()) core.armRoleTimer(backoffMs(core), () => lose(core))
  }
  const ask = async (voter: Voter): Promise<void> => {
    const voterId = voter.id
    while (!isOver()) {
      const response = await core.options.peers.vote(voterId, voteRequest(core, voter)).catch(failureKind)
      if (isOver()) return
      // That voter does not know pre-votes, so go straight to the vote until all nodes have the same version.
      if (response === 'unsupported' && core.role.kind === 'prospective') return win(core, [])
      const verdict = typeof response === 'string' ? 'ask-again' : readVote(core, voterId, response)
      if (verdict === 'moved') return
      if (verdict === 'granted' || verdict === 'rejected') {
        if (verdict === 'granted') granted.set(voterId, voter)
        else rejected.add(voterId)
        unreachable.delete(voterId)
        return settle()
      }
      if (response === 'disconnected' && !unreachable.has(voterId)) {
        unreachable.add(voterId)
        settle()
      }
      if (isOver()) return
      await core.pause(askAgainMs)
    }
  }
  for (const voter of core.otherVoters) core.spawn(ask(voter))
}

type Verdict = 'granted' | 'rejected' | 'moved' | 'ask-again'

function readVote(core: Core, voterId: number, response: ResponseOf<typeof vote>): Verdict {
  const answer = onlyPartition(response.topics)
  if (isForAnother(response.errorCode) || isForAnother(answer?.errorCode)) core.options.peers.misdirected(voterId)
  if (response.errorCode !== 0 || answer === undefined) return 'ask-again'
  learnLeader(core, answer.leaderId, response.nodeEndpoints)
  if (core.observeEpoch(answer.leaderEpoch, answer.leaderId < 0 ? undefined : answer.leaderId)) return 'moved'
  if (answer.errorCode !== 0) return 'ask-again'
  return answer.voteGranted ? 'granted' : 'rejected'
}

function win(core: Core, granting: readonly ReplicaKey[]): void {
  const { role } = core
  if (role.kind === 'prospective') core.become({ kind: 'candidate', epoch: role.epoch + 1 })
  else core.become({ kind: 'leader', epoch: role.epoch, granting })
}

/** A prospective node returns to its former role. A candidate tries again, beginning with a pre-vote. */
function lose(core: Core): void {
  const { role } = core
  core.electionAttempts += 1
  if (role.kind === 'candidate') becomeProspective(core)
  else if (role.kind === 'prospective' && role.leaderId !== undefined)
    core.become({ kind: 'follower', epoch: role.epoch, leaderId: role.leaderId, voted: role.voted })
  else if (role.kind === 'prospective') {
    core.become({ kind: 'unattached', epoch: role.epoch, voted: role.voted })
    enterUnattached(core, backoffMs(core))
  }
}

/** Random, and doubled with each attempt since a leader was known. */
function backoffMs(core: Core): number {
  const bound = Math.min(core.timeouts.electionBackoffMaxMs, firstBackoffMs * 2 ** Math.min(core.electionAttempts, 10))
  return bound * (0.5 + core.options.random.fraction() / 2)
}

/** Vote (52), of both kinds. */
export function answerVote(core: Core, request: RequestOf<typeof vote>): ResponseOf<typeof vote> {
  if (clusterMismatch(core, request.clusterId)) return voteResponse(core, 'INCONSISTENT_CLUSTER_ID', undefined)
  const requested = metadataPartition(request.topics)
  if (requested === undefined) return voteResponse(core, 'INVALID_REQUEST', undefined)
  const answered = (error: KafkaErrorName, voteGranted = false) =>
    voteResponse(core, 'NONE', { ...partitionAnswer(core, error), voteGranted })
  // Only a pre-vote may come from a node whose log has records of the epoch that it names.
  const isOfFuture = requested.preVote
    ? requested.lastOffsetEpoch > requested.replicaEpoch
    : requested.lastOffsetEpoch >= requested.replicaEpoch
  if (isOfFuture || requested.lastOffset < 0 || requested.lastOffsetEpoch < 0) return answered('INVALID_REQUEST')
  if (requested.replicaEpoch < core.role.epoch) return answered('FENCED_LEADER_EPOCH')
  if (requested.replicaId < 0) return answered('INVALID_REQUEST')
  core.observeEpoch(requested.replicaEpoch, undefined)
  if (!isMeant(core, request.voterId, requested.voterDirectoryId)) return answered('INVALID_VOTER_KEY')
  const question = {
    candidate: replicaKeyOf(requested.replicaId, requested.replicaDirectoryId),
    preVote: requested.preVote,
    lastOffset: { endOffset: requested.lastOffset, epoch: requested.lastOffsetEpoch },
  }
  // The candidate decides whether this node is a voter: its log may be newer than ours (KIP-853).
  const voteGranted = !core.isRestoringLog && grantsVote(core.role, question, core.logEnd(), core.hasFetched)
  if (voteGranted && !requested.preVote && votedOf(core.role, core.self) === undefined) {
    core.become({ kind: 'unattached', epoch: requested.replicaEpoch, voted: question.candidate })
  }
  return answered('NONE', voteGranted)
}
