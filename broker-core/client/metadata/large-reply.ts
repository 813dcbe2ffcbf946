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
  readonly #from: Reader

  constructor(layout: Layout<Reply>, from: Reader) {
    this.#layout = layout
    this.#from = from
  }

  /** Passes the topics to `onTopic`, and returns the other fields. Rejects with WireFormatError. */
  async decode(timers: Pick<Timers, 'soon'>, onTopic: (topic: ReplyTopic) => void): Promise<Reply> {
    const reply: Record<string, unknown> = { ...metadata.response.zero }
    for (const { name, layout } of this.#layout.parts?.plain ?? []) {
      if (name === 'topics') await this.#decodeTopics(layout.elements as Elements, timers, onTopic)
      else reply[name] = layout.read(this.#from)
    }
    return reply as Reply
  }

  async #decodeTopics(topics: Elements, timers: Pick<Timers, 'soon'>, onTopic: (topic: ReplyTopic) => void): Promise<void> {
    const from = this.#from
    let sliceStart = from.position
    for (let left = topics.readCount(from); left > 0; left--) {
      onTopic(topics.layout.read(from) as ReplyTopic)
      if (from.position - sliceStart < sliceBytes) continue
      await new Promise<void>(resolve => timers.soon(resolve))
      sliceStart = from.position
    }
  }
}

function deferIfLarge(wire: Wire): Layout<Reply | LargeReply> {
  const layout = metadata.response.layout(wire)
  return { ...layout, read: from => (from.remaining() > largeReplyBytes ? new LargeReply(layout, from) : layout.read(from)) }
}

/** The Metadata API, except that a large response is returned undecoded. */
export const deferringMetadata = { ...metadata, response: { ...metadata.response, layout: deferIfLarge } } as Api<
  RequestOf<typeof metadata>,
  Reply | LargeReply
>
