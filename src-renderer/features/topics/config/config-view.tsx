import { useEffect, useMemo, useState } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { takeConfigDraft } from '../../../common/configs/config-draft.ts'
import { useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { Page, Facts } from '../../../widgets/layout/layout.tsx'
import type { MenuEntry } from '../../../widgets/controls/menu.tsx'
import { Banner, Loaded } from '../../../widgets/display/states.tsx'
import { copyText } from '../../../widgets/input/clipboard.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { listChanges, type ConfigChanges } from './config-changes.ts'
import { configColumns, type ConfigRow, formatConfigValue } from './config-columns.tsx'
import { ruleOf, boundsText, configError, type ConfigRule } from '../../../common/configs/config-rules.ts'
import { ReviewConfigDialog } from './review-config.tsx'
import { texts } from '../texts.ts'
import { texts as configTexts } from './config-texts.ts'
import type { ConfigEntryView } from '../../../../src-main/contract/views/topics.ts'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { ConfigField } from './config-field.tsx'
import { plainSetting } from '../../../common/configs/typed-setting.ts'
import styles from '../topics.module.css'

const words = configTexts.config

const refreshMs = 5_000

interface EditConfigProps {
  readonly entry: ConfigEntryView
  readonly rule: ConfigRule
  /** The pending change: a new value, null for a reset to the inherited value, or undefined if there is none. */
  readonly change: string | null | undefined
  readonly onClose: () => void
  /** Adds a pending change. `thenReview` opens the review dialog afterward. */
  readonly onChange: (change: string | null, thenReview: boolean) => void
}

/** Edits a property. This only adds a pending change, which is reviewed and applied later. */
function EditConfigDialog({ entry, rule, change, onClose, onChange }: EditConfigProps) {
  const [value, setValue] = useState(change ?? entry.value ?? '')
  const error = configError(rule, value)
  const submit = (thenReview: boolean) => error === undefined && onChange(plainSetting(rule.name, value), thenReview)
  return (
    <Dialog
      title={words.editTitle(entry.name)}
      isOpen
      onClose={onClose}
      onSubmit={() => submit(true)}
      note={
        entry.source === 'topic' && (
          <Button onClick={() => onChange(null, true)}>{words.resetTo(formatConfigValue(entry, entry.inherited))}</Button>
        )
      }
      actions={
        <>
          <Button disabled={error !== undefined} onClick={() => submit(false)}>
            {words.changeMore}
          </Button>
          <Button tone="primary" submits disabled={error !== undefined}>
            {words.reviewOne}
          </Button>
        </>
      }
    >
      {entry.documentation !== null && <p className="muted">{entry.documentation}</p>}
      <ConfigField
        rule={rule}
        value={value}
        fallback={entry.inherited}
        error={error}
        autoFocus
        onChange={next => setValue(next ?? '')}
      />
      <Facts
        facts={[
          [words.now, words.nowFrom(formatConfigValue(entry, entry.value), words.sources[entry.source])],
          [words.columns.inherited, formatConfigValue(entry, entry.inherited)],
          [words.allowed, rule.choices === null ? boundsText(rule) : rule.choices.join(', ')],
        ]}
      />
      <span className={styles.configDoc}>{words.editNote}</span>
    </Dialog>
  )
}

/** Lists a topic's config, overrides first. Changes are collected and applied together. */
export function ConfigView({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const state = useCall('topics.config', { connection, topic }, { refreshMs })
  const definitions = useCall('topics.configDefinitions', { connection }).data
  const readOnly = useReadOnlyReason(connection)
  const [changes, setChanges] = useState<ConfigChanges>({})
  const [editedName, setEditedName] = useState<string | null>(null)
  const [isReviewing, setReviewing] = useState(false)
  useEffect(() => {
    // Another page may have prepared changes for this topic. They open in the review dialog.
    const draft = takeConfigDraft(connection, topic)
    if (draft === undefined) return
    setChanges(before => ({ ...before, ...draft }))
    setReviewing(true)
  }, [connection, topic])
  const entries = state.data
  const rows = useMemo(() => entries?.map(entry => ({ entry, change: changes[entry.name] })) ?? [], [entries, changes])
  const effectiveChanges = useMemo(() => listChanges(entries ?? [], changes), [entries, changes])
  const editedEntry = entries?.find(entry => entry.name === editedName)
  const addPendingChange = (name: string, change: string | null) => setChanges(before => ({ ...before, [name]: change }))
  const edit = ({ entry }: ConfigRow) => {
    const reason = readOnly ?? (entry.readOnly ? words.notEditable : undefined)
    if (reason === undefined) setEditedName(entry.name)
    else toast({ level: 'info', title: words.notNow, detail: reason })
  }
  return (
    <Page label={words.title}>
      {effectiveChanges.length > 0 && (
        <PendingBanner count={effectiveChanges.length} onReview={() => setReviewing(true)} onDiscard={() => setChanges({})} />
      )}
      <Loaded state={state} lines={14}>
        {() => <ConfigTable rows={rows} readOnly={readOnly} onEdit={edit} onReset={name => addPendingChange(name, null)} />}
      </Loaded>
      {editedEntry !== undefined && (
        <EditConfigDialog
          entry={editedEntry}
          rule={ruleOf(editedEntry, definitions)}
          change={changes[editedEntry.name]}
          onClose={() => setEditedName(null)}
          onChange={(change, thenReview) => {
            addPendingChange(editedEntry.name, change)
            setEditedName(null)
            setReviewing(thenReview)
          }}
        />
      )}
      {isReviewing && effectiveChanges.length > 0 && (
        <ReviewConfigDialog
          connection={connection}
          topic={topic}
          entries={entries ?? []}
          lines={effectiveChanges}
          onClose={() => setReviewing(false)}
          onDiscard={name => setChanges(({ [name]: _discarded, ...others }) => others)}
          onApplied={() => {
            setReviewing(false)
            setChanges({})
            void state.reload()
          }}
        />
      )}
    </Page>
  )
}

function PendingBanner(props: { readonly count: number; readonly onReview: () => void; readonly onDiscard: () => void }) {
  return (
    <Banner
      tone="info"
      actions={
        <>
          <Button onClick={props.onDiscard}>{words.discard}</Button>
          <Button tone="primary" onClick={props.onReview}>
            {words.review}
          </Button>
        </>
      }
    >
      {words.pending(props.count)}
    </Banner>
  )
}

interface ConfigTableProps {
  readonly rows: readonly ConfigRow[]
  /** Why the connection allows no changes, if it is read-only. */
  readonly readOnly: string | undefined
  readonly onEdit: (row: ConfigRow) => void
  readonly onReset: (name: string) => void
}

function ConfigTable({ rows, readOnly, onEdit, onReset }: ConfigTableProps) {
  const [showsOnlyOverrides, setShowsOnlyOverrides] = useState(false)
  const overrideCount = rows.filter(({ entry }) => entry.source === 'topic').length
  const shown = useMemo(
    () => (showsOnlyOverrides ? rows.filter(row => row.entry.source === 'topic' || row.change !== undefined) : rows),
    [rows, showsOnlyOverrides],
  )
  const latestOnEdit = useLatestValue(onEdit)
  const columns = useMemo(
    () =>
      configColumns({
        edit: row => latestOnEdit.current(row),
        fixed: row => readOnly ?? (row.entry.readOnly ? words.notEditable : undefined),
      }),
    [latestOnEdit, readOnly],
  )
  const menu = (row: ConfigRow): MenuEntry[] => {
    const { name, value, source } = row.entry
    const notEditableReason = row.entry.readOnly ? words.notEditable : undefined
    const nothingToResetReason = source === 'topic' ? undefined : words.alreadyInherited
    return [
      { label: texts.edit, hint: 'Enter', disabledReason: readOnly ?? notEditableReason, run: () => onEdit(row) },
      { label: words.reset, disabledReason: readOnly ?? notEditableReason ?? nothingToResetReason, run: () => onReset(name) },
      { kind: 'separator' },
      { label: words.copy, run: () => void copyText(`${name}=${value ?? ''}`) },
    ]
  }
  return (
    <DataTable
      {...words.table}
      rows={shown}
      columns={columns}
      rowKey={row => row.entry.name}
      storageKey="topic-config"
      onOpen={onEdit}
      rowMenu={menu}
      empty={
        <p className="muted" style={{ padding: 16 }}>
          {words.noneSet}
        </p>
      }
      tools={<Checkbox label={words.onlySet(overrideCount)} checked={showsOnlyOverrides} onChange={setShowsOnlyOverrides} />}
    />
  )
}
