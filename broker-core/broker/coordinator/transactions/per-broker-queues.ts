// Collects items, such as transaction markers, in one queue for each broker, and sends them in batches. Only a few requests per broker
// are in flight. When one completes, the next request takes the items that have been queued meanwhile.

interface PerBrokerQueuesOptions<Item, Response> {
  readonly itemsPerRequestMax: number
  /** The limit for each broker. */
  readonly requestsInFlightMax: number
  /** Returns true for a queued item that no longer needs to be sent. */
  isObsolete(item: Item): boolean
  /** Sends one request. The promise must not reject. */
  send(nodeId: number, items: readonly Item[]): Promise<Response>
  onResponse(items: readonly Item[], response: Response): void
}

export class PerBrokerQueues<Item, Response> {
  readonly #options: PerBrokerQueuesOptions<Item, Response>
  readonly #queues = new Map<number, Item[]>()
  /** The number of requests in flight, by broker. */
  readonly #requestsInFlight = new Map<number, number>()
  #isClosed = false

  constructor(options: PerBrokerQueuesOptions<Item, Response>) {
    this.#options = options
  }

  /** Only queues the item. Call `sendNext` after adding all the items that should share a request. */
  add(nodeId: number, item: Item): void {
    const queue = this.#queues.get(nodeId)
    if (queue === undefined) this.#queues.set(nodeId, [item])
    else queue.push(item)
  }

  /** Sends the broker's oldest items in one request, unless it already has the maximum number of requests in flight. */
  sendNext(nodeId: number): void {
    const options = this.#options
    const requestCount = this.#requestsInFlight.get(nodeId) ?? 0
    if (requestCount >= options.requestsInFlightMax || this.#isClosed) return
    const items = this.#takeOldestItems(this.#queues.get(nodeId) ?? [])
    if (items.length === 0) return
    this.#requestsInFlight.set(nodeId, requestCount + 1)
    void options.send(nodeId, items).then(response => {
      this.#requestsInFlight.set(nodeId, (this.#requestsInFlight.get(nodeId) ?? 1) - 1)
      options.onResponse(items, response)
      this.sendNext(nodeId)
    })
  }

  /** Takes the items for one request out of the queue, and drops obsolete ones. Returns none only if the queue is empty afterwards. */
  #takeOldestItems(queue: Item[]): Item[] {
    while (queue.length > 0) {
      const items = queue.splice(0, this.#options.itemsPerRequestMax).filter(item => !this.#options.isObsolete(item))
      if (items.length > 0) return items
    }
    return []
  }

  /** Drops all queued items. No further request is sent. */
  close(): void {
    this.#isClosed = true
    this.#queues.clear()
  }
}
