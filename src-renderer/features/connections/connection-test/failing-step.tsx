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
  const draft = createConnectionDraft(view)
  const run = (tested = draft) => void test.run({ ...buildTestInput(tested, view.id), registry: null, connect: null })
  const fixAction = useAction(async (offer: TunnelSuggestion) => {
    const next = applyTunnelSuggestion(draft, offer)
    await bridge.call('connections.update', { connection: view.id, route: buildTunnelOptions(next) })
    if (offer.kind === 'mappings') openPage({ kind: 'topics', connection: view.id })
    else run(next)
    onRetest()
  })
  const latest = useLatestValue(run)
  useEffect(() => latest.current(), [latest])
  const isUnused: Partial<Record<TestStep['step'], boolean>> = {
    dns: draft.tunnel !== 'none',
    tls: !draftUsesTls(draft),
    sasl: !draftUsesSasl(draft),
  }
  const steps = test.steps?.filter(({ step, state }) => state === 'failed' || !isUnused[step])
  const failed = steps?.find(({ state }) => state === 'failed')
  const retest = () => {
    run()
    onRetest()
  }
  return (
    <section className={styles.failing} aria-label={words.label(view.name)}>
      <div className={styles.walkHead}>
        <h2 className="grow cut" aria-live="polite">
          {failed !== undefined
            ? words.failsAt(view.name, failed.title)
            : steps === undefined
              ? words.testing(view.name)
              : summarizeTest(steps)}
        </h2>
        <Button onClick={onEdit}>{words.edit}</Button>
        <Button disabled={test.isRunning} onClick={retest}>
          <RefreshCw aria-hidden />
          {words.again}
        </Button>
      </div>
      {test.failure !== undefined && <FailureText failure={test.failure} />}
      {steps !== undefined && <StepPath steps={steps} />}
      {steps !== undefined && failed !== undefined && (
        <div className={styles.walkHead}>
          <p className="grow">{failed.detail}</p>
          <Button tone="quiet" onClick={() => void copyText(formatTestReport(view, steps))}>
            {words.copy}
          </Button>
        </div>
      )}
      <SuggestedFix steps={steps} onOffer={offer => void fixAction.run(offer)} />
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
