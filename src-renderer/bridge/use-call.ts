import { useCallback, useEffect, useRef, useState } from 'react'
import type { CallName, InputOf, OutputOf } from '../../src-main/contract/contract.ts'
import type { Failure } from '../../src-main/contract/failure.ts'
import { useIsActiveTab } from './active.ts'
import { bridge, failureOf, useGeneration } from './bridge.ts'
import { pauseAfterFailure, withRetries } from './retry.ts'
import { useLatestValue } from './use-latest-value.ts'

/** The last response is retained during a reload, and if the reload fails. If both `failure` and `data` are set, the data is stale. */
export interface CallState<Out> {
  readonly data: Out | undefined
  readonly failure: Failure | undefined
  /** When `data` was received, in milliseconds since 1970. It is 0 without data. */
  readonly asOfMs: number
  /** Repeats the call. Resolves when the new response has arrived. */
  readonly reload: () => Promise<void>
}

interface CachedResult<Out> {
  readonly key: string
  readonly data: Out | undefined
  readonly failure: Failure | undefined
  readonly asOfMs: number
}

/**
 * Makes a read-only call and caches its response. Repeats it when `input` changes (by value), every `refreshMs` while the tab is active,
 * and after a reconnect. A null `input` makes no call. A response to an earlier input is never returned for a later one.
 * After an authorization error it refreshes only once a minute, but `reload` still calls immediately.
 */
export function useCall<N extends CallName>(
  name: N,
  input: InputOf<N> | null,
  options: { readonly refreshMs?: number } = {},
): CallState<OutputOf<N>> {
  // Identifies the call and its input by value. It is empty if there is nothing to call.
  const key = input === null ? '' : `${name} ${JSON.stringify(input)}`
  // Changes after each reconnect. It is 0 until the main process is first connected.
  const generation = useGeneration(input)
  const [cached, setCached] = useState<CachedResult<OutputOf<N>>>({ key, data: undefined, failure: undefined, asOfMs: 0 })
  const latest = useLatestValue({ name, input, key })
  const inFlightCount = useRef(0)
  /** Aborts when the input changes or the component unmounts. */
  const inputSignal = useRef<AbortSignal | undefined>(undefined)
  /** After an authorization error, the periodic refresh of this key is suspended until `untilMs`. */
  const paused = useRef({ key, untilMs: 0 })

  const load = useCallback(
    async (signal?: AbortSignal) => {
      const request = latest.current
      if (request.input === null) return
      inFlightCount.current += 1
      paused.current = { key: request.key, untilMs: 0 }
      try {
        const data = await withRetries(() => bridge.call(request.name, request.input as InputOf<N>, signal), signal)
        if (latest.current.key === request.key) setCached({ key: request.key, data, failure: undefined, asOfMs: Date.now() })
      } catch (error) {
        const failure = failureOf(error)
        if (latest.current.key !== request.key || failure.code === 'CANCELLED') return
        paused.current = { key: request.key, untilMs: performance.now() + pauseAfterFailure(failure) }
        setCached(before =>
          before.key === request.key ? { ...before, failure } : { key: request.key, data: undefined, failure, asOfMs: 0 },
        )
      } finally {
        inFlightCount.current -= 1
      }
    },
    [latest],
  )

  useEffect(() => {
    if (key === '' || generation === 0) return undefined
    const abort = new AbortController()
    inputSignal.current = abort.signal
    void load(abort.signal)
    return () => abort.abort()
  }, [key, generation, load])

  const isActive = useIsActiveTab()
  const { refreshMs } = options
  useEffect(() => {
    if (key === '' || generation === 0 || refreshMs === undefined || !isActive) return undefined
    const abort = new AbortController()
    const isPaused = () => paused.current.key === key && performance.now() < paused.current.untilMs
    const refresh = () => {
      if (inFlightCount.current === 0 && !isPaused()) void load(abort.signal)
    }
    refresh()
    const timer = setInterval(refresh, refreshMs)
    return () => {
      clearInterval(timer)
      abort.abort()
    }
  }, [key, generation, load, refreshMs, isActive])

  const reload = useCallback(() => load(inputSignal.current), [load])
  const current = cached.key === key ? cached : { data: undefined, failure: undefined, asOfMs: 0 }
  return { data: current.data, failure: current.failure, asOfMs: current.asOfMs, reload }
}
