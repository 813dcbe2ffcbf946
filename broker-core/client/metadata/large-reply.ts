// Decodes large Metadata responses without blocking the thread. The client sends its requests with `lazyMetadataApi`, which returns a
// large response as undecoded bytes in a `LargeReply`. That is then decoded in slices, with pauses for other work in between.
// A `Layout` is the codec of a message or a field in one API version.
import type { Reader } from '../../kafka/base/bytes/reader.ts'
import type { Timers } from '../../kafka/env/clock.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import type { Elements, Layout, Wire } from '../../kafka/protocol/schema/wire.ts'

type Reply = ResponseOf<typeof metadata>
type ReplyTopic = Reply['topics'][number]

/** A larger response gets a connection of its own, because it would delay other requests, and is decoded in slices. */
export const largeReplyBytes = 250_000
const sliceBytes = 100_000

/**
 * A Metadata response that has not been decoded yet. Decoding 100,000 partitions in one step would block the thread for half a
 * second, mostly in garbage collection.
 */
export class LargeReply {
  readonly #layout: Layout<Reply>
  readonly #reader: Reader

  constructor(layout: Layout<Reply>, reader: Reader) {
    this.#layout = layout
    this.#reader = reader
  }

  /** Passes the topics to `onTopic`, and returns the other fields. Rejects with WireFormatError. */
  async decode(timers: Pick<Timers, 'soon'>, onTopic: (topic: ReplyTopic) => void): Promise<Reply> {
    const { zero: defaultValues } = metadata.response
    const reply: Record<string, unknown> = { ...defaultValues }
    const untaggedFieldsInWireOrder = this.#layout.parts?.plain ?? []
    for (const { name, layout } of untaggedFieldsInWireOrder) {
      if (name === 'topics') await this.#decodeTopics(layout.elements as Elements, timers, onTopic)
      else reply[name] = layout.read(this.#reader)
    }
    return reply as Reply
  }

  /** Decodes the array of topics, and yields to the event loop after every `sliceBytes`. */
  async #decodeTopics(topicArray: Elements, timers: Pick<Timers, 'soon'>, onTopic: (topic: ReplyTopic) => void): Promise<void> {
    const reader = this.#reader
    let sliceStart = reader.position
    for (let remainingTopics = topicArray.readCount(reader); remainingTopics > 0; remainingTopics--) {
      onTopic(topicArray.layout.read(reader) as ReplyTopic)
      if (reader.position - sliceStart < sliceBytes) continue
      await new Promise<void>(resolve => timers.soon(resolve))
      sliceStart = reader.position
    }
  }
}

/** Returns a layout that decodes a small response as usual, and wraps a large one in a `LargeReply`. */
function deferIfLarge(wireFormat: Wire): Layout<Reply | LargeReply> {
  const layout = metadata.response.layout(wireFormat)
  return {
    ...layout,
    read: reader => (reader.remaining() > largeReplyBytes ? new LargeReply(layout, reader) : layout.read(reader)),
  }
}

/** The Metadata API, except that a large response is returned undecoded. */
export const lazyMetadataApi = { ...metadata, response: { ...metadata.response, layout: deferIfLarge } } as Api<
  RequestOf<typeof metadata>,
  Reply | LargeReply
>
