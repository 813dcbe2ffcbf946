import { useState } from 'react'
import { bridge } from '../../bridge/bridge.ts'
import { Button } from '../../widgets/button.tsx'
import { Dialog } from '../../widgets/dialog.tsx'
import { TextField } from '../../widgets/fields.tsx'
import { FailureText } from '../../widgets/states.tsx'
import { texts as common } from '../../widgets/texts.ts'
import { toast } from '../../widgets/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { typedWholeNumber } from './create-form.ts'
import styles from './topics.module.css'
import { texts } from './texts.ts'

const words = texts.addPartitions

export interface AddPartitionsProps {
  readonly connection: string
  readonly topic: string
  readonly count: number
  readonly onClose: () => void
  readonly onDone: () => void
}

const totalMax = 10_000

/** The controller validates the change before it is made. */
export function AddPartitionsDialog({ connection, topic, count, onClose, onDone }: AddPartitionsProps) {
  const [text, setText] = useState(String(count + 1))
  const total = typedWholeNumber(text)
  const error = totalError(total, count)
  const { run, isRunning, failure } = useAction(async () => {
    if (error !== undefined || total === undefined) return
    await bridge.call('topics.addPartitions', { connection, topic, total, validateOnly: true })
    await bridge.call('topics.addPartitions', { connection, topic, total })
    toast({ level: 'info', title: words.added(total - count), detail: words.addedDetail(topic, total) })
    onDone()
    onClose()
  })
  return (
    <Dialog
      title={words.title}
      isOpen
      onClose={onClose}
      onSubmit={() => void run()}
      note={failure !== undefined && <FailureText failure={failure} />}
      actions={
        <>
          <Button onClick={onClose}>{common.cancel}</Button>
          <Button tone="primary" submits disabled={error !== undefined || isRunning}>
            {error === undefined && total !== undefined ? words.add(total - count) : words.title}
          </Button>
        </>
      }
    >
      <p className={styles.name}>{topic}</p>
      <TextField label={words.total} inputMode="numeric" value={text} error={error} hint={words.now(count)} onChange={setText} />
      <p className={styles.warning}>{words.warning}</p>
    </Dialog>
  )
}

function totalError(total: number | undefined, count: number): string | undefined {
  if (total === undefined) return texts.numbers.whole
  if (total <= count) return words.moreThan(count)
  return total > totalMax ? texts.numbers.atMost(totalMax) : undefined
}
