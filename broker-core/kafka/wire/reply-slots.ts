// Kafka sends the responses of a connection in request order. Each request therefore reserves a *slot* in a queue, and its response is
// sent once all earlier slots are done. If the second of two Produce requests finishes first, its response waits for the first one.
/** The chunks of a whole frame, including its size; undefined where the protocol has no response (WIRE-13). */
export type ReplyChunks = readonly Uint8Array[] | undefined

/** The queue of one connection (WIRE-07). */
interface ReplySlots {
  /** Requests run one at a time, except that up to `inFlightMax` Produce requests may run together. */
  mayStart(isProduce: boolean): boolean
  /** Reserves the next slot and runs the request. */
  start(frame: Uint8Array, isProduce: boolean): void
  /** Reports a failure after the responses to all earlier requests. */
  endAfterReplies(error: unknown): void
  /** Collects responses until `release`, so that several are sent in one write. They are sent earlier if they reach `heldBytesMax`. */
  hold(): void
  release(): void
  /** True after a failure. No further request may start. */
  isEnding(): boolean
  isIdle(): boolean
}

interface ReplySlotsOptions {
  readonly inFlightMax: number
  /** Handles a request, and returns its response. */
  run(frame: Uint8Array): ReplyChunks | Promise<ReplyChunks>
  /** Called when a request has its response, which may still wait for its turn. */
  answered(frame: Uint8Array): void
  send(chunks: readonly Uint8Array[]): void
  /** Called when an asynchronous request has completed, so that another one may start. */
  progressed(): void
  /** Called once, with the first failure, after the responses before it were sent. */
  failed(error: unknown): void
}

interface Slot {
  state: 'running' | 'answered' | 'failed'
  reply: ReplyChunks
  error: unknown
}

const heldBytesMax = 64 * 1024

export function createReplySlots(options: ReplySlotsOptions): ReplySlots {
  const slots: Slot[] = []
  const outbox = createOutbox(options.send)
  let areProducesInFlight = false
  let isEnding = false

  function reserve(): Slot {
    const slot: Slot = { state: 'running', reply: undefined, error: undefined }
    slots.push(slot)
    return slot
  }
  function complete(slot: Slot, frame: Uint8Array, reply: ReplyChunks): void {
    slot.state = 'answered'
    slot.reply = reply
    options.answered(frame)
    if (slots[0] === slot) sendReadyReplies()
  }
  function fail(slot: Slot, error: unknown): void {
    slot.state = 'failed'
    slot.error = error
    isEnding = true
    if (slots[0] === slot) sendReadyReplies()
  }
  function sendReadyReplies(): void {
    for (let slot = slots[0]; slot !== undefined && slot.state !== 'running'; slot = slots[0]) {
      if (slot.state === 'failed') return reportFailure(slot.error)
      slots.shift()
      if (slot.reply !== undefined) outbox.add(slot.reply)
    }
    outbox.sendUnlessHeld()
  }
  function reportFailure(error: unknown): void {
    slots.length = 0
    outbox.send()
    options.failed(error)
  }
  function completeLater(slot: Slot, frame: Uint8Array, reply: Promise<ReplyChunks>): void {
    const onReply = (chunks: ReplyChunks): void => {
      complete(slot, frame, chunks)
      options.progressed()
    }
    void reply.then(onReply, (error: unknown) => fail(slot, error))
  }

  return {
    isEnding: () => isEnding,
    isIdle: () => slots.length === 0,
    mayStart: isProduce =>
      !isEnding && (slots.length === 0 || (isProduce && areProducesInFlight && slots.length < options.inFlightMax)),
    start(frame, isProduce) {
      const slot = reserve()
      areProducesInFlight = isProduce
      let reply: ReplyChunks | Promise<ReplyChunks>
      try {
        reply = options.run(frame)
      } catch (error) {
        return fail(slot, error)
      }
      if (reply instanceof Promise) completeLater(slot, frame, reply)
      else complete(slot, frame, reply)
    },
    endAfterReplies(error) {
      if (!isEnding) fail(reserve(), error)
    },
    hold: outbox.hold,
    release: outbox.release,
  }
}

/** Buffers the responses whose turn has come, so that several can be sent in one write. */
interface Outbox {
  add(chunks: readonly Uint8Array[]): void
  send(): void
  sendUnlessHeld(): void
  hold(): void
  release(): void
}

function createOutbox(sendChunks: (chunks: readonly Uint8Array[]) => void): Outbox {
  let pendingChunks: Uint8Array[] = []
  let pendingBytes = 0
  let isHeld = false

  function send(): void {
    if (pendingChunks.length === 0) return
    const chunks = pendingChunks
    pendingChunks = []
    pendingBytes = 0
    sendChunks(chunks)
  }
  return {
    add(chunks) {
      for (const chunk of chunks) {
        pendingChunks.push(chunk)
        pendingBytes += chunk.length
      }
    },
    send,
    sendUnlessHeld() {
      if (!isHeld || pendingBytes >= heldBytesMax) send()
    },
    hold() {
      isHeld = true
    },
    release() {
      isHeld = false
      send()
    },
  }
}
