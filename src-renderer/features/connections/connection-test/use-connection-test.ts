// Runs the test of a connection's settings, and lists its steps, from the DNS lookup to the brokers' advertised addresses.
import { useEffect, useRef, useState } from 'react'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import type { ConnectionTestStep } from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import type { Service } from '../dialog/service-draft.ts'

const words = dialogTexts.test

type StepState = ConnectionTestStep['state'] | 'not-reached'

/** One row of the result. A failed step may have an `offer`: a change to the tunnel settings that would fix it. */
export interface TestStep extends Pick<ConnectionTestStep, 'offer'> {
  readonly step: ConnectionTestStep['step']
  readonly title: string
  readonly state: StepState
  readonly detail: string
  readonly durationMs: number
}

/** The steps for the cluster itself, in order, each with its title. */
const allTitles = (['tunnel', 'dns', 'tcp', 'tls', 'sasl', 'api-versions', 'metadata', 'advertised'] as const).map(
  step => [step, words.steps[step]] as const,
)
/** Whether the step tests a schema registry or Kafka Connect. It runs only if that is configured, whatever the cluster's steps yield. */
const isService = (step: TestStep['step']): step is Service | 'glue' =>
  step === 'registry' || step === 'glue' || step === 'connect'

/**
 * Lists all steps in order. A TLS or SASL problem may only surface on a later request. That failure then replaces the step's earlier
 * result, and the following steps are marked as not reached.
 */
export function listTestSteps(steps: readonly ConnectionTestStep[]): TestStep[] {
  const hasTunnel = steps.some(it => it.step === 'tunnel')
  const titles = allTitles.filter(([step]) => step !== 'tunnel' || hasTunnel)
  const failed = steps.find(step => step.state === 'failed' && !isService(step.step))
  const failedIndex = titles.findIndex(([step]) => step === failed?.step)
  const serviceSteps = steps.filter(({ step }) => isService(step)).map(step => ({ ...step, title: words.steps[step.step] }))
  const clusterSteps = titles.map(([step, title], index): TestStep => {
    const reported = index === failedIndex ? failed : steps.find(candidate => candidate.step === step)
    const isAfterFailure = failedIndex !== -1 && index > failedIndex
    if (reported === undefined || isAfterFailure) return { step, title, state: 'not-reached', detail: '', durationMs: 0 }
    return { ...reported, title }
  })
  return [...clusterSteps, ...serviceSteps]
}

/** Summarizes the result in one sentence. */
export function summarizeTest(steps: readonly TestStep[]): string {
  const failed = steps.find(step => step.state === 'failed')
  if (failed === undefined) return words.works
  if (isService(failed.step)) return words.serviceFails[failed.step]
  if (failed.offer?.kind === 'host-key') return words.unknownHostKey
  return failed.step === 'advertised' ? words.advertisedFails : words.failedAt(failed.title, failed.detail)
}

export interface ConnectionTest {
  readonly isRunning: boolean
  readonly steps: readonly TestStep[] | undefined
  readonly failure: Failure | undefined
  /** Resolves to the steps, or to undefined if the test could not run or was cancelled. */
  readonly run: (input: InputOf<'connections.test'>) => Promise<readonly TestStep[] | undefined>
  readonly cancel: () => void
}

/** Runs one connection test at a time. Unmounting cancels it. */
export function useConnectionTest(): ConnectionTest {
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
      const steps = listTestSteps(await bridge.call('connections.test', input, abort.signal))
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
