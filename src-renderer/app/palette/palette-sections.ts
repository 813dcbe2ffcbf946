// Collects what the command palette offers, grouped into sections: the current cluster's topics, groups, subjects and connectors,
// the app's pages, and actions. The items are not yet filtered by the typed text.
import { useMemo, useState } from 'react'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { TopicSummary } from '../../../src-main/contract/views/topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroupNames } from '../../bridge/use-groups.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useTopicNames, useTopicSummaries } from '../../bridge/use-topics.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { useConnection, useConnections } from '../../common/cluster/connections.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import { useTopicMarks, type Marks } from '../../common/topics/topic-marks.ts'
import { routeId, pageTitle } from '../../navigation/route.ts'
import type { Route } from '../../navigation/pages.ts'
import { isRecentList, recentKey, recentPages } from '../../navigation/recent-pages.ts'
import { openPage, useTabs } from '../../navigation/tabs.ts'
import { otherActions, commonActions, type ClusterContext } from './cluster-actions.ts'
import { useCurrentConnection } from '../current-connection.ts'
import {
  type Action,
  connectorActions,
  groupActions,
  pageButtons,
  pageLinks,
  rareAppActions,
  savedViewActions,
  subjectActions,
  navigateAction,
  topicPaletteActions,
  appActions,
} from './palette-actions.ts'
import { savedRecordActions } from './saved-record-actions.tsx'
import { texts } from '../texts.ts'
import { narrowNames, preferOpen } from './word-match.ts'

const paletteTexts = texts.palette

/** How many items are shown under each heading. Typing narrows them down. */
export const itemsPerSectionMax = 40

/** Opens a stream that takes no input. Passing null instead keeps a stream closed, or skips a call. */
const noInput = undefined

/** A heading of the palette with the items below it. */
export type PaletteSection = readonly [heading: string, actions: readonly Action[]]

/** Returns the sections for the typed text. Rare actions, and those for a single topic, group and so on, appear only during a search. */
export function usePaletteSections(text: string): readonly PaletteSection[] {
  const activeRoute = useTabs(({ tabs, activeId }) => tabs.find(tab => tab.id === activeId)?.route)
  const connection = useCurrentConnection()
  const connections = useConnections(state => state.connections)
  const connectionView = connections.find(({ id }) => id === connection)
  const topicMarks = useTopicMarks(connection)
  const { topics, groups, subjects } = useNamedPages(connection, topicMarks)
  const connectors = useConnectors(connectionView)
  const saved = useLatest('saved.watch', noInput).data
  // The buttons of the current page are collected once, when the palette opens.
  const [buttons] = useState(pageButtons)
  const cluster = useClusterContext(connection)
  if (connection === null || connectionView === undefined || cluster === undefined) return listSectionsWithoutCluster()

  const isSearching = text !== ''
  const rareActions = isSearching ? [...otherActions(cluster), ...rareAppActions] : []
  const actions = [...commonActions(cluster), ...appActions, ...rareActions]
  const otherClusterLinks = connections.filter(other => other !== connectionView).map(linkToCluster)
  const mainSections: readonly PaletteSection[] = [
    [paletteTexts.topics, topics.links],
    [paletteTexts.views, savedViewActions(saved, connection, topics.names, activeRoute)],
    [paletteTexts.groups, groups.links],
    [paletteTexts.subjects, subjects.links],
    [paletteTexts.connectors, connectors.map(({ name }) => linkToConnector(connection, name))],
    [paletteTexts.goTo, [...pageLinks(connectionView), ...otherClusterLinks]],
    [paletteTexts.actions, actions],
  ]
  if (!isSearching) return mainSections

  const openTopic = activeRoute?.kind === 'topic' ? activeRoute.topic : undefined
  // The open topic comes first, so that its actions win among equally good matches.
  const topicNames = preferOpen(topics.names, openTopic, text)
  const buildTopicActions = (topic: string) => topicPaletteActions(cluster, topic, topicMarks.favourites.has(topic))
  const buttonsWithoutAction = buttons.filter(button => !actions.some(({ label }) => label === button.label))
  return [
    ...mainSections,
    [paletteTexts.actionsOfTopics, buildForBestMatches(topicNames, text, buildTopicActions)],
    [paletteTexts.actionsOfGroups, buildForBestMatches(groups.names, text, group => groupActions(cluster, group))],
    [paletteTexts.actionsOfSubjects, buildForBestMatches(subjects.names, text, subject => subjectActions(cluster, subject))],
    [paletteTexts.actionsOfConnectors, connectors.flatMap(connector => connectorActions(cluster, connector))],
    [texts.savedRecords.title, savedRecordActions(saved, connectionView)],
    [paletteTexts.onThisPage, buttonsWithoutAction],
  ]
}

const listSectionsWithoutCluster = (): readonly PaletteSection[] => [
  [paletteTexts.goTo, pageLinks(undefined)],
  [paletteTexts.actions, [...appActions, ...rareAppActions]],
]

const linkToCluster = ({ id, name, bootstrap }: ConnectionView): Action =>
  navigateAction({ label: name, hint: bootstrap.join(', ') }, { kind: 'overview', connection: id })

const linkToConnector = (connection: string, connector: string): Action =>
  navigateAction({ label: connector, hint: paletteTexts.connector }, { kind: 'connector', connection, connector, view: 'tasks' })

/** Builds the actions only for the names that match the text best, because building them for thousands of names is too slow. */
function buildForBestMatches(names: readonly string[], text: string, buildActions: (name: string) => Action[]): Action[] {
  // For the text `delete ord`, only `ord` has to occur in the name, because `delete` occurs in the label of an action.
  // To tell such words apart, `narrowNames` needs the labels alone, so the actions are built once for an empty name.
  const actionsWithoutName = buildActions('')
  // One name more than a section can show is kept, so that its heading can say that the list is cut off.
  const bestNames = narrowNames(names, actionsWithoutName, text, itemsPerSectionMax + 1)
  return bestNames.flatMap(buildActions)
}

function useConnectors(connectionView: ConnectionView | undefined) {
  const { data } = useCall('connect.list', connectionView?.connect ? { connection: connectionView.id } : null)
  return data?.connectors ?? []
}

/** The names of the topics, the groups or the subjects, and a link to the page of each. */
interface NamedPages {
  readonly names: readonly string[]
  readonly links: readonly Action[]
}

/** The cluster's topics, groups and subjects. There may be tens of thousands, so they are not rebuilt at every keystroke. */
function useNamedPages(currentConnection: string | null, marks: Marks): Record<'topics' | 'groups' | 'subjects', NamedPages> {
  // Without a connection, the lists are empty, so no link ever gets this empty id.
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
  const localCluster = useLocalOf(connection ?? '')
  const security = useCall('local.security', connectionView?.kind === 'local' ? {} : null)
  // `isSecured` is undefined while the response is pending, and for a remote cluster.
  const isSecurityKnown = security.data !== undefined || security.failure !== undefined
  const isSecured = isSecurityKnown ? Boolean(security.data) : undefined
  const isWritable = connectionView?.readOnly === false
  const sampleShop = useLatest('sampleShop.watch', isWritable ? { connection: connectionView.id } : null).data
  const snapshots = useLatest('snapshots.watch', connectionView?.kind === 'local' ? noInput : null).data ?? []
  if (connectionView === undefined) return undefined
  const hasConnect = Boolean(connectionView.connect)
  const hasRegistry = Boolean(connectionView.registry)
  return {
    connection: connectionView.id,
    isWritable,
    local: localCluster,
    isSecured,
    hasConnect,
    hasRegistry,
    shop: sampleShop,
    snapshots,
  }
}

/** Lists favourites first and internal topics last. The user's note on a topic is shown as the item's hint, where it can be searched. */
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

/** The recent pages without the active one. */
export function useRecentActions(): readonly Action[] {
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
