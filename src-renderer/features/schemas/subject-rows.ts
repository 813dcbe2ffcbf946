import { topicOfSubject, type SubjectTopic } from '../../../src-main/shared/subject-topics.ts'
import type { SchemaType, SubjectResult, SubjectSummary, SubjectList } from '../../../src-main/contract/views/registry.ts'

/** A row in the table of a schema registry's subjects. */
export interface SubjectRow {
  readonly subject: string
  readonly isDeleted: boolean
  /** The existing topic that the subject is named after, if any. */
  readonly topic: SubjectTopic | undefined
  /** Undefined until the summary has loaded, or if loading failed. */
  readonly summary: SubjectSummary | undefined
  /** Why the summary could not be loaded. */
  readonly problem: string | undefined
  /** The subject's compatibility level, or else the registry's default. Null while unknown. */
  readonly level: string | null
}

interface SubjectData {
  readonly rows: readonly SubjectRow[]
  /** The registry's default compatibility level. */
  readonly level: string | null
  readonly summaries: ReadonlyMap<string, SubjectResult>
  /** Only subjects of this schema type are shown. Null means any type. */
  readonly type: SchemaType | null
}

/** Builds rows from the subject names alone, before any summaries have loaded. */
export const buildSubjectRows = (subjects: SubjectList['subjects'], topics: ReadonlySet<string>): readonly SubjectRow[] =>
  subjects.map(({ subject, isDeleted }) => ({
    subject,
    isDeleted,
    summary: undefined,
    problem: undefined,
    level: null,
    topic: topicOfSubject(subject, name => topics.has(name)),
  }))

/** Adds the summaries loaded so far, and filters by type. Rows without a summary keep their identity, which keeps long lists fast. */
export const addSummaries = ({ rows, level, summaries, type }: SubjectData): readonly SubjectRow[] =>
  rows.flatMap(row => {
    const hasNoTypeFilter = type === null
    const result = summaries.get(row.subject)
    // Without a summary the type is unknown, so a type filter hides the row.
    if (result === undefined) return hasNoTypeFilter ? [row] : []
    if ('problem' in result) return hasNoTypeFilter ? [{ ...row, problem: result.problem }] : []
    return hasNoTypeFilter || result.type === type ? [{ ...row, summary: result, level: result.level ?? level }] : []
  })
