// Packs messages of the formats before Kafka 0.11 into record batches of the current format. Those formats have no batches: a message
// stands alone, or is one of several inside a compressed *wrapper* message. Consecutive uncompressed messages share a batch, and each
// wrapper becomes a batch with the same codec. Offsets and timestamps are kept.
import type { CompressionName } from '../env/codec.ts'
import { type BatchCodecs, encodeBatch } from './batch-writer.ts'

interface Timestamp {
  readonly timestampMs: number
  /** True for LogAppendTime, false for CreateTime. */
  readonly isAppendTime: boolean
}

interface Message extends Timestamp {
  readonly offset: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

interface Wrapper extends Timestamp {
  readonly codec: CompressionName | undefined
}

/** A message or wrapper that cannot be read. It takes the place of a batch in the result. */
export interface DamagedMessages {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly damage: string
  readonly bytes: Uint8Array
}

/** Add the messages in the order of their offsets, and then call `finish`. */
export class OldMessageBatcher {
  readonly #codecs: BatchCodecs
  readonly #batches: (Uint8Array | DamagedMessages)[] = []
  /** Uncompressed messages that will share the next batch. */
  #pendingMessages: Message[] = []

  constructor(codecs: BatchCodecs) {
    this.#codecs = codecs
  }

  addUncompressed(message: Message): void {
    const first = this.#pendingMessages[0]
    if (first !== undefined && !canShareBatch(first, message)) this.#flushPending()
    this.#pendingMessages.push(message)
  }

  /** `messages` are those inside the wrapper. There must be at least one. */
  addWrapper(wrapper: Wrapper, messages: readonly Message[]): void {
    this.#flushPending()
    this.#addBatch(messages, wrapper, wrapper.codec ?? 'none')
  }

  addDamaged(damaged: DamagedMessages): void {
    this.#flushPending()
    this.#batches.push(damaged)
  }

  finish(): readonly (Uint8Array | DamagedMessages)[] {
    this.#flushPending()
    return this.#batches
  }

  #flushPending(): void {
    const first = this.#pendingMessages[0]
    if (first !== undefined) this.#addBatch(this.#pendingMessages, first, 'none')
    this.#pendingMessages = []
  }

  #addBatch(messages: readonly Message[], batchTime: Timestamp, compression: CompressionName): void {
    const baseOffset = messages[0]!.offset
    const records = messages.map(it => ({ ...it, offsetDelta: it.offset - baseOffset }))
    const appendTime = batchTime.isAppendTime ? { logAppendTimeMs: batchTime.timestampMs } : {}
    this.#batches.push(encodeBatch({ baseOffset, records, compression, ...appendTime }, this.#codecs))
  }
}

/** A batch has one timestamp type. With LogAppendTime, all of its records also have the same timestamp. */
const canShareBatch = (first: Timestamp, next: Timestamp): boolean =>
  first.isAppendTime === next.isAppendTime && (!next.isAppendTime || first.timestampMs === next.timestampMs)
