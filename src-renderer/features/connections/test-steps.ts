import type { ConnectionTestStep } from '../../../src-main/contract/views/app.ts'
import { dialogTexts } from './dialog-texts.ts'
import type { Service } from './service-draft.ts'

const words = dialogTexts.test

type StepState = ConnectionTestStep['state'] | 'not-reached'

export interface TestStep extends Pick<ConnectionTestStep, 'offer'> {
  readonly step: ConnectionTestStep['step']
  readonly title: string
  readonly state: StepState
  readonly detail: string
  readonly durationMs: number
}

const allTitles = (['tunnel', 'dns', 'tcp', 'tls', 'sasl', 'api-versions', 'metadata', 'advertised'] as const).map(
  step => [step, words.steps[step]] as const,
)
/** Separate steps, only for connections that have these services. */
const isService = (step: TestStep['step']): step is Service | 'glue' =>
  step === 'registry' || step === 'glue' || step === 'connect'

/**
 * All steps in order. A later request can show that TLS or SASL does not work. This failure then replaces the earlier result of that step,
 * and the steps after it count as not reached.
 */
export function testSteps(steps: readonly ConnectionTestStep[]): TestStep[] {
  const titles = allTitles.filter(([step]) => step !== 'tunnel' || steps.some(it => it.step === step))
  const failed = steps.find(step => step.state === 'failed' && !isService(step.step))
  const failedAt = titles.findIndex(([step]) => step === failed?.step)
  const serviceSteps = steps.filter(({ step }) => isService(step)).map(step => ({ ...step, title: words.steps[step.step] }))
  const clusterSteps = titles.map(([step, title], at): TestStep => {
    const reported = at === failedAt ? failed : steps.find(candidate => candidate.step === step)
    if (reported === undefined || (failedAt !== -1 && at > failedAt))
      return { step, title, state: 'not-reached', detail: '', durationMs: 0 }
    return { ...reported, title }
  })
  return [...clusterSteps, ...serviceSteps]
}

/** The result in one sentence. */
export function testSummary(steps: readonly TestStep[]): string {
  const failed = steps.find(step => step.state === 'failed')
  if (failed === undefined) return words.works
  if (isService(failed.step)) return words.serviceFails[failed.step]
  if (failed.offer?.kind === 'host-key') return words.unknownHostKey
  return failed.step === 'advertised' ? words.advertisedFails : words.failedAt(failed.title, failed.detail)
}
