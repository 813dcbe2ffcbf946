import { useEffect, useRef, useState } from 'react'
import type { InputOf, ItemOf, StreamName } from '../../src-main/contract/contract.ts'
import type { Failure } from '../../src-main/contract/failure.ts'
import { bridge, failureOf, useGeneration } from './bridge.ts'
import { useIsActiveTab } from './active.ts'
import { isTransient, retryForMs } from './retry.ts'
import { useLatestValue } from './use-latest-value.ts'

const retryAfterMs = 1_500
/** A grace period, so that streams stay open when the user switches tabs only briefly. */
const hiddenGraceMs = 3_000

export interface StreamState {
  readonly failure: Failure | undefined
  /** The stream has ended, with or without a failure. */
  readonly isEnded: boolean
}

/**
 * Reads a stream while the component is mounted. Reopens it when `input` changes (by value), after a reconnect, and shortly after a
 * transient failure, which is reported only if it persists. A null `input` closes the stream. `onStart` runs each time it is opened.
 * The stream is also closed while its tab is hidden: every stream starts with the current state, so nothing is missed. Set `whileHidden`
 * for streams that would lose items.
 */
export function useStream<N extends StreamName>(
  name: N,
  input: InputOf<N> | null,
  onItem: (item: ItemOf<N>) => void,
  onStart: () => void = () => undefined,
  options: { readonly whileHidden?: boolean } = {},
): StreamState {
  const isVisible = useIsVisible()
  const isSuspended = !isVisible && options.whileHidden !== true
  // Identifies the input by value. It is empty while the stream is to be closed.
  const key = input === null || isSuspended ? '' : JSON.stringify(input ?? {})
  // Changes after each reconnect. It is 0 until the main process is first connected.
  const generation = useGeneration(input)
  const [state, setState] = useState<StreamState>(healthy)
  // Incrementing this reopens the stream.
  const [attempt, setAttempt] = useState(0)
  const latest = useLatestValue({ input, onItem, onStart })
  // Set from the first failure until an item arrives. `isRetry` is true if the retry timer is what reopens the stream.
  const ongoingOutage = useRef<{ sinceMs: number; isRetry: boolean } | undefined>(undefined)

  useEffect(() => {
    if (key === '' || generation === 0) return undefined
    const abort = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const isRetry = ongoingOutage.current?.isRetry === true
    if (!isRetry) ongoingOutage.current = undefined
    const clearFailure = () => {
      if (ongoingOutage.current !== undefined) setState(healthy)
      ongoingOutage.current = undefined
    }
    const run = async () => {
      const { input: request, onStart: start } = latest.current
      start()
      if (!isRetry) setState(healthy)
      try {
        for await (const item of bridge.stream(name, request as InputOf<N>, abort.signal)) {
          if (abort.signal.aborted) return
          clearFailure()
          latest.current.onItem(item)
        }
        if (!abort.signal.aborted) setState({ failure: undefined, isEnded: true })
      } catch (error) {
        if (abort.signal.aborted) return
        const failure = failureOf(error)
        const outage = { sinceMs: ongoingOutage.current?.sinceMs ?? performance.now(), isRetry: false }
        ongoingOutage.current = outage
        const hasPersisted = performance.now() - outage.sinceMs >= retryForMs
        if (!isTransient(failure) || hasPersisted) setState({ failure, isEnded: true })
        if (failure.code === 'UNREACHABLE' || failure.retriable === true)
          timer = setTimeout(() => {
            outage.isRetry = true
            setAttempt(count => count + 1)
          }, retryAfterMs)
      }
    }
    void run()
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [name, key, generation, attempt, latest])
  return state
}

const healthy: StreamState = { failure: undefined, isEnded: false }

/** Whether the tab is active, or was until a moment ago. */
function useIsVisible(): boolean {
  const isActive = useIsActiveTab()
  const [wasActive, setWasActive] = useState(isActive)
  useEffect(() => {
    const timer = setTimeout(() => setWasActive(isActive), isActive ? 0 : hiddenGraceMs)
    return () => clearTimeout(timer)
  }, [isActive])
  return isActive || wasActive
}

/** The latest item of a stream in which every item is a complete state. The item is retained if the stream fails. */
export function useLatest<N extends StreamName>(
  name: N,
  input: InputOf<N> | null,
): { readonly data: ItemOf<N> | undefined; readonly failure: Failure | undefined } {
  const key = input === null ? '' : JSON.stringify(input ?? {})
  const [cached, setCached] = useState<{ key: string; data: ItemOf<N> } | undefined>(undefined)
  const { failure } = useStream(name, input, data => setCached({ key, data }))
  return { data: cached?.key === key ? cached.data : undefined, failure }
}

/** The latest `max` items of a stream of events, newest first. */
export function useNewest<N extends StreamName>(
  name: N,
  input: InputOf<N> | null,
  max: number,
): { readonly items: readonly ItemOf<N>[]; readonly failure: Failure | undefined } {
  const [items, setItems] = useState<readonly ItemOf<N>[]>([])
  const { failure } = useStream(
    name,
    input,
    item => setItems(before => [item, ...before].slice(0, max)),
    // Starts over each time the stream is opened.
    () => setItems([]),
  )
  return { items, failure }
}
