import type { MetadataImage } from '../../controller/image.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeCluster } from '../../../kafka/protocol/messages/60-describe-cluster.ts'
import { clusterOperations, operationsNotRequested } from '../authorized-operations.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'
import { anyLiveBroker } from '../live-brokers.ts'

type Request = RequestOf<typeof describeCluster>
type Response = ResponseOf<typeof describeCluster>
type Node = Response['brokers'][number]

interface DescribeClusterDeps {
  image(): MetadataImage
  /** Returns a random number that is at least 0 and less than 1. */
  fraction(): number
  /** Defined on the controller's listener: the voters and their leader (KIP-919). */
  readonly controllers?: { leaderId(): number; nodes(): readonly { nodeId: number; host: string; port: number }[] }
}

const brokerEndpointType = 1
const controllerEndpointType = 2

/** Handles DescribeCluster v0-2 (META-10). A broker's listener lists only brokers, and a controller's listener only controllers. */
export function describeClusterHandler(deps: DescribeClusterDeps): Handler<typeof describeCluster> {
  return handler(describeCluster, (request, context) => {
    const servedType = deps.controllers === undefined ? brokerEndpointType : controllerEndpointType
    if (request.endpointType !== servedType) return rejectEndpointType(request)
    const { controllers } = deps
    const image = deps.image()
    return {
      throttleTimeMs: 0,
      errorCode: 0,
      errorMessage: null,
      endpointType: request.endpointType,
      clusterId: image.clusterId,
      // As in Kafka, a broker names a random live broker as the controller, so that clients send their admin requests there.
      controllerId: controllers === undefined ? anyLiveBroker(image, deps.fraction()) : controllers.leaderId(),
      brokers: controllers === undefined ? listBrokers(image, request, context) : controllers.nodes().map(toControllerNode),
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations ? clusterOperations : operationsNotRequested,
    }
  })
}

function listBrokers(image: MetadataImage, request: Request, context: RequestContext): Node[] {
  const nodes: Node[] = []
  for (const broker of image.brokers.values()) {
    if (broker.fenced && !request.includeFencedBrokers) continue
    const endpoint = broker.endpoints.find(candidate => candidate.listener === context.listener)
    if (endpoint === undefined) continue
    // `hostAlias` is set if this client reaches all brokers under another host name than their advertised one.
    const host = context.hostAlias ?? endpoint.host
    nodes.push({ brokerId: broker.brokerId, host, port: endpoint.port, rack: broker.rack, isFenced: broker.fenced })
  }
  return nodes
}

const toControllerNode = (node: { nodeId: number; host: string; port: number }): Node => ({
  brokerId: node.nodeId,
  host: node.host,
  port: node.port,
  rack: null,
  isFenced: false,
})

function rejectEndpointType(request: Request): Response {
  const isKnown = request.endpointType === brokerEndpointType || request.endpointType === controllerEndpointType
  return {
    ...describeCluster.response.zero,
    errorCode: errorCode(isKnown ? 'MISMATCHED_ENDPOINT_TYPE' : 'UNSUPPORTED_ENDPOINT_TYPE'),
    errorMessage: isKnown
      ? 'The request was sent to an endpoint of the wrong type'
      : `Unsupported endpoint type ${request.endpointType}`,
  }
}
