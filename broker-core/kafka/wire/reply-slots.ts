/** The chunks of a whole frame, including its size; undefined where the protocol has no response (WIRE-13). */
export type ReplyChunks = readonly Uint8Array[] | undefined

/** Sends the responses of one connection in request order (WIRE-07), whenever each is ready. */
interface ReplySlots {
  /** One request at a time, except that several Produce requests may run together up to the limit. */
  mayStart(isProduce: boolean): boolean
  /** Reserves the next turn and runs the request. */
  start(frame: Uint8Array, isProduce: boolean): void
  /** Reports a failure after the responses to all earlier requests. */
  endAfterReplies(error: unknown): void
  /** Collects responses until `release`, so that several leave in one write. At most about ten thousand bytes wait for it. */
  hold(): void
  release(): void
  /** Nothing more will be answered. */
  isEnding(): boolean
  isIdle(): boolean
}

interface ReplySlotsOptions {
  readonly inFlightMax: number
  run(frame: Uint8Array): ReplyChunks | Promise<ReplyChunks>
  /** Called when a request has its response, which may still wait for its turn. */
  answered(frame: Uint8Array): void
  send(chunks: readonly Uint8Array[]): void
  /** Called when a waiting request was answered, so that another one may start. */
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
  let areProduces = false
  let isEnding = false

  function reserve(): Slot {
    const slot: Slot = { state: 'running', reply: undefined, error: undefined }
    slots.push(slot)
    return slot
  }
  function answer(slot: Slot, frame: Uint8Array, reply: ReplyChunks): void {
    slot.state = 'answered'
    slot.reply = reply
    options.answered(frame)
    if (slots[0] === slot) flush()
  }
  function fail(slot: Slot, error: unknown): void {
    slot.state = 'failed'
    slot.error = error
    isEnding = true
    if (slots[0] === slot) flush()
  }
  function flush(): void {
    for (let slot = slots[0]; slot !== undefined && slot.state !== 'running'; slot = slots[0]) {
      if (slot.state === 'failed') return end(slot.error)
      slots.shift()
      if (slot.reply !== undefined) outbox.add(slot.reply)
    }
    outbox.sendUnlessHeld()
  }
  function end(error: unknown): void {
    slots.length = 0
    outbox.send()
    options.failed(error)
  }
  function answerLater(slot: Slot, frame: Uint8Array, reply: Promise<ReplyChunks>): void {
    const answered = (chunks: ReplyChunks): void => {
      answer(slot, frame, chunks)
      options.progressed()
    }
    void reply.then(answered, (error: unknown) => fail(slot, error))
  }

  return {
    isEnding: () => isEnding,
    isIdle: () => slots.length === 0,
    mayStart: isProduce => !isEnding && (slots.length === 0 || (isProduce && areProduces && slots.length < options.inFlightMax)),
    start(frame, isProduce) {
      const slot = reserve()
      areProduces = isProduce
      let reply: ReplyChunks | Promise<ReplyChunks>
      try {
        reply = options.run(frame)
      } catch (error) {
        return fail(slot, error)
      }
      if (reply instanceof Promise) answerLater(slot, frame, reply)
      else answer(slot, frame, reply)
    },
    endAfterReplies(error) {
      if (!isEnding) fail(reserve(), error)
    },
    hold: outbox.hold,
    release: outbox.release,
  }
}

interface Outbox {
  add(chunks: readonly Uint8Array[]): void
  send(): void
  sendUnlessHeld(): void
  hold(): void
  release(): void
}

function createOutbox(sendChunks: (chunks: readonly Uint8Array[]) => void): Outbox {
  let gathered: Uint8Array[] = []
  let gatheredBytes = 0
  let isHeld = false

  function send(): void {
    if (gathered.length === 0) return
    const chunks = gathered
    gathered = []
    gatheredBytes = 0
    sendChunks(chunks)
  }
  return {
    add(chunks) {
      for (const chunk of chunks) {
        gathered.push(chunk)
        gatheredBytes += chunk.length
      }
    },
    send,
    sendUnlessHeld() {
      if (!isHeld || gatheredBytes >= heldBytesMax) send()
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
