import { useEffect, useRef, useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { ConnectorField } from '../../../src-main/contract/views/connect.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'

interface CheckState {
  /** Of the last check that succeeded. */
  readonly fields: readonly ConnectorField[]
  /** The request that `fields` answer, as JSON. */
  readonly checked: string
  readonly isRunning: boolean
  readonly failure: Failure | undefined
}

export interface ConfigChecker extends CheckState {
  /** Replaces a check that is still running. Resolves with whether the worker has no objections. */
  readonly run: (request: InputOf<'connect.validate'>) => Promise<boolean>
}

/** Never call it for each key that is typed: a connector's checks sign in to its database, which locks accounts after wrong passwords. */
export function useConfigCheck(): ConfigChecker {
  const [state, setState] = useState<CheckState>({ fields: [], checked: '', isRunning: false, failure: undefined })
  const running = useRef<AbortController | undefined>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const run = async (request: InputOf<'connect.validate'>) => {
    running.current?.abort()
    const abort = new AbortController()
    running.current = abort
    setState(before => ({ ...before, isRunning: true }))
    try {
      const { fields } = await bridge.call('connect.validate', request, abort.signal)
      if (abort.signal.aborted) return false
      setState({ fields, checked: JSON.stringify(request), isRunning: false, failure: undefined })
      return fields.every(({ errors }) => errors.length === 0)
    } catch (error) {
      if (!abort.signal.aborted) setState(before => ({ ...before, isRunning: false, failure: failureOf(error) }))
      return false
    }
  }
  return { ...state, run }
}
