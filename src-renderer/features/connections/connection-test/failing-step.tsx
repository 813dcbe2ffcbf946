import { Check, RefreshCw, X } from 'lucide-react'
import { useEffect } from 'react'
import type { ConnectionView } from '../../../../src-main/contract/views/app.ts'
import type { TunnelSuggestion } from '../../../../src-main/contract/views/tunnels.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { copyText } from '../../../widgets/input/clipboard.ts'
import { FailureText } from '../../../widgets/display/states.tsx'
import { useAction } from '../../../widgets/use-action.ts'
import styles from '../connections.module.css'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import { createConnectionDraft, buildTestInput, draftUsesSasl, draftUsesTls } from '../dialog/draft.ts'
import { buildTunnelOptions, applyTunnelSuggestion } from '../dialog/tunnel-draft.ts'
import { SuggestedFix } from './test-result.tsx'
import { summarizeTest, type TestStep, useConnectionTest } from './use-connection-test.ts'
import { texts } from '../texts.ts'

const words = texts.failing

interface FailingStepProps {
  readonly view: ConnectionView
  readonly onEdit: () => void
  /** Called when the user reruns the test. */
  readonly onRetest: () => void
}

/** Tests the connection to an unresponsive cluster, and shows which step fails. */
export function FailingStep({ view, onEdit, onRetest }: FailingStepProps) {
  const test = useConnectionTest()
  // A draft holds a connection's settings in editable form. Only the brokers are tested, not the schema registry or Kafka Connect.
  const draft = createConnectionDraft(view)
  const runTest = (testedDraft = draft) =>
    void test.run({ ...buildTestInput(testedDraft, view.id), registry: null, connect: null })
  // A failed step may suggest a fix: trusting an SSH host key, or mapping the brokers' advertised addresses to reachable ones.
  const fixAction = useAction(async (suggestion: TunnelSuggestion) => {
    const fixedDraft = applyTunnelSuggestion(draft, suggestion)
    await bridge.call('connections.update', { connection: view.id, route: buildTunnelOptions(fixedDraft) })
    if (suggestion.kind === 'mappings') openPage({ kind: 'topics', connection: view.id })
    else runTest(fixedDraft)
    onRetest()
  })
  const latestRunTest = useLatestValue(runTest)
  // Runs the test once, on mount.
  useEffect(() => latestRunTest.current(), [latestRunTest])
  // The steps that don't apply to this connection are hidden, unless they have failed.
  const isIrrelevant: Partial<Record<TestStep['step'], boolean>> = {
    dns: draft.tunnel !== 'none',
    tls: !draftUsesTls(draft),
    sasl: !draftUsesSasl(draft),
  }
  const steps = test.steps?.filter(({ step, state }) => state === 'failed' || !isIrrelevant[step])
  const failedStep = steps?.find(({ state }) => state === 'failed')
  const formatHeading = () => {
    if (test.failure !== undefined) return words.notTested(view.name)
    if (failedStep !== undefined) return words.failsAt(view.name, failedStep.title)
    return steps === undefined ? words.testing(view.name) : summarizeTest(steps)
  }
  const retest = () => {
    runTest()
    onRetest()
  }
  return (
    <section className={styles.failing} aria-label={words.label(view.name)}>
      <div className={styles.walkHead}>
        <h2 className="grow cut" aria-live="polite">
          {formatHeading()}
        </h2>
        <Button onClick={onEdit}>{words.edit}</Button>
        <Button disabled={test.isRunning} onClick={retest}>
          <RefreshCw aria-hidden />
          {words.again}
        </Button>
      </div>
      {test.failure !== undefined && <FailureText failure={test.failure} />}
      {steps !== undefined && <StepPath steps={steps} />}
      {steps !== undefined && failedStep !== undefined && (
        <div className={styles.walkHead}>
          <p className="grow">{failedStep.detail}</p>
          <Button tone="quiet" onClick={() => void copyText(formatTestReport(view, steps))}>
            {words.copy}
          </Button>
        </div>
      )}
      <SuggestedFix steps={steps} onOffer={suggestion => void fixAction.run(suggestion)} />
      {fixAction.failure !== undefined && <FailureText failure={fixAction.failure} />}
    </section>
  )
}

const StepPath = ({ steps }: { readonly steps: readonly TestStep[] }) => (
  <ol className={styles.path}>
    {steps.map(({ step, title, state }) => (
      <li key={step} data-state={state}>
        <i aria-hidden>{state === 'ok' ? <Check size={13} /> : state === 'failed' && <X size={13} />}</i>
        {title}
        <span className="visually-hidden">: {dialogTexts.test.states[state]}</span>
      </li>
    ))}
  </ol>
)

const formatTestReport = ({ name, bootstrap }: ConnectionView, steps: readonly TestStep[]): string =>
  [
    `${name} (${bootstrap.join(', ')})`,
    ...steps.map(it => `${it.title}: ${dialogTexts.test.states[it.state]} ${it.detail}`.trim()),
  ].join('\n')
