// Builds the rows of a schema registry's subject list. A row starts with the subject's name. Its summary, which has details such as the
// schema type, is added once it has been loaded.
import { useEffect, useMemo } from 'react'
import type { SchemaType, SubjectList } from '../../../src-main/contract/views/registry.ts'
import { useIsActiveTab } from '../../bridge/active.ts'
import { useTopics } from '../../bridge/use-topics.ts'
import { addSummaries, buildSubjectRows, type SubjectRow } from './subject-rows.ts'
import { useSubjectSummaries, type LoadedSummaries } from './summary-loader.ts'

interface RowOptions {
  /** Null means any type. */
  readonly type: SchemaType | null
  /** Whether the summaries of all subjects are needed, not just those of visible rows. */
  readonly needsAllSummaries: boolean
}

interface SubjectRows {
  readonly rows: readonly SubjectRow[]
  /** Lets a row request its summary while it is visible. */
  readonly loader: LoadedSummaries['loader']
  /** The number of summaries loaded so far. */
  readonly summaryCount: number
}

export function useSubjectRows(
  connection: string,
  { subjects, level: defaultCompatibility }: SubjectList,
  { type, needsAllSummaries }: RowOptions,
): SubjectRows {
  const { loader, known: summaries } = useSubjectSummaries(connection)
  // Reload the summaries when the user returns to the tab.
  const isActive = useIsActiveTab()
  useEffect(() => {
    if (isActive) loader.refresh()
  }, [isActive, loader])
  useEffect(() => {
    if (needsAllSummaries) loader.requestAll(subjects.map(({ subject }) => subject))
  }, [needsAllSummaries, loader, subjects])
  // A row names its subject's topic, if that exists. Topics are polled every few seconds, but their names rarely change. Joining the names
  // into one string keeps the memoized rows valid.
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
