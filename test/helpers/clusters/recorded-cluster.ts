import { decodeRequest } from '../../../broker-core/kafka/protocol/frames.ts'
import { apisByKey } from '../../../broker-core/kafka/protocol/registry.ts'
import { openBrokerProxy } from './broker-proxy.ts'
import { freePorts } from '../system/free-ports.ts'
import { type InProcessCluster, startCluster } from './in-process-cluster.ts'

/** One broker that clients reach only through a proxy, which records the requests that write. */
export interface RecordedCluster {
  readonly bootstrap: string
  /** Returns the APIs of the writes since the last call. */
  takeWrites(): readonly string[]
  close(): Promise<void>
}

/** Judges by Kafka's naming, not by the product's table, so that a wrong entry in that table fails a test. */
function findWrite(frame: Uint8Array): string | undefined {
  const request = decodeRequest(frame, apisByKey)
  if (request.kind !== 'request') return request.header.apiKey === 18 ? undefined : `API ${request.header.apiKey}`
  const { name } = request.api
  const body = request.body as { allowAutoTopicCreation?: boolean; topics?: readonly unknown[] | null; validateOnly?: boolean }
  if (name === 'Metadata') return body.allowAutoTopicCreation === true && (body.topics?.length ?? 0) > 0 ? name : undefined
  if (name === 'CreateTopics' && body.validateOnly === true) return undefined
  return /Describe|^List|^(Offset)?Fetch$|^(ApiVersions|FindCoordinator|OffsetForLeaderEpoch)$/.test(name) ? undefined : name
}

export async function startRecordedCluster(): Promise<RecordedCluster> {
  const [port = 0, internalPort = 0, controllerPort = 0] = await freePorts(3)
  const writes: string[] = []
  const proxy = await openBrokerProxy({
    brokerPort: port,
    requiresPassword: () => false,
    onRequest: frame => void writes.push(...[findWrite(frame)].filter(it => it !== undefined)),
  })
  const cluster: InProcessCluster = await startCluster({
    brokers: 1,
    properties: {
      listeners: `PLAINTEXT://127.0.0.1:${port},INTERNAL://127.0.0.1:${internalPort},CONTROLLER://127.0.0.1:${controllerPort}`,
      'advertised.listeners': `PLAINTEXT://127.0.0.1:${proxy.port},INTERNAL://127.0.0.1:${internalPort}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INTERNAL',
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'auto.create.topics.enable': 'true',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    },
  })
  return {
    bootstrap: `127.0.0.1:${proxy.port}`,
    takeWrites: () => writes.splice(0),
    async close() {
      await proxy.close()
      await cluster.close()
    },
  }
}
