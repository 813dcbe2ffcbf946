// The button that starts a new schema, and its dialog. The dialog suggests the subject names of Confluent's topic name strategy, such as
// `orders-value`.
import { Plus } from 'lucide-react'
import { useMemo, useState } from 'react'
import { useTopicNames } from '../../bridge/use-topics.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { SuggestField } from '../../widgets/controls/suggest-field.tsx'
import styles from './schemas.module.css'
import { texts } from './texts.ts'

export function NewSchemaButton({ connection }: { readonly connection: string }) {
  const [isOpen, setOpen] = useState(false)
  // Other parts of the UI can open the Schemas page with this action.
  usePageAction({ kind: 'schemas', connection }, 'add-schema', () => setOpen(true))
  const readOnlyReason = useReadOnlyReason(connection)
  return (
    <>
      <Button tone="primary" disabledReason={readOnlyReason} onClick={() => setOpen(true)}>
        <Plus aria-hidden />
        {texts.newSchema.open}
      </Button>
      {isOpen && <NewSchemaDialog connection={connection} onClose={() => setOpen(false)} />}
    </>
  )
}

/** Prompts only for the subject name. The schema itself is written on the subject's page. */
function NewSchemaDialog({ connection, onClose }: { readonly connection: string; readonly onClose: () => void }) {
  const [subject, setSubject] = useState('')
  const topics = useTopicNames(connection)
  const suggestions = useMemo(() => topics.flatMap(name => [`${name}-value`, `${name}-key`]), [topics])
  const open = () => {
    if (subject.trim() === '') return
    onClose()
    openPage({ kind: 'subject', connection, subject: subject.trim() })
  }
  return (
    <FormDialog
      title={texts.newSchema.title}
      isOpen
      onClose={onClose}
      onSubmit={open}
      action={texts.newSchema.next}
      disabled={subject.trim() === ''}
    >
      <div className={styles.form}>
        <SuggestField
          label={texts.newSchema.subject}
          hint={texts.newSchema.hint}
          value={subject}
          onChange={setSubject}
          mono
          suggestions={suggestions}
        />
      </div>
    </FormDialog>
  )
}
