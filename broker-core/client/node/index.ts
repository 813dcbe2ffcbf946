// The entry point of the client library for Node.js. The client classes are platform-independent, and the subclasses here give them
// Node's network, clock and codecs (`env`), and their TLS and SASL settings.
import type { ClientEnv } from '../client-options.ts'
import { KafkaAdmin } from '../admin/admin.ts'
import { KafkaConsumer } from '../consumer/consumer.ts'
import { KafkaProducer } from '../producer/producer.ts'
import type { ClientProperties } from '../properties/client-properties.ts'
import type { ConsumerProperties } from '../properties/consumer-properties.ts'
import type { ProducerProperties } from '../properties/producer-properties.ts'
import type { ShareConsumerProperties } from '../properties/share-properties.ts'
import { KafkaShareConsumer } from '../share/share-consumer.ts'
import type { Logger } from '../warnings.ts'
import { crc32c } from '../../kafka/env/node/codecs/checksum.ts'
import { nodeClock } from '../../kafka/env/node/clock.ts'
import { nodeCompression } from '../../kafka/env/node/codecs/compression.ts'
import { nodeDigest } from '../../kafka/env/node/security/digest.ts'
import { nodeNetwork } from '../../kafka/env/node/network/network.ts'
import { nodeRandom } from '../../kafka/env/node/random.ts'
import { nodeTimers } from '../../kafka/env/node/timers.ts'
import { type ClientNetwork, networkProperty } from './network-property.ts'
import { type SecurityProperties, splitOffSecurity } from './security-properties.ts'

export { KafkaClientError } from '../client-error.ts'
export type {
  ClusterDescription,
  ConfigEntry,
  ConfigResource,
  GroupDescription,
  NewTopic,
  PartitionOffset,
  SharePartitionOffset,
  TopicDescription,
} from '../admin/admin-types.ts'
export type {
  ConsumerEvent,
  ConsumerRecord,
  RebalanceListener,
} from '../consumer/consumer-types.ts'
export { type Partitioner, partitioners, type RecordToPartition } from '../producer/partitioners.ts'
export type {
  ConsumerGroupMetadata,
  DeliveryCallback,
  Header,
  OffsetToCommit,
  ProducerEvent,
  ProducerInterceptor,
  ProducerRecord,
  RecordMetadata,
  RecordToSend,
} from '../producer/producer-types.ts'
export { type Deserializer, deserializers, type Serializer, serializers } from '../serializers.ts'
export {
  type AcknowledgementCommitCallback,
  type AcknowledgeType,
  type CommittedAcknowledgements,
  RecordDeserializationError,
  type ShareConsumerRecord,
} from '../share/share-types.ts'
export type { Logger } from '../warnings.ts'
export type { TopicPartition } from '../../kafka/model/ids.ts'
export type { ClientProperties, ConsumerProperties, ProducerProperties, SecurityProperties, ShareConsumerProperties }

/** Wraps bytes as a Buffer without copying them. Applications get Buffers, so that `String(record.value)` gives the text. */
const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)

const env: ClientEnv = {
  clock: nodeClock,
  timers: nodeTimers,
  random: nodeRandom,
  network: nodeNetwork,
  compression: {
    ...nodeCompression,
    decompress: (codec, bytes, maxBytes) => asBuffer(nodeCompression.decompress(codec, bytes, maxBytes)),
  },
  ownBytes: asBuffer,
  crc32c,
  digest: nodeDigest,
}

/** Brokerbench's own clients can replace Node's network through a property whose key is a private symbol. */
function chooseEnv(properties: object): ClientEnv {
  const { [networkProperty]: network } = properties as { readonly [networkProperty]?: ClientNetwork }
  return network === undefined ? env : { ...env, network }
}

/** By default, warnings go to the console. A null logger turns them off. */
const chooseLogger = ({ logger }: ClientProperties): Logger | null => (logger === undefined ? console : logger)

/** Sends records to a Kafka cluster. It connects when the first record is sent. */
export class Producer<K = Uint8Array | string, V = Uint8Array | string> extends KafkaProducer<K, V> implements AsyncDisposable {
  constructor(properties: ProducerProperties<K, V> & SecurityProperties) {
    const { rest, security } = splitOffSecurity(properties)
    super({ ...rest, logger: chooseLogger(rest) }, chooseEnv(properties), security)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** Reads records from a Kafka cluster, alone or as a member of a group. It connects at the first poll. */
export class Consumer<K = Uint8Array, V = Uint8Array> extends KafkaConsumer<K, V> implements AsyncDisposable {
  constructor(properties: ConsumerProperties<K, V> & SecurityProperties) {
    const { rest, security } = splitOffSecurity(properties)
    super({ ...rest, logger: chooseLogger(rest) }, chooseEnv(properties), security)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** Reads topics like a queue, as a member of a share group. It connects at the first poll. */
export class ShareConsumer<K = Uint8Array, V = Uint8Array> extends KafkaShareConsumer<K, V> implements AsyncDisposable {
  constructor(properties: ShareConsumerProperties<K, V> & SecurityProperties) {
    const { rest, security } = splitOffSecurity(properties)
    super({ ...rest, logger: chooseLogger(rest) }, chooseEnv(properties), security)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** Manages topics, configurations, groups, offsets and records of a Kafka cluster. */
export class Admin extends KafkaAdmin implements AsyncDisposable {
  constructor(properties: ClientProperties & SecurityProperties) {
    const { rest, security } = splitOffSecurity(properties)
    super({ ...rest, logger: chooseLogger(rest) }, chooseEnv(properties), security)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
