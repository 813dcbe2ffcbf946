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

interface EditConfigProps {
  readonly entry: ConfigEntryView
  readonly rule: ConfigRule
  /** The pending change, if there is one. */
  readonly change: string | null | undefined
  readonly onClose: () => void
  /** Adds a pending change. `thenReview` opens the review dialog afterward. */
  readonly onChange: (change: string | null, thenReview: boolean) => void
}

/** Edits a property. This only adds a pending change, which is reviewed and applied later. */
function EditConfigDialog({ entry, rule, change, onClose, onChange }: EditConfigProps) {
  const [value, setValue] = useState(change ?? entry.value ?? '')
  const error = configError(rule, value)
  const note = (thenReview: boolean) => error === undefined && onChange(plainSetting(rule.name, value), thenReview)
  return (
    <Dialog
      title={words.editTitle(entry.name)}
      isOpen
      onClose={onClose}
      onSubmit={() => note(true)}
      note={
        entry.source === 'topic' && (
          <Button onClick={() => onChange(null, true)}>{words.resetTo(formatConfigValue(entry, entry.inherited))}</Button>
        )
      }
      actions={
        <>
          <Button disabled={error !== undefined} onClick={() => note(false)}>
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

const words = configTexts.config

const refreshMs = 5_000

/** Lists a topic's config, overrides first. Changes are collected and applied together. */
export function ConfigView({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const state = useCall('topics.config', { connection, topic }, { refreshMs })
  const definitions = useCall('topics.configDefinitions', { connection }).data
  const readOnly = useReadOnlyReason(connection)
  const [changes, setChanges] = useState<ConfigChanges>({})
  const [editing, setEditing] = useState<string | null>(null)
  const [isReviewing, setReviewing] = useState(false)
  useEffect(() => {
    const draft = takeConfigDraft(connection, topic)
    if (draft === undefined) return
    setChanges(before => ({ ...before, ...draft }))
    setReviewing(true)
  }, [connection, topic])
  const entries = state.data
  const rows = useMemo(() => entries?.map(entry => ({ entry, change: changes[entry.name] })) ?? [], [entries, changes])
  const lines = useMemo(() => listChanges(entries ?? [], changes), [entries, changes])
  const edited = entries?.find(entry => entry.name === editing)
  const note = (name: string, change: string | null) => setChanges(before => ({ ...before, [name]: change }))
  const edit = ({ entry }: ConfigRow) => {
    const reason = readOnly ?? (entry.readOnly ? words.notEditable : undefined)
    if (reason === undefined) setEditing(entry.name)
    else toast({ level: 'info', title: words.notNow, detail: reason })
  }
  return (
    <Page label={words.title}>
      {lines.length > 0 && (
        <PendingBanner count={lines.length} onReview={() => setReviewing(true)} onDiscard={() => setChanges({})} />
      )}
      <Loaded state={state} lines={14}>
        {() => <ConfigTable rows={rows} readOnly={readOnly} onEdit={edit} onReset={name => note(name, null)} />}
      </Loaded>
      {edited !== undefined && (
        <EditConfigDialog
          entry={edited}
          rule={ruleOf(edited, definitions)}
          change={changes[edited.name]}
          onClose={() => setEditing(null)}
          onChange={(change, thenReview) => {
            note(edited.name, change)
            setEditing(null)
            setReviewing(thenReview)
          }}
        />
      )}
      {isReviewing && lines.length > 0 && (
        <ReviewConfigDialog
          connection={connection}
          topic={topic}
          entries={entries ?? []}
          lines={lines}
          onClose={() => setReviewing(false)}
          onDiscard={name => setChanges(({ [name]: _left, ...others }) => others)}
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
  readonly readOnly: string | undefined
  readonly onEdit: (row: ConfigRow) => void
  readonly onReset: (name: string) => void
}

function ConfigTable({ rows, readOnly, onEdit, onReset }: ConfigTableProps) {
  const [onlySet, setOnlySet] = useState(false)
  const setCount = rows.filter(({ entry }) => entry.source === 'topic').length
  const shown = useMemo(
    () => (onlySet ? rows.filter(row => row.entry.source === 'topic' || row.change !== undefined) : rows),
    [rows, onlySet],
  )
  const latest = useLatestValue(onEdit)
  const columns = useMemo(
    () =>
      configColumns({
        edit: row => latest.current(row),
        fixed: row => readOnly ?? (row.entry.readOnly ? words.notEditable : undefined),
      }),
    [latest, readOnly],
  )
  const menu = (row: ConfigRow): MenuEntry[] => {
    const { name, value, source } = row.entry
    const fixed = row.entry.readOnly ? words.notEditable : undefined
    const inherited = source === 'topic' ? undefined : words.alreadyInherited
    return [
      { label: texts.edit, hint: 'Enter', disabledReason: readOnly ?? fixed, run: () => onEdit(row) },
      { label: words.reset, disabledReason: readOnly ?? fixed ?? inherited, run: () => onReset(name) },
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
      tools={<Checkbox label={words.onlySet(setCount)} checked={onlySet} onChange={setOnlySet} />}
    />
  )
}
