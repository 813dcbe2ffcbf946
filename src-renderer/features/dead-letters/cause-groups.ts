// Groups the records of a dead-letter topic by their cause, which is the exception that made them fail, and counts their replays.
// In the contract's field names, `letters` are dead-letter records. A replay has the state `sent` if it was acknowledged, and
// `perhaps` if it was not.
import { simpleClassName } from '../../../src-main/shared/text/stack-trace.ts'
import type { QueryDraft } from '../../../src-main/shared/query/query-text.ts'
import { matchesPreview, parseSearchTerms } from '../../../src-main/shared/text/text-search.ts'
import { otherCauses } from '../../../src-main/contract/views/dead-letters.ts'
import type { DeadLetterCause, DeadLetterRow, ReplayedRecords } from '../../../src-main/contract/views/dead-letters.ts'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import { texts } from './texts.ts'

/** The replay of each dead-letter record that has one, by the record's id. */
export type SentById = ReadonlyMap<string, ReplayedRecords>

export const sentById = (entries: readonly ReplayedRecords[]): SentById =>
  new Map(entries.flatMap(entry => entry.letters.map(id => [id, entry] as const)))

export interface CauseGroup extends DeadLetterCause {
  /** Newest first. */
  readonly letters: readonly DeadLetterRow[]
  /** How many of the records were replayed. */
  readonly sent: number
  /** How many replays were never acknowledged, and so may or may not have arrived. */
  readonly perhaps: number
}

/** Groups dead-letter records by cause, the most frequent cause first. */
export function groupByCause(
  causes: readonly DeadLetterCause[],
  records: readonly DeadLetterRow[],
  replaysById: SentById,
): CauseGroup[] {
  const byCause = new Map<string, DeadLetterRow[]>(causes.map(({ id }) => [id, []]))
  for (const record of records) byCause.get(record.cause)?.push(record)
  const groups = causes.map(cause => {
    const newestFirst = (byCause.get(cause.id) ?? []).sort((a, b) => b.atMs - a.atMs || b.offset - a.offset)
    const countReplays = (state: string) => newestFirst.filter(({ id }) => replaysById.get(id)?.state === state).length
    return { ...cause, letters: newestFirst, sent: countReplays('sent'), perhaps: countReplays('perhaps') }
  })
  return groups.sort((a, b) => b.letters.length - a.letters.length)
}

/** Keeps the records that have every word in their cause, or in the previews of their key and value. */
export function narrowGroups(groups: readonly CauseGroup[], search: QueryDraft, replaysById: SentById): readonly CauseGroup[] {
  const terms = parseSearchTerms({ ...search, byWords: true })
  if (terms.length === 0) return groups
  const records = groups.flatMap(group => {
    const termsNotInCause = terms.filter(term => !term.matchesText(causeText(group)))
    return group.letters.filter(({ key, value }) =>
      termsNotInCause.every(
        ({ matchesText }) => matchesPreview(matchesText, key ?? '') || matchesPreview(matchesText, value ?? ''),
      ),
    )
  })
  return groupByCause(groups, records, replaysById).filter(group => group.letters.length > 0)
}

export const countFailedAgain = (rows: readonly DeadLetterRow[]): number => rows.filter(row => row.replayOf !== undefined).length

export function causeText({ id, exception, message }: DeadLetterCause): string {
  if (id === otherCauses) return texts.causeList.others
  const text = [simpleClassName(exception), message].filter(Boolean).join(': ')
  return text === '' ? texts.causeList.unnamed : text
}

export function summarizeCauses(groups: readonly CauseGroup[]): Sentence {
  const sum = (count: (group: CauseGroup) => number) => groups.reduce((total, group) => total + count(group), 0)
  const recordCount = sum(it => it.letters.length)
  const replayedCount = sum(it => it.sent)
  const unconfirmedCount = sum(it => it.perhaps)
  const hasUnknownTopic = groups.some(({ topic }) => topic === null)
  const topics = hasUnknownTopic ? [] : [...new Set(groups.map(({ topic }) => topic ?? ''))]
  const hasOtherCauses = groups.some(({ id }) => id === otherCauses)
  const causes = texts.causes(groups.length, hasOtherCauses)
  const failedAgainCount = sum(it => countFailedAgain(it.letters))
  const details = [
    replayedCount > 0 && texts.sentSoFar(replayedCount, recordCount),
    failedAgainCount > 0 && texts.failedAgain(failedAgainCount),
    unconfirmedCount > 0 && texts.perhapsSent(unconfirmedCount),
  ]
  return {
    tone: replayedCount === recordCount ? 'good' : 'warn',
    main: texts.failed(recordCount, texts.fromTopics(topics), causes),
    rest: details.filter(Boolean).join(' '),
  }
}

const libraryFrame =
  /^(\.\.\. |Suppressed: |at (\S*\/)?(java|javax|jakarta|jdk|sun|kotlin|scala|reactor|io\.(micrometer|confluent|netty)|com\.fasterxml|tools\.jackson|org\.(apache|springframework|hibernate))\.)/

interface FrameRun {
  readonly isLibrary: boolean
  readonly lines: string[]
}

/** Splits a stack trace into runs of consecutive library frames and application frames. */
export function groupFrames(frames: readonly string[]): FrameRun[] {
  const runs: FrameRun[] = []
  for (const line of frames) {
    const isLibrary = libraryFrame.test(line)
    const current = runs.at(-1)
    if (current?.isLibrary === isLibrary) current.lines.push(line)
    else runs.push({ isLibrary, lines: [line] })
  }
  return runs
}
