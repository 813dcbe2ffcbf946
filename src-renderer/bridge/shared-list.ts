// Shares a list, such as a cluster's topics, among all components that show it. The first subscriber opens a stream of changes, a
// builder assembles the list from its messages, and the stream closes after the last subscriber has left. A failed stream is reopened.
import { useMemo, useSyncExternalStore } from 'react'
import type { Failure } from '../../src-main/contract/failure.ts'
import { failureOf, useLink } from './bridge.ts'
import { isTransient, retryForMs } from './retry.ts'

const retryAfterMs = 1_500
/** A list arrives in many messages, so rendering is throttled to this interval. */
const renderIntervalMs = 250

interface ListState {
  readonly asOfMs: number
  readonly missing: readonly string[]
  readonly failure: Failure | undefined
  /** False until the first response is complete. */
  readonly isWhole: boolean
}

/** Assembles a list from the messages of its stream. Each message is a part, with changed and removed items. */
interface ListBuilder<Part, List> {
  add(part: Part): void
  current(): List
}

interface ListSource<Part, List> {
  readonly open: (connection: string, signal: AbortSignal) => AsyncIterable<Part>
  readonly createBuilder: () => ListBuilder<Part, List>
  /** Gets the last list when the stream closes. */
  readonly onClosed?: (connection: string, list: List) => void
}

/** The stream of one connection, and the components that are listening to it. */
interface Watch<List> {
  latest: List | undefined
  readonly listeners: Set<() => void>
  abortController: AbortController
}

/** A list that a stream of changes keeps up to date. All components share one stream per connection. */
export class SharedList<Part, List extends ListState> {
  readonly #source: ListSource<Part, List>
  readonly #watches = new Map<string, Watch<List>>()

  constructor(source: ListSource<Part, List>) {
    this.#source = source
  }

  /** Undefined before the first response. */
  get(connection: string): List | undefined {
    return this.#watches.get(connection)?.latest
  }

  subscribe(connection: string, listener: () => void): () => void {
    const watch = this.#watches.get(connection) ?? this.#start(connection)
    watch.listeners.add(listener)
    return () => {
      watch.listeners.delete(listener)
      // Defer the cleanup, since another component may mount right after the last one unmounts.
      setTimeout(() => {
        if (watch.listeners.size > 0 || this.#watches.get(connection) !== watch) return
        this.#watches.delete(connection)
        watch.abortController.abort()
        if (watch.latest !== undefined) this.#source.onClosed?.(connection, watch.latest)
      })
    }
  }

  /** Reconnects immediately instead of waiting for the next retry. The list stays on screen. */
  retry(connection: string): void {
    const watch = this.#watches.get(connection)
    if (watch === undefined) return
    watch.abortController.abort()
    watch.abortController = new AbortController()
    void this.#follow(connection, watch)
  }

  #start(connection: string): Watch<List> {
    const watch: Watch<List> = { latest: undefined, listeners: new Set(), abortController: new AbortController() }
    this.#watches.set(connection, watch)
    void this.#follow(connection, watch)
    return watch
  }

  /** Streams the list until no component needs it. After a failure, the last known list stays on screen. */
  async #follow(connection: string, watch: Watch<List>): Promise<void> {
    const { signal } = watch.abortController
    let failingSinceMs: number | undefined
    while (!signal.aborted) {
      try {
        await waitUntilConnected(signal)
        await this.#readAll(connection, watch)
        failingSinceMs = undefined
      } catch (error) {
        if (signal.aborted) return
        const failure = failureOf(error)
        failingSinceMs ??= performance.now()
        // A transient failure is shown only if it persists.
        const isLasting = !isTransient(failure) || performance.now() - failingSinceMs >= retryForMs
        if (isLasting) this.#publishFailure(watch, failure, Date.now() - (performance.now() - failingSinceMs))
        // Retrying cannot help if the connection no longer exists.
        if (failure.code === 'NOT_FOUND') return
      }
      await new Promise(resolve => setTimeout(resolve, retryAfterMs))
    }
  }

  /** Attaches the failure to the last known list, or to an empty one. */
  #publishFailure(watch: Watch<List>, failure: Failure, failedAtMs: number): void {
    const list = watch.latest ?? this.#source.createBuilder().current()
    // Only changes are sent, so a list was current for as long as its stream reported no problem.
    const wasCurrent = list.isWhole && list.failure === undefined && list.missing.length === 0
    publish(watch, { ...list, failure, asOfMs: wasCurrent ? failedAtMs : list.asOfMs })
  }

  /** Reads one stream to its end. The very first message is published at once, and later ones after `renderIntervalMs`. */
  async #readAll(connection: string, watch: Watch<List>): Promise<void> {
    const builder = this.#source.createBuilder()
    let flushTimer: ReturnType<typeof setTimeout> | undefined
    const flush = () => {
      flushTimer = undefined
      const assembledList = builder.current()
      // After a reconnection, the old list stays until the new one is complete.
      const wouldReplaceCompleteList = !assembledList.isWhole && watch.latest?.isWhole === true
      if (!wouldReplaceCompleteList) publish(watch, assembledList)
    }
    try {
      for await (const part of this.#source.open(connection, watch.abortController.signal)) {
        const isFirst = watch.latest === undefined
        builder.add(part)
        if (isFirst) flush()
        else flushTimer ??= setTimeout(flush, renderIntervalMs)
      }
    } finally {
      // Flush now. If the timer fired later, it would overwrite the failure that ended the stream.
      clearTimeout(flushTimer)
      if (flushTimer !== undefined) flush()
    }
  }
}

/** Selects a value from a shared list, and renders again only when that value changes. While `isPaused`, the last value stays. */
export function useSharedList<Part, List extends ListState, T>(
  list: SharedList<Part, List>,
  connection: string | null,
  select: (list: List | undefined) => T,
  isPaused = false,
): T {
  const read = useMemo(() => createReader(list, connection), [list, connection])
  const subscribe = useMemo(
    () => (listener: () => void) => (connection === null || isPaused ? () => undefined : list.subscribe(connection, listener)),
    [list, connection, isPaused],
  )
  return useSyncExternalStore(subscribe, () => select(read(isPaused)))
}

/** Creates a function that returns the current list. While paused, or while there is no list, it repeats its previous result. */
function createReader<Part, List extends ListState>(list: SharedList<Part, List>, connection: string | null) {
  let lastList: List | undefined
  return (isPaused: boolean): List | undefined => {
    if (connection !== null && !isPaused) lastList = list.get(connection) ?? lastList
    return lastList
  }
}

function publish<List>(watch: Watch<List>, list: List): void {
  watch.latest = list
  for (const listener of watch.listeners) listener()
}

/** Resolves once the window is connected to the main process. Each change of that link also checks whether the signal has aborted. */
function waitUntilConnected(signal: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    const resolveIfDone = () => {
      if (!useLink.getState().isUp && !signal.aborted) return
      unsubscribe()
      resolve()
    }
    const unsubscribe = useLink.subscribe(resolveIfDone)
    resolveIfDone()
  })
}
