import { create } from 'zustand'
import type { SavedRecord, SavedFileState } from '../../../src-main/contract/calls/saved.ts'
import { hasPlaceholder } from '../../../src-main/shared/placeholders.ts'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { openPage } from '../../navigation/tabs.ts'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { type Action, navigateAction } from './palette-actions.ts'
import { texts } from '../texts.ts'

const words = texts.savedRecords

interface Send {
  readonly record: SavedRecord
  readonly to: ConnectionView
  readonly warnings: readonly string[]
}

const useUnconfirmed = create<{ readonly send: Send | null }>(() => ({ send: null }))

/** The palette's actions that send saved records to a connection. A read-only one has none. */
export function savedRecordActions(saved: SavedFileState | undefined, to: ConnectionView): Action[] {
  if (saved === undefined || to.readOnly) return []
  if (saved.problem !== null) return [navigateAction({ label: words.unreadable, hint: saved.problem }, { kind: 'settings' })]
  return saved.records.map(record => ({
    label: words.send(record.name),
    hint: words.destination(record.topic, to.name),
    run() {
      const own = saved.warnings.filter(({ list, name }) => list === 'records' && name === record.name)
      sendOrConfirm({ record, to, warnings: own.map(({ message }) => `${saved.path}: ${message}`) }).catch((error: unknown) =>
        toast({ level: 'error', title: words.failed(record.name, record.topic, to.name), detail: failureOf(error).message }),
      )
    },
  }))
}

function toInput({ record: { name: _name, ...record }, to }: Send) {
  const parts = [record.key, record.value, ...record.headers.map(header => header.value)]
  const fillPlaceholders = record.fillPlaceholders && parts.some(part => hasPlaceholder(part?.text ?? ''))
  return { ...record, fillPlaceholders, connection: to.id }
}

/** A hasty Enter in the palette must not write to another cluster, delete a key, or send something that does not fit the topic. */
async function sendOrConfirm(send: Send): Promise<void> {
  const verdict = await bridge.call('records.checkWrite', toInput(send)).catch(() => undefined)
  const warnings = [...send.warnings, ...(verdict?.warnings.map(it => it.text) ?? [])]
  if (send.to.kind === 'local' && send.record.value !== null && warnings.length === 0) return await sendRecord(send)
  useUnconfirmed.setState({ send: { ...send, warnings } })
}

async function sendRecord(send: Send): Promise<void> {
  const { to } = send
  const { name } = send.record
  const { topic, partition, offset } = await bridge.call('records.produce', toInput(send))
  const show = () =>
    openPage({ kind: 'topic', connection: to.id, topic, view: 'messages', at: { kind: 'record', partition, offset } })
  const action = offset < 0 ? {} : { action: { label: words.show, run: show } }
  toast({ level: 'info', title: words.sent(name, topic, to.name), detail: words.position(partition, offset), ...action })
}

export function ConfirmSend() {
  const send = useUnconfirmed(state => state.send)
  if (send === null) return null
  const { record, to } = send
  return (
    <ConfirmDialog
      title={words.send(record.name)}
      action={words.sendTo(to.name)}
      isOpen
      onClose={() => useUnconfirmed.setState({ send: null })}
      run={() => sendRecord(send)}
    >
      {[words.confirm(record.value === null, record.topic, to.name), ...send.warnings].join(' ')}
    </ConfirmDialog>
  )
}
