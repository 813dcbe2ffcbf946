import { Pencil, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { SavedRecord } from '../../../src-main/contract/calls/saved.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { NameDialog } from '../../common/name-dialog.tsx'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Section } from '../../widgets/layout/layout.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { formFromSaved, formToSaved, type ProduceForm } from './produce-form.ts'
import styles from './produce.module.css'
import { texts } from './texts.ts'

const words = texts.saved

/** The latest version is not saved, so that the record follows its subject, also on clusters that number versions differently. */
async function withoutLatestVersion(connection: string, part: SavedRecord['key']): Promise<SavedRecord['key']> {
  if (part?.version === undefined || part.subject === undefined) return part
  const { version, ...rest } = part
  const found = await bridge.call('registry.subject', { connection, subject: part.subject }).catch(() => undefined)
  const hasNewerVersion = found?.versions.some(other => !other.isDeleted && other.version > version) === true
  return hasNewerVersion ? part : rest
}

async function changeRecord(before: SavedRecord | null, after: SavedRecord | null): Promise<void> {
  await bridge.call('saved.changeRecord', { before, after })
}

interface SavedRecordsProps {
  readonly connection: string
  readonly topic: string
  readonly form: ProduceForm
  readonly onLoad: (form: ProduceForm) => void
}

type OpenDialog = { readonly kind: 'save' } | { readonly kind: 'rename' | 'delete'; readonly record: SavedRecord }

/** Saves the form under a name, and loads, renames and deletes saved records. */
export function SavedRecords({ connection, topic, form, onLoad }: SavedRecordsProps) {
  const { data, failure } = useLatest('saved.watch', undefined)
  const records = data?.records ?? []
  const problem = data?.problem ?? failure?.message
  const [dialog, setDialog] = useState<OpenDialog | null>(null)
  // The version that the form started from. Saving over a newer one, after a `git pull` for example, is rejected.
  const [loaded, setLoaded] = useState<SavedRecord | null>(null)
  const close = () => setDialog(null)
  const find = (name: string) => records.find(record => record.name === name)
  const describeReplacement = (name: string) => {
    const replaced = find(name)
    return replaced && { action: words.replace, hint: words.replaces(replaced.topic) }
  }
  const save = async (name: string) => {
    const shown = formToSaved(form, name, topic)
    const key = await withoutLatestVersion(connection, shown.key)
    const record = { ...shown, key, value: await withoutLatestVersion(connection, shown.value) }
    const existing = find(name) ?? null
    const replacesLoaded = existing !== null && loaded?.name === name
    await changeRecord(replacesLoaded ? loaded : existing, record)
    setLoaded(record)
  }
  const rename = async (record: SavedRecord, name: string) => {
    await changeRecord(record, { ...record, name })
    if (loaded?.name === record.name) setLoaded({ ...loaded, name })
  }
  const load = (record: SavedRecord) => {
    setLoaded(record)
    onLoad(formFromSaved(record))
  }
  const saveButton = (
    <>
      <span className="grow" />
      <Button disabledReason={problem} onClick={() => setDialog({ kind: 'save' })}>
        {words.open}
      </Button>
    </>
  )
  return (
    <Section title={words.title} aside={saveButton}>
      {problem !== undefined && <FailureText failure={{ code: 'BAD_INPUT', message: problem }} />}
      {data?.problem === null && <RecordList topic={topic} records={records} onLoad={load} onDialog={setDialog} />}
      {dialog?.kind === 'save' && (
        <NameDialog
          title={words.save}
          initial={loaded?.topic === topic ? loaded.name : ''}
          hint={form.fillPlaceholders ? words.placeholders : undefined}
          describeReplacement={describeReplacement}
          run={save}
          onClose={close}
        />
      )}
      {dialog?.kind === 'rename' && (
        <NameDialog title={words.rename} initial={dialog.record.name} run={name => rename(dialog.record, name)} onClose={close} />
      )}
      {dialog?.kind === 'delete' && (
        <ConfirmDialog
          title={words.deleteOne(dialog.record.name)}
          action={words.delete}
          isOpen
          onClose={close}
          run={() => changeRecord(dialog.record, null)}
        >
          {words.deleteNote(data?.path ?? '')}
        </ConfirmDialog>
      )}
    </Section>
  )
}

interface RecordListProps {
  readonly topic: string
  readonly records: readonly SavedRecord[]
  readonly onLoad: (record: SavedRecord) => void
  readonly onDialog: (dialog: OpenDialog) => void
}

/** The records of this topic come first. */
function RecordList({ topic, records, onLoad, onDialog }: RecordListProps) {
  if (records.length === 0) return <p className="muted">{words.none}</p>
  const sorted = records.toSorted((a, b) => Number(b.topic === topic) - Number(a.topic === topic) || a.name.localeCompare(b.name))
  return (
    <ul className={styles.saved} aria-label={words.title}>
      {sorted.map(record => (
        <li key={record.name}>
          <Button tone="quiet" title={words.load(record.name, record.topic)} onClick={() => onLoad(record)}>
            <span className="cut">{record.name}</span>
            {record.topic !== topic && <span className="muted mono cut">{record.topic}</span>}
          </Button>
          <IconButton label={words.renameOne(record.name)} onClick={() => onDialog({ kind: 'rename', record })}>
            <Pencil aria-hidden />
          </IconButton>
          <IconButton label={words.deleteOne(record.name)} onClick={() => onDialog({ kind: 'delete', record })}>
            <Trash2 aria-hidden />
          </IconButton>
        </li>
      ))}
    </ul>
  )
}
