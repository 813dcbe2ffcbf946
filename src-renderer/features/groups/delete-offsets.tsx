import { useState } from 'react'
import { bridge } from '../../bridge/bridge.ts'
import { ConfirmDialog } from '../../widgets/confirm.tsx'
import { Select } from '../../widgets/select.tsx'
import { toast } from '../../widgets/toasts.ts'
import { texts } from './texts.ts'

/** Deletes the committed offsets of a group for one topic. */
export function DeleteOffsets(props: {
  readonly connection: string
  readonly group: string
  /** Topics with committed offsets. Not empty. */
  readonly topics: readonly string[]
  readonly onClose: () => void
  readonly onDeleted: () => void
}) {
  const { connection, group, topics } = props
  const [topic, setTopic] = useState(topics[0] ?? '')
  return (
    <ConfirmDialog
      title={texts.deleteOffsets.title}
      isOpen
      onClose={props.onClose}
      action={texts.deleteOffsets.action}
      run={async () => {
        const { partitions } = await bridge.call('groups.deleteOffsets', { connection, group, topic })
        toast({
          level: 'info',
          title: texts.deleteOffsets.done(topic),
          detail: texts.deleteOffsets.doneDetail(partitions.length, group),
        })
        props.onDeleted()
      }}
    >
      <p>{texts.deleteOffsets.about(group)}</p>
      <p>
        <Select
          label={texts.deleteOffsets.topic}
          value={topic}
          options={topics.map(value => ({ value, label: value }))}
          onChange={setTopic}
        />
      </p>
      <p>{texts.deleteOffsets.after}</p>
      <p className="muted">{texts.deleteOffsets.members}</p>
    </ConfirmDialog>
  )
}
