import { useEffect, useRef } from 'react'
import { formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import type { TunnelSuggestion } from '../../../../src-main/contract/views/tunnels.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Status } from '../../../widgets/display/marks.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import styles from '../connections.module.css'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import { tunnelTexts } from '../dialog/tunnel-texts.ts'
import { summarizeTest, type TestStep, type ConnectionTest } from './use-connection-test.ts'

/** Lists the steps of the connection test, and shows which one failed. */
export function TestResult({ test, onOffer }: { readonly test: ConnectionTest } & Pick<SuggestedFixProps, 'onOffer'>) {
  const resultElement = useRef<HTMLDivElement>(null)
  const { isRunning, steps, failure } = test
  useEffect(() => {
    if (isRunning || steps !== undefined || failure !== undefined) resultElement.current?.scrollIntoView({ block: 'nearest' })
  }, [isRunning, steps, failure])
  if (!isRunning && steps === undefined && failure === undefined) return null
  return (
    <div ref={resultElement} className={styles.walk} role="region" aria-label={dialogTexts.test.title} aria-live="polite">
      {isRunning && (
        <div className={styles.walkHead}>
          <span className="grow">{dialogTexts.test.running}</span>
          <Button onClick={test.cancel}>{dialogTexts.test.cancel}</Button>
        </div>
      )}
      {failure !== undefined && <FailureText failure={failure} />}
      {steps !== undefined && <Steps steps={steps} />}
      <SuggestedFix steps={steps} onOffer={onOffer} />
    </div>
  )
}

const tones = { ok: 'good', failed: 'bad', skipped: 'muted', 'not-reached': 'muted' } as const

const Steps = ({ steps }: { readonly steps: readonly TestStep[] }) => (
  <>
    <strong className={steps.some(step => step.state === 'failed') ? 'bad' : 'good'}>{summarizeTest(steps)}</strong>
    <ol className={styles.steps}>
      {steps.map(step => (
        <li key={step.step} data-state={step.state}>
          <span>{step.title}</span>
          <Status tone={tones[step.state]}>{dialogTexts.test.states[step.state]}</Status>
          <span className={step.state === 'failed' ? 'bad' : 'muted'}>{step.state === 'skipped' ? '' : step.detail}</span>
          <span className="faint number">
            {step.state === 'ok' || step.state === 'failed' ? formatDuration(step.durationMs) : ''}
          </span>
        </li>
      ))}
    </ol>
  </>
)

interface SuggestedFixProps {
  readonly steps: readonly TestStep[] | undefined
  /** Called when the user accepts the suggested fix. */
  readonly onOffer: (offer: TunnelSuggestion) => void
}

/**
 * Suggests a change to the tunnel settings that would fix the failed step, with a button that applies it. The fix is either to trust an
 * SSH host key, or to add address mappings, each of the form `from=to`.
 */
export function SuggestedFix({ steps, onOffer }: SuggestedFixProps) {
  const offer = steps?.find(step => step.offer !== undefined)?.offer
  if (offer === undefined) return null
  const words = tunnelTexts.offer
  const isHostKey = offer.kind === 'host-key'
  return (
    <div className={styles.offer}>
      <div className="grow">
        <p>{isHostKey ? words.hostKey : words.mappings}</p>
        {(isHostKey ? [offer.fingerprint] : offer.mappings).map(line => (
          <code key={line} className="mono">
            {isHostKey ? line : line.replace('=', ' → ')}
          </code>
        ))}
      </div>
      <Button onClick={() => onOffer(offer)}>{isHostKey ? words.accept : words.mapAndOpen}</Button>
    </div>
  )
}
