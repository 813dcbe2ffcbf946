import { useState } from 'react'
import { Command } from 'cmdk'
import { Star } from 'lucide-react'
import { Dialog as Radix } from 'radix-ui'
import type { TopicSummary } from '../../src-main/contract/views/topics.ts'
import { useCall } from '../bridge/use-call.ts'
import { useTopicSummaries } from '../bridge/use-topics.ts'
import { useRemembered } from '../preferences/use-remembered.ts'
import { useConnections } from '../common/connections.ts'
import { useTopicMarks, type Marks } from '../common/topic-marks.ts'
import { routeId, pageTitle } from '../navigation/route.ts'
import { pageOf, pagesAt } from '../navigation/pages.ts'
import type { Route } from '../navigation/pages.ts'
import { isRecentList, recentKey, recentPages } from '../navigation/recent-pages.ts'
import { openPage, useTabs } from '../navigation/tabs.ts'
import { useCurrentConnection } from './current-connection.ts'
import { setPaletteOpen, useOverlays } from './overlays.ts'
import {
  clusterActions,
  connectorActions,
  groupActions,
  linkAction,
  pageButtons,
  to,
  topicPaletteActions,
  windowActions,
} from './palette-actions.ts'
import type { Action } from './palette-actions.ts'
import { linkedPage } from './page-links.ts'
import { texts } from './texts.ts'
import { matchRank } from './word-match.ts'
import styles from './palette.module.css'

const words = texts.palette

/** Names shown per group. Typing narrows them down. */
const shownMax = 40

/** Opens pages and runs actions by name. */
export function Palette() {
  const isOpen = useOverlays(state => state.isPaletteOpen)
  return (
    <Radix.Root open={isOpen} onOpenChange={setPaletteOpen}>
      <Radix.Portal>
        <Radix.Content className={styles.palette} aria-describedby={undefined}>
          <Radix.Title className="visually-hidden">{words.label}</Radix.Title>
          <PaletteList />
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  )
}

type ActionGroup = readonly [heading: string, actions: readonly Action[]]

function PaletteList() {
  const [text, setText] = useState('')
  const recent = useRecentActions()
  const groups = usePaletteGroups(text !== '')
  const connections = useConnections(state => state.connections)
  const link = linkedPage(text, connections, useCurrentConnection())
  // Recent pages are hidden while somebody types, because the groups list them too.
  const all: readonly ActionGroup[] = text === '' ? [[words.recent, recent], ...groups] : groups
  const shown: readonly ActionGroup[] =
    link === undefined
      ? all.map(([heading, actions]) => [heading, matching(actions, text).slice(0, shownMax)])
      : [[words.link, [linkAction(link)]]]
  return (
    <Command shouldFilter={false} label={words.label}>
      <Command.Input value={text} onValueChange={setText} placeholder={texts.tools.palette} />
      <Command.List>
        <Command.Empty>{words.nothing}</Command.Empty>
        {shown.map(([heading, found]) =>
          found.length === 0 ? null : (
            <Command.Group key={heading} heading={heading}>
              {found.map(action => (
                <Command.Item
                  key={`${action.label} ${action.hint}`}
                  value={`${heading} ${action.label} ${action.hint}`}
                  onSelect={() => {
                    setPaletteOpen(false)
                    action.run()
                  }}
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

/** The actions that have every word of the text, the best ones first. */
function matching(actions: readonly Action[], text: string): readonly Action[] {
  if (text.trim() === '') return actions
  const ranked = actions.flatMap(action => {
    const rank = matchRank(action.label, text, action.hint)
    return rank === undefined ? [] : [{ action, rank }]
  })
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ action }) => action)
}

/** The recent pages without the active one. */
function useRecentActions(): readonly Action[] {
  const [recent] = useRemembered(recentKey, noneYet, isRecentList)
  const activeId = useTabs(state => state.activeId)
  const connections = useConnections(state => state.connections)
  return recentPages(recent).flatMap(route => {
    const connection = 'connection' in route ? connections.find(({ id }) => id === route.connection) : undefined
    if (routeId(route) === activeId || ('connection' in route && connection === undefined)) return []
    const hints = [isNamed(route) ? words[route.kind] : undefined, connection?.name]
    return [{ label: pageTitle(route), hint: hints.filter(Boolean).join(' · '), run: () => openPage(route) }]
  })
}
const noneYet: string[] = []
const isNamed = (route: Route): route is Extract<Route, { kind: 'topic' | 'group' | 'subject' | 'connector' }> =>
  ['topic', 'group', 'subject', 'connector'].includes(route.kind)

const listed = ['first', 'topics', 'groups', 'inside', 'window'] as const

/** All that can be opened or done by name. What there is for each topic, group and connector is only listed once somebody types. */
function usePaletteGroups(isTyping: boolean): readonly ActionGroup[] {
  const connection = useCurrentConnection()
  const connections = useConnections(state => state.connections)
  const view = connections.find(({ id }) => id === connection)
  const topics = useTopicSummaries(connection) ?? []
  const marks = useTopicMarks(connection)
  const groups = useCall('groups.list', connection === null ? null : { connection }).data?.groups ?? []
  const subjects = useCall('registry.subjects', connection === null ? null : { connection }).data ?? []
  const connectors = useCall('connect.list', view?.connect ? { connection: view.id } : null).data?.connectors ?? []
  const [buttons] = useState(pageButtons)
  if (connection === null)
    return [
      [words.goTo, pagesAt('window', '', false).map(toPage)],
      [words.actions, windowActions],
    ]
  const target = { connection, isLocal: view?.kind === 'local', isWritable: view?.readOnly === false }
  const clusters = connections
    .filter(one => one !== view)
    .map(one => to(one.name, one.bootstrap.join(', '), { kind: 'overview', connection: one.id }))
  const actions = [...clusterActions(target, Boolean(view?.connect)), ...windowActions]
  const places: readonly ActionGroup[] = [
    [words.topics, topicPlaces(connection, topics, marks)],
    [words.groups, groups.map(({ group }) => to(group, words.group, { kind: 'group', connection, group }))],
    [words.subjects, subjects.map(subject => to(subject, words.subject, { kind: 'subject', connection, subject }))],
    [
      words.connectors,
      connectors.map(({ name }) => to(name, words.connector, { kind: 'connector', connection, connector: name, view: 'tasks' })),
    ],
    [words.goTo, [...listed.flatMap(place => pagesAt(place, connection, view?.kind !== 'foreign')).map(toPage), ...clusters]],
    [words.actions, actions],
  ]
  if (!isTyping) return places
  return [
    ...places,
    [
      words.actionsOfTopics,
      topics.flatMap(({ name, internal }) => (internal ? [] : topicPaletteActions(target, name, marks.favourites.has(name)))),
    ],
    [words.actionsOfGroups, groups.flatMap(({ group }) => groupActions(target, group))],
    [words.actionsOfConnectors, connectors.flatMap(connector => connectorActions(target, connector))],
    [words.onThisPage, buttons.filter(button => !actions.some(({ label }) => label === button.label))],
  ]
}

const toPage = (route: Route): Action => to(pageOf(route.kind).title, pageOf(route.kind).words, route)

/** Favourites first, internal topics last. A note is the hint, so its words find the topic. */
function topicPlaces(connection: string, topics: readonly TopicSummary[], { favourites, notes }: Marks): Action[] {
  const rank = ({ name, internal }: TopicSummary) => (favourites.has(name) ? 0 : internal ? 2 : 1)
  return topics
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ name }) => ({
      ...to(name, notes.get(name) ?? words.topic, { kind: 'topic', connection, topic: name, view: 'messages' }),
      isFavourite: favourites.has(name),
    }))
}
