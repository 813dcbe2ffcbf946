// Supplies the command palette with the cluster's topics, groups and subjects, and with a link to the page of each.
import { useMemo } from 'react'
import type { TopicSummary } from '../../../src-main/contract/views/topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroupNames } from '../../bridge/use-groups.ts'
import { useTopicNames, useTopicSummaries } from '../../bridge/use-topics.ts'
import type { Marks } from '../../common/topics/topic-marks.ts'
import type { Route } from '../../navigation/pages.ts'
import { openPage } from '../../navigation/tabs.ts'
import { texts } from '../texts.ts'
import type { Action } from './palette-actions.ts'

const paletteTexts = texts.palette

/** The names of the topics, the groups or the subjects, and a link to the page of each. */
interface NamedPages {
  readonly names: readonly string[]
  readonly links: readonly Action[]
}

/** There may be tens of thousands of links, so they are not rebuilt at every keystroke. `marks` has the user's favourites and notes. */
export function useNamedPages(
  currentConnection: string | null,
  marks: Marks,
): Record<'topics' | 'groups' | 'subjects', NamedPages> {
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
