// Tells which client library an application uses, from what the brokers have observed of its requests.
import type { ObservedMember } from '../../broker-core/traffic/groups/members.ts'
import type { ObservedClient } from '../../broker-core/traffic/clients.ts'

/** Families of clients that share their setting names. */
export type Library =
  | 'Java'
  | 'librdkafka'
  | 'kafkajs'
  | 'franz-go'
  | 'sarama'
  | 'kafka-go'
  | '@platformatic/kafka'
  | 'kafka-python'
  | 'aiokafka'
  | 'brokerbench/client'

interface KnownLibrary {
  readonly library: Library
  /** True if the client did not report its name, but behaves like this library. */
  readonly isGuess: boolean
}

/** Matched against the software name in ApiVersions. */
const byName: readonly (readonly [RegExp, Library])[] = [
  [/^apache-kafka-java$/, 'Java'],
  [/rdkafka|^confluent-kafka|^kcat/, 'librdkafka'],
  [/^kgo$|franz/, 'franz-go'],
  [/sarama/, 'sarama'],
  [/^kafka-python/, 'kafka-python'],
  [/^aiokafka/, 'aiokafka'],
  [/^platformatic/, '@platformatic/kafka'],
  [/^brokerbench$/, 'brokerbench/client'],
]

/** Matched against the default client id, for clients that report no name. */
const byClientId: readonly (readonly [RegExp, Library])[] = [
  [/^kafkajs$/, 'kafkajs'],
  [/^aiokafka-/, 'aiokafka'],
  [/^kafka-python/, 'kafka-python'],
  [/^sarama$/, 'sarama'],
  [/segmentio\/kafka-go/, 'kafka-go'],
]

/** The newest API versions that each library supports. Among the libraries that report no name, they serve as a fingerprint. */
const byVersions: readonly (readonly [Readonly<Record<string, number>>, Library])[] = [
  [{ Metadata: 6, Produce: 7, Fetch: 11, OffsetCommit: 5, JoinGroup: 5 }, 'kafkajs'],
  [{ Metadata: 5, Produce: 7, Fetch: 11, OffsetCommit: 3, JoinGroup: 5 }, 'aiokafka'],
  [{ Metadata: 8, Produce: 8 }, 'kafka-go'],
]

export function identifyLibrary({
  apis,
  clientId,
  software,
}: Pick<ObservedClient, 'apis' | 'clientId' | 'software'>): KnownLibrary | null {
  const find = (table: typeof byName, text: string) => table.find(([pattern]) => pattern.test(text))?.[1]
  const library = software === null ? (find(byClientId, clientId) ?? guessFromApiVersions(apis)) : find(byName, software.name)
  return library === undefined ? null : { library, isGuess: software === null }
}

function guessFromApiVersions(apis: ObservedClient['apis']): Library | undefined {
  // Only the APIs that the client has used are compared. Metadata is required, because it is in every fingerprint.
  if (!apis.some(({ api }) => api === 'Metadata')) return undefined
  const matches = (fingerprint: Readonly<Record<string, number>>) =>
    apis.every(({ api, version }) => fingerprint[api] === undefined || fingerprint[api] === version)
  return byVersions.find(([fingerprint]) => matches(fingerprint))?.[1]
}

/** For example `librdkafka 2.3.0`, `probably kafkajs` or `unknown library`. */
export function libraryText(client: Pick<ObservedClient, 'apis' | 'clientId' | 'software'>): string {
  const library = identifyLibrary(client)?.library
  if (client.software === null) return library === undefined ? 'unknown library' : `probably ${library}`
  const { name, version } = client.software
  // Many clients wrap librdkafka, so their own name says more.
  return `${library === undefined || library === 'librdkafka' ? name : library} ${version}`
}

/** The name of a client in findings. */
export const clientName = ({ clientId, host }: Pick<ObservedClient, 'clientId' | 'host'>): string =>
  clientId === '' ? `a client at ${host}` : clientId

/** Matches Brokerbench's own UI, CLI and schema registry, but not its sample shop, which poses as a user's application. */
export const isBrokerbenchClient = ({ clientId, software }: Pick<ObservedClient, 'clientId' | 'software'>): boolean =>
  software?.name === 'brokerbench' && /^(brokerbench($|-)|schema-registry$)/.test(clientId)

/** Matches command-line tools for inspecting a topic, by their default client ids. */
export const isTool = ({ clientId }: Pick<ObservedClient, 'clientId'>): boolean =>
  /^(console-consumer|kcat$|kafkacat$)/.test(clientId)

export const isConnectorProducer = ({ clientId }: Pick<ObservedClient, 'clientId'>): boolean =>
  /^connector-(dlq-)?producer-/.test(clientId)

/** On the classic protocol, Kafka Streams is known by its assignor. */
export const isStreamsMember = ({ protocol, assignors }: ObservedMember): boolean =>
  protocol === 'streams' || assignors.includes('stream')
