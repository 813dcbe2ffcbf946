// Controls a run of the producer lab: a real producer in the main process, whose settings the user changes while watching its metrics.
import { useEffect } from 'react'
import { useIsActiveTab } from '../../../bridge/active.ts'
import { bridge, failureOf, useLink } from '../../../bridge/bridge.ts'
import { initialRunState, runAgain, useRunState, applyLabItem } from './run-state.ts'
import type { ProducerLabInput } from './settings.ts'
import { texts } from './texts.ts'

/** The run ends once its tab has been hidden this long. */
const hiddenTimeoutMs = 20_000

/** Changes within this interval share one chart marker, for example while a slider is being dragged. */
const changeMergeMs = 1_000

/** Runs the lab while the component is mounted and visible. */
export function useRun(): void {
  // Incrementing the run number starts a new run.
  const runNumber = useRunState(state => state.run)
  // Changes after each reconnect to the main process. It is 0 until the first connection.
  const generation = useLink(state => state.generation)
  const isActive = useIsActiveTab()

  useEffect(() => {
    if (generation === 0) return undefined
    const abort = new AbortController()
    void readRun(abort.signal)
    return () => abort.abort()
  }, [runNumber, generation])

  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const checkVisibility = () => {
      clearTimeout(timer)
      if (!isActive || document.visibilityState === 'hidden') timer = setTimeout(() => endRun(texts.away), hiddenTimeoutMs)
    }
    checkVisibility()
    document.addEventListener('visibilitychange', checkVisibility)
    return () => {
      clearTimeout(timer)
      document.removeEventListener('visibilitychange', checkVisibility)
    }
  }, [isActive])
}

/** Lets `endRun` stop the current run. */
let currentRun: AbortController | undefined

function endRun(reason: string): void {
  if (useRunState.getState().phase === 'ended') return
  currentRun?.abort()
  useRunState.setState({ phase: 'ended', reason })
}

/** Starts a run, and copies its progress into the run state until it ends. */
async function readRun(effectSignal: AbortSignal): Promise<void> {
  const runController = new AbortController()
  currentRun = runController
  const stopSignal = AbortSignal.any([effectSignal, runController.signal])
  const { settings } = useRunState.getState()
  useRunState.setState(initialRunState)
  try {
    for await (const item of bridge.stream('labs.produce', settings, stopSignal)) {
      if (stopSignal.aborted) return
      const { phase, settings: currentSettings } = useRunState.getState()
      useRunState.setState(state => applyLabItem(state, item, Date.now()))
      // Settings that the user changed while the brokers were starting can only be sent now, with the first item.
      if (phase === 'starting' && currentSettings !== settings) void sendSettings()
    }
  } catch (error) {
    if (!stopSignal.aborted) useRunState.setState({ phase: 'ended', reason: failureOf(error).message })
  }
}

/** Applies the change to the running producer immediately. If the run has ended, starts a new one. */
export function changeSettings(change: Partial<ProducerLabInput>): void {
  const { settings, changes, phase } = useRunState.getState()
  const nowMs = Date.now()
  const isSameChange = nowMs - (changes.at(-1) ?? Number.NEGATIVE_INFINITY) < changeMergeMs
  useRunState.setState({ settings: { ...settings, ...change }, changes: isSameChange ? changes : [...changes, nowMs] })
  if (phase === 'running') void sendSettings()
  if (phase === 'ended') runAgain()
}

let isSending = false

/** Sends one request at a time, and repeats until the latest settings have been sent. */
async function sendSettings(): Promise<void> {
  if (isSending) return
  isSending = true
  try {
    let sent: ProducerLabInput | undefined
    while (sent !== useRunState.getState().settings) {
      sent = useRunState.getState().settings
      await bridge.call('labs.changeProducer', sent)
    }
  } catch {
    // The run has ended, which the page already shows.
  } finally {
    isSending = false
  }
}
