import { Plus, RefreshCw } from 'lucide-react'
import { useEffect, useMemo, useState } from 'react'
import type { SchemaType, SubjectList } from '../../../src-main/contract/views/registry.ts'
import { useIsActiveTab } from '../../bridge/active.ts'
import { isDesktop } from '../../bridge/port.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicNames, useTopics } from '../../bridge/use-topics.ts'
import { useConnection, useReadOnlyReason } from '../../common/cluster/connections.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { Bar, Page, Title } from '../../widgets/layout/layout.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { EmptyState, Loaded, MissingBanner } from '../../widgets/display/states.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { SuggestField } from '../../widgets/controls/suggest-field.tsx'
import { LevelSelect } from './level-select.tsx'
import styles from './schemas.module.css'
import { isSummaryColumn, subjectColumns } from './subject-columns.tsx'
import { addSummaries, buildSubjectRows, type SubjectRow } from './subject-rows.ts'
import { texts } from './texts.ts'
import { useSubjectSummaries, type LoadedSummaries } from './summary-loader.ts'

const words = texts.list
/** Polls, because other clients may register schemas. The list is also refreshed when the user returns to the tab. */
const refreshMs = 30_000

/**
 * Lists a schema registry's subjects. A subject's summary, which has details such as its schema type, is loaded separately.
 * Summaries are loaded only for visible rows, unless sorting or filtering needs them all.
 */
export function SchemasPage({ connection }: { readonly connection: string }) {
  const [withDeleted, setWithDeleted] = useState(false)
  const state = useCall('registry.list', { connection, withDeleted }, { refreshMs })
  return (
    <Page label={words.title}>
      <Loaded state={state} lines={14}>
        {list =>
          list === null ? (
            <NoRegistry connection={connection} />
          ) : (
            <>
              <MissingBanner missing={list.missing} onRetry={() => void state.reload()} />
              <Subjects
                connection={connection}
                list={list}
                reload={() => void state.reload()}
                withDeleted={withDeleted}
                onWithDeleted={setWithDeleted}
              />
            </>
          )
        }
      </Loaded>
    </Page>
  )
}

interface SubjectsProps {
  readonly connection: string
  readonly list: SubjectList
  readonly reload: () => void
  readonly withDeleted: boolean
  readonly onWithDeleted: (isWanted: boolean) => void
}

function Subjects({ connection, list, reload, withDeleted, onWithDeleted }: SubjectsProps) {
  const [type, setType] = useState<SchemaType | 'any'>('any')
  const [needsAllSummaries, setNeedsAllSummaries] = useState(false)
  const { rows, loader, summaryCount } = useSubjectRows(connection, list, {
    type: type === 'any' ? null : type,
    needsAllSummaries,
  })
  const columns = useMemo(() => subjectColumns(connection, loader), [connection, loader])
  const refresh = () => {
    loader.refresh()
    reload()
  }
  return (
    <>
      <Bar>
        <Title>{words.title}</Title>
        <span className="muted cut" title={words.address}>
          {list.url}
        </span>
        <span className="grow" />
        <span className="muted">{words.columns.level}</span>
        {/* Without a subject, this sets the registry's global compatibility level. */}
        <LevelSelect connection={connection} subject={null} level={list.level} inherited={null} onChanged={reload} />
        <IconButton label={words.refresh} onClick={refresh}>
          <RefreshCw aria-hidden />
        </IconButton>
        <NewSchema connection={connection} />
      </Bar>
      <DataTable
        {...words.table}
        rows={rows}
        columns={columns}
        rowKey={toRowKey}
        storageKey="schemas"
        initialSorting={bySubject}
        onSort={column => {
          if (isSummaryColumn(column)) setNeedsAllSummaries(true)
        }}
        onOpen={({ subject }) => openPage({ kind: 'subject', connection, subject })}
        rowMenu={({ subject }) => buildMenu(connection, subject)}
        tools={
          <>
            {needsAllSummaries && summaryCount < list.subjects.length && (
              <span className="muted">{words.reading(summaryCount, list.subjects.length)}</span>
            )}
            <Checkbox label={words.showDeleted} checked={withDeleted} onChange={onWithDeleted} />
            <Select
              label={words.typeFilter}
              value={type}
              options={typeOptions}
              onChange={next => {
                setType(next)
                if (next !== 'any') setNeedsAllSummaries(true)
              }}
            />
          </>
        }
        empty={
          list.subjects.length > 0 ? (
            <EmptyState title={words.noneOfType} />
          ) : (
            <EmptyState title={words.none} actions={<NewSchema connection={connection} />}>
              {words.noneDetail(list.url)}
            </EmptyState>
          )
        }
      />
    </>
  )
}

function NewSchema({ connection }: { readonly connection: string }) {
  const [isOpen, setOpen] = useState(false)
  usePageAction({ kind: 'schemas', connection }, 'add-schema', () => setOpen(true))
  return (
    <>
      <Button tone="primary" disabledReason={useReadOnlyReason(connection)} onClick={() => setOpen(true)}>
        <Plus aria-hidden />
        {texts.newSchema.open}
      </Button>
      {isOpen && <NewSchemaDialog connection={connection} onClose={() => setOpen(false)} />}
    </>
  )
}

const toRowKey = ({ subject }: SubjectRow): string => subject
const bySubject = { column: 'subject', descending: false } as const
const typeOptions = [
  { value: 'any', label: words.anyType },
  { value: 'AVRO', label: texts.types.AVRO },
  { value: 'JSON', label: texts.types.JSON },
  { value: 'PROTOBUF', label: texts.types.PROTOBUF },
] as const

const buildMenu = (connection: string, subject: string): readonly MenuEntry[] => [
  { label: words.open, hint: 'Enter', run: () => openPage({ kind: 'subject', connection, subject }) },
  { label: words.copyName, run: () => void copyText(subject, words.nameCopied) },
]

interface RowOptions {
  /** Null means any type. */
  readonly type: SchemaType | null
  /** Whether the summaries of all subjects are needed, not just those of visible rows. */
  readonly needsAllSummaries: boolean
}

/** Returns the subject list's rows, with the summaries loaded so far. */
function useSubjectRows(
  connection: string,
  { subjects, level: defaultCompatibility }: SubjectList,
  { type, needsAllSummaries }: RowOptions,
): { readonly rows: readonly SubjectRow[]; readonly loader: LoadedSummaries['loader']; readonly summaryCount: number } {
  const { loader, known: summaries } = useSubjectSummaries(connection)
  const isActive = useIsActiveTab()
  useEffect(() => {
    if (isActive) loader.refresh()
  }, [isActive, loader])
  useEffect(() => {
    if (needsAllSummaries) loader.requestAll(subjects.map(({ subject }) => subject))
  }, [needsAllSummaries, loader, subjects])
  // Topics are polled every few seconds, but their names rarely change. Joining them into one string keeps the memoized rows valid.
  const joinedTopicNames = useTopics(connection)
    ?.topics.map(topic => topic.name)
    .join('\n')
  const baseRows = useMemo(() => buildSubjectRows(subjects, new Set(joinedTopicNames?.split('\n'))), [subjects, joinedTopicNames])
  const rows = useMemo(
    () => addSummaries({ rows: baseRows, level: defaultCompatibility, summaries, type }),
    [baseRows, defaultCompatibility, summaries, type],
  )
  return { rows, loader, summaryCount: summaries.size }
}

/** Shown if the connection has no registry. Explains where schemas come from, or how to add one. */
function NoRegistry({ connection }: { readonly connection: string }) {
  const { noRegistry } = texts
  const kind = useConnection(connection)?.kind
  if (kind === 'directory') return <EmptyState title={noRegistry.title}>{noRegistry.directory}</EmptyState>
  if (kind === 'local' && isDesktop())
    return (
      <EmptyState
        title={noRegistry.title}
        actions={<Button onClick={() => openPage({ kind: 'settings' })}>{noRegistry.settings}</Button>}
      >
        {noRegistry.off}
      </EmptyState>
    )
  return (
    <EmptyState
      title={noRegistry.title}
      actions={<Button onClick={() => openPage({ kind: 'connections' })}>{noRegistry.connections}</Button>}
    >
      {kind === 'local' ? noRegistry.offInBrowser : noRegistry.detail}
    </EmptyState>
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
