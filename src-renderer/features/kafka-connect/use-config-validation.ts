// Has a Kafka Connect worker validate a connector's config. The response lists the settings that the connector's plugin defines (its
// `fields`), each with its errors.
// Never validate on each keystroke: a connector may log in to its database to validate, and wrong passwords can lock the account.
import { useEffect, useRef, useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { ConnectorField } from '../../../src-main/contract/views/connect.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'

type ValidationRequest = InputOf<'connect.validate'>

interface ValidationState {
  /** The fields from the worker's last response. */
  readonly fields: readonly ConnectorField[]
  /** The request that `fields` belongs to, as JSON. Undefined until the first response. */
  readonly requestJson: string | undefined
  readonly isRunning: boolean
  /** Set if the call itself failed. An invalid config is not a failure. */
  readonly failure: Failure | undefined
}

export interface ConnectorConfigValidator extends Omit<ValidationState, 'requestJson'> {
  /** Whether `fields` is the response to this very request. */
  readonly hasResponseTo: (request: ValidationRequest) => boolean
  /** Cancels any validation in progress, and starts a new one. Resolves to true if the config is valid. */
  readonly run: (request: ValidationRequest) => Promise<boolean>
}

export function useConfigValidation(): ConnectorConfigValidator {
  const [state, setState] = useState<ValidationState>({
    fields: [],
    requestJson: undefined,
    isRunning: false,
    failure: undefined,
  })
  const running = useRef<AbortController | undefined>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const run = async (request: ValidationRequest) => {
    running.current?.abort()
    const abort = new AbortController()
    running.current = abort
    setState(before => ({ ...before, isRunning: true }))
    try {
      const { fields } = await bridge.call('connect.validate', request, abort.signal)
      if (abort.signal.aborted) return false
      setState({ fields, requestJson: JSON.stringify(request), isRunning: false, failure: undefined })
      return fields.every(({ errors }) => errors.length === 0)
    } catch (error) {
      if (!abort.signal.aborted) setState(before => ({ ...before, isRunning: false, failure: failureOf(error) }))
      return false
    }
  }
  const { fields, requestJson, isRunning, failure } = state
  return { fields, isRunning, failure, hasResponseTo: request => requestJson === JSON.stringify(request), run }
}
