import { errorCode } from '../../kafka/model/kafka-errors.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { vote } from '../../kafka/protocol/messages/52-vote.ts'
import { beginQuorumEpoch } from '../../kafka/protocol/messages/53-begin-quorum-epoch.ts'
import { endQuorumEpoch } from '../../kafka/protocol/messages/54-end-quorum-epoch.ts'
import { fetchSnapshot } from '../../kafka/protocol/messages/59-fetch-snapshot.ts'
import { addRaftVoter } from '../../kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../kafka/protocol/messages/81-remove-raft-voter.ts'
import { updateRaftVoter } from '../../kafka/protocol/messages/82-update-raft-voter.ts'
import type { RaftNode } from '../consensus/raft-node.ts'
import type { Controller } from '../controller/controller.ts'
import { decisions } from './decisions.ts'
import type { Dispatch } from './dispatch.ts'
import { handler, type Handler } from './handler.ts'
import { alterUserScramCredentialsHandler } from './handlers/51-alter-user-scram-credentials.ts'
import { describeQuorumHandler } from './handlers/55-describe-quorum.ts'
import { envelopeHandler } from './handlers/58-envelope.ts'
import { brokerHeartbeatHandler } from './handlers/63-broker-heartbeat.ts'

interface ControllerHandlerParts {
  readonly raft: RaftNode
  readonly controller: Controller
  /**
   * Returns this listener's request dispatcher, which runs the requests that brokers forward in an Envelope. It is a function, because
   * the dispatcher is built from these handlers.
   */
  dispatch(): Dispatch
}

/**
 * Returns the handlers of the controller listener, apart from ApiVersions. They serve the Raft quorum, and the APIs that the active
 * controller decides on, such as CreateTopics (`decisions`).
 */
export function controllerHandlers(parts: ControllerHandlerParts): Handler[] {
  const { controller, raft } = parts
  const envelopeOptions = { dispatch: () => parts.dispatch(), isActive: () => controller.isActive() }
  return [
    ...quorumHandlers(raft),
    envelopeHandler(envelopeOptions),
    ...decisions.map(decision => decision.handler(controller)),
    alterUserScramCredentialsHandler(controller),
    brokerHeartbeatHandler(controller),
  ]
}

/**
 * The Raft APIs, for the nodes of the quorum and for tools that observe it (KIP-595, KIP-630, KIP-853 and KIP-996).
 * `withEndpointsSince(16, …)` empties the response's `nodeEndpoints` in versions before 16, which lack that field.
 */
export const quorumHandlers = (raft: RaftNode): Handler[] => [
  handler(fetch, (request, { apiVersion }) => withEndpointsSince(16, apiVersion, raft.handleFetch(request))),
  handler(vote, (request, { apiVersion }) => withEndpointsSince(1, apiVersion, raft.handleVote(request))),
  handler(beginQuorumEpoch, (request, { apiVersion }) => withEndpointsSince(1, apiVersion, raft.handleBeginQuorumEpoch(request))),
  handler(endQuorumEpoch, (request, { apiVersion }) => withEndpointsSince(1, apiVersion, raft.handleEndQuorumEpoch(request))),
  handler(fetchSnapshot, (request, { apiVersion }) => withEndpointsSince(1, apiVersion, raft.handleFetchSnapshot(request))),
  handler(addRaftVoter, async request => toVoterChangeResponse(await raft.addVoter(request))),
  handler(removeRaftVoter, async request => toVoterChangeResponse(await raft.removeVoter(request))),
  handler(updateRaftVoter, request => raft.handleUpdateRaftVoter(request)),
  describeQuorumHandler(raft),
]

const toVoterChangeResponse = ({ error, message }: Awaited<ReturnType<RaftNode['addVoter']>>) => ({
  throttleTimeMs: 0,
  errorCode: errorCode(error),
  errorMessage: message,
})

interface QuorumResponse {
  readonly nodeEndpoints: readonly unknown[]
}

/** In versions before KIP-853 the quorum's responses name the leader, but have no field for its address. */
async function withEndpointsSince<R extends QuorumResponse>(
  firstVersion: number,
  apiVersion: number,
  pendingResponse: Promise<R>,
): Promise<R> {
  const response = await pendingResponse
  return apiVersion >= firstVersion ? response : { ...response, nodeEndpoints: [] }
}
