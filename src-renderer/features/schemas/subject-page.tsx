import { Ellipsis } from 'lucide-react'
import { useState, type ComponentProps, type ReactNode } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { OutlinedVersion, SchemaVersion, SubjectDetail } from '../../../src-main/contract/views/registry.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { CodeView } from '../../editor/code-view.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import type { Route } from '../../navigation/pages.ts'
import { routeId } from '../../navigation/route.ts'
import { closeTab, openPage } from '../../navigation/tabs.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Page } from '../../widgets/layout/layout.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { CompareView } from './compare-view.tsx'
import { DeleteDialog } from './delete-dialog.tsx'
import type { SchemaDraft } from './draft-editor.tsx'
import { DraftView } from './draft-view.tsx'
import { FirstSchema } from './first-schema.tsx'
import { LevelSelect } from './level-select.tsx'
import { ReferencesView } from './references.tsx'
import { FieldsView, schemaLanguage } from './schema-view.tsx'
import { describeVersion } from './headlines.ts'
import { SubjectHead, useSubjectTopic } from './subject-head.tsx'
import styles from './subject.module.css'
import { texts } from './texts.ts'
import { VersionStrip, type DraftStep } from './version-strip.tsx'

const words = texts.subject
const refreshMs = 30_000

type SubjectRoute = Extract<Route, { kind: 'subject' }>

/** Shows a subject's versions and the schema of one of them. For a subject that does not exist yet, creates its first schema. */
export function SubjectPage({ route }: { readonly route: SubjectRoute }) {
  const { connection, subject } = route
  const state = useCall('registry.subject', { connection, subject }, { refreshMs })
  const reload = () => void state.reload()
  return (
    <Page label={subject}>
      {state.failure?.code === 'NOT_FOUND' ? (
        <FirstSchema connection={connection} subject={subject} onRegistered={reload} />
      ) : (
        <Loaded state={state}>{detail => <Subject route={route} detail={detail} onReload={reload} />}</Loaded>
      )}
    </Page>
  )
}

const views = (['fields', 'change', 'compare', 'source', 'references'] as const).map(value => ({
  value,
  label: words.views[value],
}))
type View = (typeof views)[number]['value']

interface SubjectProps {
  readonly route: SubjectRoute
  readonly detail: SubjectDetail
  readonly onReload: () => void
}

/** The page of an existing subject. Its `change` tab edits a draft of the next version, and the other tabs show the selected version. */
function Subject({ route, detail, onReload }: SubjectProps) {
  const { connection, subject } = route
  const { versions } = detail
  const [view, setView] = useState<View>('fields')
  usePageAction(route, 'change-schema', () => setView('change'))
  const [edited, setEdited] = useState<SchemaDraft | null>(null)
  const latest = versions.findLast(it => !it.isDeleted)
  // Show the version in the URL, or else the latest one, even if all versions have been deleted.
  const shown = versions.find(it => it.version === route.version) ?? latest ?? versions.at(-1) ?? { version: 1, isDeleted: false }
  const version = shown.version
  const nextVersion = (versions.at(-1)?.version ?? 0) + 1
  const state = useOutline({ connection, subject, versions: [version] }, { keepsPrevious: view === 'change' })
  const { topic, uses, asOfMs } = useVersionsInUse(connection, subject)
  const newestRoute = { kind: 'subject', connection, subject } as const
  // The strip is the row of all versions, followed by the draft if there is one.
  const renderStrip = (draft: DraftStep | undefined) => (
    <VersionStrip
      connection={connection}
      subject={subject}
      versions={versions}
      shown={version}
      uses={uses}
      draft={draft}
      onShow={it => openPage({ ...newestRoute, version: it })}
    />
  )
  const uncheckedDraft: DraftStep = { version: nextVersion, state: 'unchecked', onOpen: () => setView('change') }
  const showNewVersion = () => {
    setView('fields')
    setEdited(null)
    openPage(newestRoute)
    onReload()
  }
  return (
    <>
      <Head route={route} detail={detail} onReload={onReload} topic={topic} schema={state.data?.[0]} version={version}>
        <SubTabs label={words.viewsLabel} tabs={views} value={view} onChange={setView} />
      </Head>
      {view !== 'change' && (
        <>
          <div className={styles.lead}>
            <Headline {...describeVersion({ ...shown, latest: latest?.version, uses, nowMs: asOfMs })} />
          </div>
          {renderStrip(edited === null ? undefined : uncheckedDraft)}
        </>
      )}
      <Loaded state={state}>
        {([schema]) =>
          schema === undefined ? null : view === 'change' ? (
            <DraftView
              // The key restarts the draft's compatibility check when the level or the existing versions change.
              key={JSON.stringify(detail)}
              connection={connection}
              subject={subject}
              version={nextVersion}
              base={schema}
              onChange={setEdited}
              onRegistered={showNewVersion}
              draft={edited ?? { type: schema.type, schema: schema.text, references: schema.references }}
            >
              {draftState => renderStrip({ version: nextVersion, state: draftState })}
            </DraftView>
          ) : (
            <VersionView connection={connection} view={view} schema={schema} versions={versions} />
          )
        }
      </Loaded>
    </>
  )
}

interface HeadProps extends SubjectProps, Pick<ComponentProps<typeof SchemaSummaryLine>, 'topic' | 'schema'> {
  readonly version: number
  readonly children: ReactNode
}

function Head({ route, detail, onReload, topic, schema, version, children }: HeadProps) {
  const { connection, subject } = route
  return (
    <SubjectHead
      connection={connection}
      subject={subject}
      tabs={children}
      facts={<SchemaSummaryLine connection={connection} topic={topic} schema={schema} />}
    >
      <LevelSelect
        connection={connection}
        subject={subject}
        level={detail.level}
        inherited={detail.registryLevel}
        onChanged={onReload}
      />
      <SubjectMenu route={route} detail={detail} schema={schema} version={version} onReload={onReload} />
    </SubjectHead>
  )
}

/**
 * Loads a version's schema with its outline, the tree of its fields. With `keepsPrevious`, returns the previous version while the next one
 * loads, so that a draft keeps its editor and focus.
 */
function useOutline(input: InputOf<'registry.outlines'>, { keepsPrevious }: { readonly keepsPrevious: boolean }) {
  const state = useCall('registry.outlines', input)
  const [last, setLast] = useState(state.data)
  if (state.data !== undefined && state.data !== last) setLast(state.data)
  return keepsPrevious && state.failure === undefined ? { ...state, data: state.data ?? last } : state
}

/** Loads the versions that the newest records of the subject's topic use. */
function useVersionsInUse(connection: string, subject: string) {
  const topic = useSubjectTopic(connection, subject)?.topic
  const request = topic === undefined ? null : { connection, subject, topics: [topic], inBackground: true }
  const { data, asOfMs } = useCall('registry.uses', request, { refreshMs })
  // If a partition could not be read (`missing`), the usage is unknown, because the newest record may be there.
  return { topic, uses: data?.missing.length === 0 ? data.uses : undefined, asOfMs }
}

interface VersionViewProps extends Pick<SubjectDetail, 'versions'> {
  readonly connection: string
  readonly view: Exclude<View, 'change'>
  readonly schema: OutlinedVersion
}

function VersionView({ connection, view, schema, versions }: VersionViewProps) {
  switch (view) {
    case 'fields':
      return <FieldsView key={schema.version} schema={schema} />
    case 'compare':
      return <CompareView connection={connection} schema={schema} versions={versions} />
    case 'source':
      return <CodeView label={words.text} text={schema.text} language={schemaLanguage(schema)} />
    case 'references':
      return <ReferencesView connection={connection} schema={schema} />
  }
}

interface SchemaSummaryLineProps {
  readonly connection: string
  readonly topic: string | undefined
  readonly schema: SchemaVersion | undefined
}

const SchemaSummaryLine = ({ connection, topic, schema }: SchemaSummaryLineProps) =>
  schema !== undefined && (
    <>
      {texts.types[schema.type]}, {words.id(schema.id)}
      {topic !== undefined && (
        <>
          , {words.forTopic} <PageLink route={{ kind: 'topic', connection, topic, view: 'messages' }}>{topic}</PageLink>
        </>
      )}
    </>
  )

interface SubjectMenuProps extends SubjectProps {
  readonly schema: SchemaVersion | undefined
  readonly version: number
}

function SubjectMenu({ route, detail, schema, version, onReload }: SubjectMenuProps) {
  const { connection, subject } = route
  // What the delete dialog is open for: a version number, or the whole subject.
  const [toDelete, setToDelete] = useState<number | 'subject' | null>(null)
  usePageAction(route, 'delete-subject', () => setToDelete('subject'))
  const readOnlyReason = useReadOnlyReason(connection)
  const entries: readonly MenuEntry[] = [
    {
      label: words.copy,
      disabledReason: schema === undefined ? words.loading : undefined,
      run: () => void copyText(schema?.schema ?? '', words.copied),
    },
    { label: texts.list.refresh, run: onReload },
    { kind: 'separator' },
    { label: words.deleteVersion(version), tone: 'danger', disabledReason: readOnlyReason, run: () => setToDelete(version) },
    { label: words.deleteSubject, tone: 'danger', disabledReason: readOnlyReason, run: () => setToDelete('subject') },
  ]
  return (
    <>
      <Menu align="end" entries={entries}>
        <IconButton label={words.more}>
          <Ellipsis aria-hidden />
        </IconButton>
      </Menu>
      {toDelete !== null && (
        <DeleteDialog
          connection={connection}
          subject={subject}
          versions={detail.versions}
          version={toDelete === 'subject' ? null : toDelete}
          onClose={() => setToDelete(null)}
          onDeleted={isGone => (isGone ? closeTab(routeId(route)) : onReload())}
        />
      )}
    </>
  )
}
