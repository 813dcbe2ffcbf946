import { useEffect, useRef, useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { testSteps } from './test-steps.ts'
import type { TestStep } from './test-steps.ts'

export interface ConnectionTest {
  readonly isRunning: boolean
  readonly steps: readonly TestStep[] | undefined
  readonly failure: Failure | undefined
  /** Resolves with the steps, unless the test has failed or was cancelled. */
  readonly run: (input: InputOf<'connections.test'>) => Promise<readonly TestStep[] | undefined>
  readonly cancel: () => void
}

/** Tests one connection at a time. Closing the dialog cancels the test. */
export function useTest(): ConnectionTest {
  const [state, setState] = useState<Pick<ConnectionTest, 'isRunning' | 'steps' | 'failure'>>({
    isRunning: false,
    steps: undefined,
    failure: undefined,
  })
  const running = useRef<AbortController | undefined>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const run = async (input: InputOf<'connections.test'>) => {
    const abort = new AbortController()
    running.current = abort
    setState({ isRunning: true, steps: undefined, failure: undefined })
    try {
      const steps = testSteps(await bridge.call('connections.test', input, abort.signal))
      setState({ isRunning: false, steps, failure: undefined })
      return steps
    } catch (error) {
      const failure = failureOf(error)
      setState({ isRunning: false, steps: undefined, failure: failure.code === 'CANCELLED' ? undefined : failure })
      return undefined
    }
  }
  return { ...state, run, cancel: () => running.current?.abort() }
}
