// Detects a consumer that is stuck at a compressed batch, because its library needs an extra package for the codec. The brokers cannot see
// which packages are installed, so this is inferred from the consumer's fetches. Each library fails in a way of its own.
// Example: a kafkajs consumer receives its first snappy batch, disconnects, and never gets past that offset.
// A `ConsumedTopic` is what the brokers have observed of one client in one topic, with its fetch `Position` in each partition.
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { Position } from '../../../broker-core/traffic/consuming/positions.ts'
import { identifyLibrary, type Library } from '../libraries.ts'
import { codecPackage } from '../library-settings.ts'
import { type ClientContext, listCommitted } from './client-context.ts'

type Codec = Position['codecs'][number]

interface UnreadCodec {
  readonly codec: Codec
  readonly position: Position
  /** True if the consumer behaves as its library does without the package. False if it may also just be slow. */
  readonly hasStopped: boolean
}

/** Finds a batch that the consumer has never read past, in a codec for which its library needs an extra package. */
export function findUnreadCodec(context: ClientContext, consumed: ConsumedTopic): UnreadCodec | undefined {
  const library = identifyLibrary(context.clientOf(consumed))?.library
  if (library === undefined) return undefined
  const hasReceivedRecords = consumed.counts.deliveries.total > 0
  // The position of a closed connection counts only if the consumer has received records in the period that is being checked.
  const positions = consumed.positions.filter(it => it.isConnected || hasReceivedRecords)
  for (const position of positions) {
    const unreadCodec = checkPosition(context, consumed, library, position)
    if (unreadCodec !== undefined) return unreadCodec
  }
  return undefined
}

function checkPosition(
  context: ClientContext,
  consumed: ConsumedTopic,
  library: Library,
  position: Position,
): UnreadCodec | undefined {
  // `position.codecs` are the codecs of the batches at the fetch offset. `codecsRead` are those that the consumer has got past before.
  const codec = position.codecs.find(it => needsPackage(library, it) && !consumed.codecsRead.includes(it))
  if (codec === undefined) return undefined
  const groupCommits = listCommitted(context, consumed, position.partition)
  const hasCommittedPastBatch = groupCommits.some(it => it.offset > position.offset)
  if (hasCommittedPastBatch) return undefined
  if (hasStoppedAtBatch(library, position)) return { codec, position, hasStopped: true }
  const hasGroup = groupCommits.length > 0
  return hasGroup && mayHaveStoppedAtBatch(context, library, position) ? { codec, position, hasStopped: false } : undefined
}

/** `codecPackage` returns the install instructions, in an object with a key for each library that lacks the codec. */
const needsPackage = (library: Library, codec: Codec): boolean => library in codecPackage(codec)

/** A batch that was delivered this often at the same offset is not being processed. */
const stuckDeliveriesMin = 3

/** kafkajs disconnects for good at the first batch that it cannot decompress. The others, such as aiokafka, fetch it again. */
function hasStoppedAtBatch(library: Library, { isConnected, repeat: redelivery, deliveries }: Position): boolean {
  if (library === 'kafkajs') return !isConnected
  return redelivery !== null && deliveries >= stuckDeliveriesMin
}

const codecPauseMinMs = 5_000

/** kafka-python throws once and stops fetching. A slow handler looks the same to the brokers, so a pause is no proof. */
function mayHaveStoppedAtBatch({ activity }: ClientContext, library: Library, { deliveredMs }: Position): boolean {
  const hasPausedSinceDelivery = deliveredMs !== null && activity.asOfMs - deliveredMs >= codecPauseMinMs
  return library === 'kafka-python' && hasPausedSinceDelivery
}
