import type { IsolationLevel } from '../admin/offsets.ts'
import { pause } from '../cancel.ts'
import { needsOperator, KafkaClientError } from '../client-error.ts'
import { Canceller } from '../canceller.ts'
import { startPositions } from './start-positions.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { offsetResetAt } from '../properties/consumer-properties.ts'
import type { Positions, PartitionFetchState } from './positions.ts'

export interface FinderSettings {
  readonly groupId: string | null
  readonly offsetReset: string
  readonly isolation: IsolationLevel
}

/**
 * Finds the positions of new partitions: the committed offset, or the one that `auto.offset.reset` defines.
 * A partition's `turn` increases with each seek.
 */
export class PositionFinder {
  readonly #client: KafkaClient
  readonly #settings: FinderSettings
  readonly #positions: Positions
  readonly #callbacks: { readonly found: () => void; readonly onError: (error: KafkaClientError) => void }
  readonly #cancel = new Canceller()
  /** The partitions whose position is being looked up. */
  readonly #pending = new Set<PartitionFetchState>()

  constructor(
    client: KafkaClient,
    settings: FinderSettings,
    positions: Positions,
    callbacks: { readonly found: () => void; readonly onError: (error: KafkaClientError) => void },
  ) {
    this.#client = client
    this.#settings = settings
    this.#positions = positions
    this.#callbacks = callbacks
  }

  /** Starts a request for all partitions without a position. */
  findCommitted(): void {
    const missing = this.#positions.all().filter(it => it.position === undefined && !this.#pending.has(it))
    if (missing.length > 0) void this.#lookUp(missing, this.#settings.groupId)
  }

  /** Applies `auto.offset.reset`. Called when the position is outside of the log. */
  reset(fetchState: PartitionFetchState): void {
    this.#positions.seek(fetchState, undefined)
    void this.#lookUp([fetchState], /* groupId */ null)
  }

  /** Looks up the positions and seeks to them. Without a group id, committed offsets are ignored. */
  async #lookUp(fetchStates: readonly PartitionFetchState[], groupId: string | null): Promise<void> {
    const turnsAtRequest = fetchStates.map(it => it.turn)
    for (const fetchState of fetchStates) this.#pending.add(fetchState)
    const { offsetReset, isolation } = this.#settings
    const request = { groupId, isolation, offsetReset: offsetResetAt(offsetReset, this.#client.env.clock.nowMs()) }
    try {
      const found = await startPositions(this.#client, { ...request, signal: this.#cancel.signal }, fetchStates)
      fetchStates.forEach((fetchState, index) => {
        const start = found.find(it => it.topic === fetchState.topic && it.partition === fetchState.partition)
        // If the application has called `seek` in the meantime, its position wins.
        if (start !== undefined && fetchState.turn === turnsAtRequest[index]) this.#positions.seek(fetchState, start.offset)
      })
    } catch (error) {
      if (this.#cancel.signal.aborted) return
      this.#callbacks.onError(
        error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error),
      )
      // Retry if an operator can fix the cause, for example by adding an ACL.
      if (error instanceof KafkaClientError && needsOperator(error)) return await this.#retryAfterBackoff(fetchStates, groupId)
    }
    for (const fetchState of fetchStates) this.#pending.delete(fetchState)
    this.#callbacks.found()
  }

  async #retryAfterBackoff(fetchStates: readonly PartitionFetchState[], groupId: string | null): Promise<void> {
    await pause(this.#client.env.timers, this.#client.settings.backoff.maxMs, this.#cancel.signal).catch(() => undefined)
    for (const fetchState of fetchStates) this.#pending.delete(fetchState)
    const isStillAssigned = (fetchState: PartitionFetchState) => this.#positions.find(fetchState) === fetchState
    const missing = fetchStates.filter(it => it.position === undefined && isStillAssigned(it))
    if (missing.length > 0 && !this.#cancel.signal.aborted) void this.#lookUp(missing, groupId)
  }

  stop(): void {
    this.#cancel.abort()
  }
}
