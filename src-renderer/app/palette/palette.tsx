import { useMemo, useRef, useState } from 'react'
import { Command } from 'cmdk'
import { Star } from 'lucide-react'
import { Dialog as Radix } from 'radix-ui'
import type { TopicSummary } from '../../../src-main/contract/views/topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroupNames } from '../../bridge/use-groups.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useTopicNames, useTopicSummaries } from '../../bridge/use-topics.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { useConnection, useConnections } from '../../common/cluster/connections.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import { prepareWorker } from '../../common/records/prepare-worker.ts'
import { useTopicMarks, type Marks } from '../../common/topics/topic-marks.ts'
import { routeId, pageTitle } from '../../navigation/route.ts'
import type { Route } from '../../navigation/pages.ts'
import { isRecentList, recentKey, recentPages } from '../../navigation/recent-pages.ts'
import { openPage, useTabs } from '../../navigation/tabs.ts'
import { otherActions, commonActions, type ClusterContext } from './cluster-actions.ts'
import { useCurrentConnection } from '../current-connection.ts'
import { setPaletteOpen, useOverlays } from '../overlays.ts'
import {
  connectorActions,
  groupActions,
  linkAction,
  pageButtons,
  pageLinks,
  rareAppActions,
  savedViewActions,
  subjectActions,
  navigateAction,
  topicPaletteActions,
  appActions,
} from './palette-actions.ts'
import type { Action } from './palette-actions.ts'
import { linkedPage } from '../pages/page-links.ts'
import { ConfirmSend, savedRecordActions } from './saved-record-actions.tsx'
import { texts } from '../texts.ts'
import { bestFirst, narrowNames, preferOpen } from './word-match.ts'
import styles from './palette.module.css'
import { focusMainControl, returnFocus } from '../../widgets/input/focus.ts'

const words = texts.palette

/** Names shown per group. Typing narrows them down. */
const shownMax = 40

/** Opens pages and runs actions by name. */
export function Palette() {
  const isOpen = useOverlays(state => state.isPaletteOpen)
  const opener = useRef<Element | null>(null)
  // The action that was run, if it opened a page. That page then gets the focus instead of the opener.
  const opened = useRef<Action | null>(null)
  const run = (action: Action) => {
    const before = useTabs.getState()
    setPaletteOpen(false)
    action.run()
    opened.current = useTabs.getState() === before ? null : action
  }
  return (
    <Radix.Root open={isOpen} onOpenChange={setPaletteOpen}>
      <Radix.Portal>
        <Radix.Content
          className={styles.palette}
          aria-describedby={undefined}
          onOpenAutoFocus={() => {
            opener.current = document.activeElement
            opened.current = null
            prepareWorker()
          }}
          onCloseAutoFocus={() =>
            opened.current === null ? returnFocus(opener.current) : focusMainControl(opened.current.region)
          }
        >
          <Radix.Title className="visually-hidden">{words.label}</Radix.Title>
          <PaletteList onRun={run} />
        </Radix.Content>
      </Radix.Portal>
      <ConfirmSend />
    </Radix.Root>
  )
}

type ActionGroup = readonly [heading: string, actions: readonly Action[]]

/** The value by which `cmdk` identifies an item. */
const toItemValue = (heading: string, { label, hint }: Action): string => `${heading} ${label} ${hint}`.trim()

function findFirstValue(groups: readonly ActionGroup[]): string {
  for (const [heading, [first]] of groups) if (first !== undefined) return toItemValue(heading, first)
  return ''
}

/** Keeps the best match selected until the user selects another, even if a better match loads after the last keystroke. */
function useSelection(best: string) {
  const [other, setOther] = useState<string>()
  return { value: other ?? best, onValueChange: (value: string) => setOther(value === best || value === '' ? undefined : value) }
}

function PaletteList({ onRun }: { readonly onRun: (action: Action) => void }) {
  const [text, setText] = useState('')
  const recent = useRecentActions()
  const groups = usePaletteGroups(text)
  const connections = useConnections(state => state.connections)
  const link = linkedPage(text, connections, useCurrentConnection())
  // Recent pages are hidden during a search, because the other groups list them too.
  const all: readonly ActionGroup[] = text === '' ? [[words.recent, recent], ...groups] : bestFirst(groups, text)
  const shown: readonly ActionGroup[] = link === undefined ? all : [[words.link, [linkAction(link)]]]
  const selection = useSelection(findFirstValue(shown))
  return (
    <Command shouldFilter={false} label={words.label} {...selection}>
      <Command.Input value={text} onValueChange={setText} placeholder={texts.tools.palette} />
      <Command.List>
        <Command.Empty>{words.nothing}</Command.Empty>
        {shown.map(([heading, found]) =>
          found.length === 0 ? null : (
            <Command.Group key={heading} heading={found.length > shownMax ? words.capped(heading, shownMax) : heading}>
              {found.slice(0, shownMax).map(action => (
                <Command.Item
                  key={`${action.label} ${action.hint}`}
                  value={toItemValue(heading, action)}
                  onSelect={() => onRun(action)}
                >
                  <span className="cut">{action.label}</span>
                  {action.isFavourite === true && <Star size={12} fill="currentColor" className="warn" aria-hidden />}
                  <span className="grow" />
                  <span className={`faint cut ${styles.paletteHint}`}>{action.hint}</span>
                </Command.Item>
              ))}
            </Command.Group>
          ),
        )}
      </Command.List>
    </Command>
  )
}

/** The recent pages without the active one. */
function useRecentActions(): readonly Action[] {
  const [recent] = useRemembered(recentKey, noneYet, isRecentList)
  const activeId = useTabs(state => state.activeId)
  const connections = useConnections(state => state.connections)
  return recentPages(recent).flatMap(route => {
    const connection = 'connection' in route ? connections.find(({ id }) => id === route.connection) : undefined
    const isConnectionGone = 'connection' in route && connection === undefined
    if (routeId(route) === activeId || isConnectionGone) return []
    const hints = [isNamed(route) ? words[route.kind] : undefined, connection?.name]
    return [{ label: pageTitle(route), hint: hints.filter(Boolean).join(' · '), run: () => openPage(route) }]
  })
}
const noneYet: string[] = []
const isNamed = (route: Route): route is Extract<Route, { kind: 'topic' | 'group' | 'subject' | 'connector' }> =>
  ['topic', 'group', 'subject', 'connector'].includes(route.kind)

/** Everything that the palette can open or run. Actions for individual topics, groups and connectors are listed only during a search. */
function usePaletteGroups(text: string): readonly ActionGroup[] {
  const isTyping = text !== ''
  const route = useTabs(({ tabs, activeId }) => tabs.find(tab => tab.id === activeId)?.route)
  const connection = useCurrentConnection()
  const connections = useConnections(state => state.connections)
  const view = connections.find(({ id }) => id === connection)
  const marks = useTopicMarks(connection)
  const { topics, groups, subjects } = useNamedPages(connection, marks)
  const connectors = useCall('connect.list', view?.connect ? { connection: view.id } : null).data?.connectors ?? []
  const saved = useLatest('saved.watch', undefined).data
  const [buttons] = useState(pageButtons)
  const target = useClusterContext(connection)
  if (connection === null || view === undefined || target === undefined)
    return [
      [words.goTo, pageLinks(undefined)],
      [words.actions, [...appActions, ...rareAppActions]],
    ]
  const clusters = connections
    .filter(one => one !== view)
    .map(one => navigateAction({ label: one.name, hint: one.bootstrap.join(', ') }, { kind: 'overview', connection: one.id }))
  const actions = [...commonActions(target), ...appActions, ...(isTyping ? [...otherActions(target), ...rareAppActions] : [])]
  const destinations: readonly ActionGroup[] = [
    [words.topics, topics.links],
    [words.views, savedViewActions(saved, connection, topics.names, route)],
    [words.groups, groups.links],
    [words.subjects, subjects.links],
    [
      words.connectors,
      connectors.map(({ name }) =>
        navigateAction({ label: name, hint: words.connector }, { kind: 'connector', connection, connector: name, view: 'tasks' }),
      ),
    ],
    [words.goTo, [...pageLinks(view), ...clusters]],
    [words.actions, actions],
  ]
  if (!isTyping) return destinations
  const ordered = preferOpen(topics.names, route?.kind === 'topic' ? route.topic : undefined, text)
  const listActions = (names: readonly string[], build: (name: string) => Action[]) =>
    narrowNames(names, build(''), text, shownMax + 1).flatMap(build)
  return [
    ...destinations,
    [words.actionsOfTopics, listActions(ordered, name => topicPaletteActions(target, name, marks.favourites.has(name)))],
    [words.actionsOfGroups, listActions(groups.names, group => groupActions(target, group))],
    [words.actionsOfSubjects, listActions(subjects.names, subject => subjectActions(target, subject))],
    [words.actionsOfConnectors, connectors.flatMap(connector => connectorActions(target, connector))],
    [texts.savedRecords.title, savedRecordActions(saved, view)],
    [words.onThisPage, buttons.filter(button => !actions.some(({ label }) => label === button.label))],
  ]
}

interface NamedPages {
  readonly names: readonly string[]
  readonly links: readonly Action[]
}

/** The cluster's topics, groups and subjects. There may be tens of thousands, so they are not rebuilt at every keystroke. */
function useNamedPages(current: string | null, marks: Marks): Record<'topics' | 'groups' | 'subjects', NamedPages> {
  const connection = current ?? ''
  const topics = useTopicSummaries(current)
  const topicNames = useTopicNames(current)
  const groups = useGroupNames(current)
  const subjects = useCall('registry.subjects', current === null ? null : { connection }).data
  return {
    topics: useMemo(
      () => ({ names: topicNames, links: topicLinks(connection, topics ?? [], marks) }),
      [connection, topics, topicNames, marks],
    ),
    groups: useMemo(() => linkNames(groups, words.group, group => ({ kind: 'group', connection, group })), [connection, groups]),
    subjects: useMemo(
      () => linkNames(subjects ?? [], words.subject, subject => ({ kind: 'subject', connection, subject })),
      [connection, subjects],
    ),
  }
}

const linkNames = (names: readonly string[], hint: string, toRoute: (name: string) => Route): NamedPages => ({
  names,
  links: names.map(label => ({ label, hint, run: () => openPage(toRoute(label)) })),
})

function useClusterContext(connection: string | null): ClusterContext | undefined {
  const view = useConnection(connection ?? '')
  const local = useLocalOf(connection ?? '')
  const security = useCall('local.security', view?.kind === 'local' ? {} : null)
  const isSecurityKnown = security.data !== undefined || security.failure !== undefined
  const isSecured = isSecurityKnown ? Boolean(security.data) : undefined
  const isWritable = view?.readOnly === false
  const shop = useLatest('sampleShop.watch', isWritable ? { connection: view.id } : null).data
  const snapshots = useLatest('snapshots.watch', view?.kind === 'local' ? undefined : null).data ?? []
  if (view === undefined) return undefined
  const hasConnect = Boolean(view.connect)
  const hasRegistry = Boolean(view.registry)
  return { connection: view.id, isWritable, local, isSecured, hasConnect, hasRegistry, shop, snapshots }
}

/** Lists favourites first and internal topics last. A topic's note is its hint, which makes the note searchable. */
function topicLinks(connection: string, topics: readonly TopicSummary[], { favourites, notes }: Marks): Action[] {
  const rank = ({ name, internal }: TopicSummary) => {
    if (favourites.has(name)) return 0
    return internal ? 2 : 1
  }
  return topics
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ name }) => ({
      label: name,
      hint: notes.get(name) ?? words.topic,
      run: () => openPage({ kind: 'topic', connection, topic: name, view: 'messages' }),
      isFavourite: favourites.has(name),
    }))
}
