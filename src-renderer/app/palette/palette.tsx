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

const paletteTexts = texts.palette

/** How many items are shown under each heading. Typing narrows them down. */
const itemsPerSectionMax = 40

/** Opens pages and runs actions by name. */
export function Palette() {
  const isOpen = useOverlays(state => state.isPaletteOpen)
  const opener = useRef<Element | null>(null)
  // The action that was run, if it opened a page. That page then gets the focus instead of the opener.
  const navigatedAction = useRef<Action | null>(null)
  const run = (action: Action) => {
    const tabsBefore = useTabs.getState()
    setPaletteOpen(false)
    action.run()
    const hasOpenedPage = useTabs.getState() !== tabsBefore
    navigatedAction.current = hasOpenedPage ? action : null
  }
  return (
    <Radix.Root open={isOpen} onOpenChange={setPaletteOpen}>
      <Radix.Portal>
        <Radix.Content
          className={styles.palette}
          aria-describedby={undefined}
          onOpenAutoFocus={() => {
            opener.current = document.activeElement
            navigatedAction.current = null
            prepareWorker()
          }}
          onCloseAutoFocus={() =>
            navigatedAction.current === null ? returnFocus(opener.current) : focusMainControl(navigatedAction.current.region)
          }
        >
          <Radix.Title className="visually-hidden">{paletteTexts.label}</Radix.Title>
          <PaletteList onRun={run} />
        </Radix.Content>
      </Radix.Portal>
      <ConfirmSend />
    </Radix.Root>
  )
}

/** A heading of the palette with the items below it. */
type Section = readonly [heading: string, actions: readonly Action[]]

/** The value by which `cmdk` identifies an item. */
const toItemValue = (heading: string, { label, hint }: Action): string => `${heading} ${label} ${hint}`.trim()

function findFirstValue(sections: readonly Section[]): string {
  for (const [heading, [first]] of sections) if (first !== undefined) return toItemValue(heading, first)
  return ''
}

/** Keeps the best match selected until the user selects another, even if a better match loads after the last keystroke. */
function useSelection(bestValue: string) {
  const [userValue, setUserValue] = useState<string>()
  return {
    value: userValue ?? bestValue,
    onValueChange: (value: string) => setUserValue(value === bestValue || value === '' ? undefined : value),
  }
}

function PaletteList({ onRun }: { readonly onRun: (action: Action) => void }) {
  const [text, setText] = useState('')
  const recentActions = useRecentActions()
  const sections = usePaletteSections(text)
  const connections = useConnections(state => state.connections)
  // The user may have pasted a link to a page.
  const link = linkedPage(text, connections, useCurrentConnection())
  // Recent pages are hidden during a search, because the other sections list them too.
  const matchingSections: readonly Section[] =
    text === '' ? [[paletteTexts.recent, recentActions], ...sections] : bestFirst(sections, text)
  const shownSections: readonly Section[] = link === undefined ? matchingSections : [[paletteTexts.link, [linkAction(link)]]]
  const selection = useSelection(findFirstValue(shownSections))
  return (
    <Command shouldFilter={false} label={paletteTexts.label} {...selection}>
      <Command.Input value={text} onValueChange={setText} placeholder={texts.tools.palette} />
      <Command.List>
        <Command.Empty>{paletteTexts.nothing}</Command.Empty>
        {shownSections.map(([heading, actions]) =>
          actions.length === 0 ? null : (
            <Command.Group
              key={heading}
              heading={actions.length > itemsPerSectionMax ? paletteTexts.capped(heading, itemsPerSectionMax) : heading}
            >
              {actions.slice(0, itemsPerSectionMax).map(action => (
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
  const [recent] = useRemembered(recentKey, noRecentPages, isRecentList)
  const activeId = useTabs(state => state.activeId)
  const connections = useConnections(state => state.connections)
  return recentPages(recent).flatMap(route => {
    const connection = 'connection' in route ? connections.find(({ id }) => id === route.connection) : undefined
    const isConnectionGone = 'connection' in route && connection === undefined
    if (routeId(route) === activeId || isConnectionGone) return []
    const hints = [isEntityPage(route) ? paletteTexts[route.kind] : undefined, connection?.name]
    return [{ label: pageTitle(route), hint: hints.filter(Boolean).join(' · '), run: () => openPage(route) }]
  })
}
const noRecentPages: string[] = []
/** Whether a page is titled with a name from the cluster, so that the hint has to say what kind of page it is. */
const isEntityPage = (route: Route): route is Extract<Route, { kind: 'topic' | 'group' | 'subject' | 'connector' }> =>
  ['topic', 'group', 'subject', 'connector'].includes(route.kind)

/** Everything that the palette can open or run. Actions for individual topics, groups and connectors are listed only during a search. */
function usePaletteSections(text: string): readonly Section[] {
  const isSearching = text !== ''
  const route = useTabs(({ tabs, activeId }) => tabs.find(tab => tab.id === activeId)?.route)
  const connection = useCurrentConnection()
  const connections = useConnections(state => state.connections)
  const connectionView = connections.find(({ id }) => id === connection)
  const topicMarks = useTopicMarks(connection)
  const { topics, groups: consumerGroups, subjects } = useNamedPages(connection, topicMarks)
  const connectors =
    useCall('connect.list', connectionView?.connect ? { connection: connectionView.id } : null).data?.connectors ?? []
  const saved = useLatest('saved.watch', undefined).data
  // The buttons of the current page are collected once, when the palette opens.
  const [buttons] = useState(pageButtons)
  const clusterContext = useClusterContext(connection)
  if (connection === null || connectionView === undefined || clusterContext === undefined)
    return [
      [paletteTexts.goTo, pageLinks(undefined)],
      [paletteTexts.actions, [...appActions, ...rareAppActions]],
    ]
  const otherClusterLinks = connections
    .filter(other => other !== connectionView)
    .map(other =>
      navigateAction({ label: other.name, hint: other.bootstrap.join(', ') }, { kind: 'overview', connection: other.id }),
    )
  const actions = [
    ...commonActions(clusterContext),
    ...appActions,
    ...(isSearching ? [...otherActions(clusterContext), ...rareAppActions] : []),
  ]
  const destinations: readonly Section[] = [
    [paletteTexts.topics, topics.links],
    [paletteTexts.views, savedViewActions(saved, connection, topics.names, route)],
    [paletteTexts.groups, consumerGroups.links],
    [paletteTexts.subjects, subjects.links],
    [
      paletteTexts.connectors,
      connectors.map(({ name }) =>
        navigateAction(
          { label: name, hint: paletteTexts.connector },
          { kind: 'connector', connection, connector: name, view: 'tasks' },
        ),
      ),
    ],
    [paletteTexts.goTo, [...pageLinks(connectionView), ...otherClusterLinks]],
    [paletteTexts.actions, actions],
  ]
  if (!isSearching) return destinations
  const orderedTopicNames = preferOpen(topics.names, route?.kind === 'topic' ? route.topic : undefined, text)
  // Builds the actions only for the names that match best. One extra name makes the heading show that the list is cut off.
  const listActions = (names: readonly string[], buildActions: (name: string) => Action[]) => {
    // The labels of these actions are searched together with each name.
    const actionsWithoutName = buildActions('')
    return narrowNames(names, actionsWithoutName, text, itemsPerSectionMax + 1).flatMap(buildActions)
  }
  return [
    ...destinations,
    [
      paletteTexts.actionsOfTopics,
      listActions(orderedTopicNames, name => topicPaletteActions(clusterContext, name, topicMarks.favourites.has(name))),
    ],
    [paletteTexts.actionsOfGroups, listActions(consumerGroups.names, group => groupActions(clusterContext, group))],
    [paletteTexts.actionsOfSubjects, listActions(subjects.names, subject => subjectActions(clusterContext, subject))],
    [paletteTexts.actionsOfConnectors, connectors.flatMap(connector => connectorActions(clusterContext, connector))],
    [texts.savedRecords.title, savedRecordActions(saved, connectionView)],
    [paletteTexts.onThisPage, buttons.filter(button => !actions.some(({ label }) => label === button.label))],
  ]
}

interface NamedPages {
  readonly names: readonly string[]
  readonly links: readonly Action[]
}

/** The cluster's topics, groups and subjects. There may be tens of thousands, so they are not rebuilt at every keystroke. */
function useNamedPages(currentConnection: string | null, marks: Marks): Record<'topics' | 'groups' | 'subjects', NamedPages> {
  const connection = currentConnection ?? ''
  const topics = useTopicSummaries(currentConnection)
  const topicNames = useTopicNames(currentConnection)
  const groups = useGroupNames(currentConnection)
  const subjects = useCall('registry.subjects', currentConnection === null ? null : { connection }).data
  return {
    topics: useMemo(
      () => ({ names: topicNames, links: topicLinks(connection, topics ?? [], marks) }),
      [connection, topics, topicNames, marks],
    ),
    groups: useMemo(
      () => linkNames(groups, paletteTexts.group, group => ({ kind: 'group', connection, group })),
      [connection, groups],
    ),
    subjects: useMemo(
      () => linkNames(subjects ?? [], paletteTexts.subject, subject => ({ kind: 'subject', connection, subject })),
      [connection, subjects],
    ),
  }
}

const linkNames = (names: readonly string[], hint: string, toRoute: (name: string) => Route): NamedPages => ({
  names,
  links: names.map(label => ({ label, hint, run: () => openPage(toRoute(label)) })),
})

/** Loads what decides which actions the cluster offers. Undefined if there is no such connection. */
function useClusterContext(connection: string | null): ClusterContext | undefined {
  const connectionView = useConnection(connection ?? '')
  const local = useLocalOf(connection ?? '')
  const security = useCall('local.security', connectionView?.kind === 'local' ? {} : null)
  const isSecurityKnown = security.data !== undefined || security.failure !== undefined
  const isSecured = isSecurityKnown ? Boolean(security.data) : undefined
  const isWritable = connectionView?.readOnly === false
  const shop = useLatest('sampleShop.watch', isWritable ? { connection: connectionView.id } : null).data
  const snapshots = useLatest('snapshots.watch', connectionView?.kind === 'local' ? undefined : null).data ?? []
  if (connectionView === undefined) return undefined
  const hasConnect = Boolean(connectionView.connect)
  const hasRegistry = Boolean(connectionView.registry)
  return { connection: connectionView.id, isWritable, local, isSecured, hasConnect, hasRegistry, shop, snapshots }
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
      hint: notes.get(name) ?? paletteTexts.topic,
      run: () => openPage({ kind: 'topic', connection, topic: name, view: 'messages' }),
      isFavourite: favourites.has(name),
    }))
}
