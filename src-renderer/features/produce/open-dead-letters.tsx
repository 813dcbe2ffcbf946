import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { bridge } from '../../bridge/bridge.ts'
import { invalidateAfterWrite } from '../../bridge/call-cache.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Banner, FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import type { SendListProps } from './send-list.tsx'
import { texts } from './texts.ts'

const words = texts.deadLetter

interface OpenDeadLettersProps extends Pick<SendListProps, 'connection' | 'sends'> {
  /** The record that is being resent. */
  readonly original: PartitionPosition
}

/** Warns that a resent record can still be replayed from a dead-letter topic. Once it is sent, the user can mark it as replayed there. */
export function OpenDeadLetters({ connection, original, sends }: OpenDeadLettersProps) {
  const { data: deadLetters = [], reload } = useCall('deadLetters.findOpen', { connection, ...original })
  const resent = sends.find(
    ({ ack, form: { resendOf } }) => ack && resendOf && formatSeekPosition(resendOf) === formatSeekPosition(original),
  )?.ack
  const close = useAction(async () => {
    if (resent === undefined) return
    for (const { topic, id } of deadLetters) await bridge.call('deadLetters.close', { connection, topic, letter: id, resent })
    // The app reports only writes to the cluster.
    invalidateAfterWrite({ name: 'deadLetters.close', connection, topic: null })
    await reload()
  })
  if (deadLetters.length === 0) return null
  const closeButton = (
    <Button
      disabled={close.isRunning}
      disabledReason={resent === undefined ? words.sendFirst : undefined}
      onClick={() => void close.run()}
    >
      {words.close}
    </Button>
  )
  return (
    <Banner tone="warn" actions={closeButton}>
      {words.open(deadLetters.map(it => formatSeekPosition(it)).join(', '))}
      {close.failure !== undefined && <FailureText failure={close.failure} />}
    </Banner>
  )
}
