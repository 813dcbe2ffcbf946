import { topicOfSubject, type SubjectTopic } from '../../../src-main/shared/subject-topics.ts'
import type { SchemaType, SubjectResult, SubjectSummary, SubjectList } from '../../../src-main/contract/views/registry.ts'

export interface SubjectRow {
  readonly subject: string
  readonly isDeleted: boolean
  readonly topic: SubjectTopic | undefined
  /** Undefined until the summary has loaded, or if loading failed. */
  readonly summary: SubjectSummary | undefined
  readonly problem: string | undefined
  /** The subject's compatibility level, or else the registry's default. Null while unknown. */
  readonly level: string | null
}

interface SubjectData {
  readonly rows: readonly SubjectRow[]
  /** The registry's default compatibility level. */
  readonly level: string | null
  readonly summaries: ReadonlyMap<string, SubjectResult>
  /** Null means any type. */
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
    const result = summaries.get(row.subject)
    if (result === undefined) return type === null ? [row] : []
    if ('problem' in result) return type === null ? [{ ...row, problem: result.problem }] : []
    return type === null || result.type === type ? [{ ...row, summary: result, level: result.level ?? level }] : []
  })
