// The banners and empty states of the Keys view, which lists the newest record of each key in a topic.
import type { KeysProgress } from '../../../../src-main/contract/views/keys.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Banner, EmptyState } from '../../../widgets/display/states.tsx'
import type { RemovalCause } from './keys-sentence.ts'
import { texts } from './texts.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { CoverageNotice } from '../../../common/records/coverage-notice.tsx'

export interface KeyNotesProps {
  readonly connection: string
  /** The state of the scan. Its `leftOut` counts the records whose keys did not fit into memory. */
  readonly progress: KeysProgress
  /** Whether compaction or retention may have removed values of the earlier time that is shown or compared. Null if neither has. */
  readonly removal: RemovalCause | null
  /** The text in the search box. */
  readonly find: string
  /** Scans the topic again, and keeps only the keys that contain that text, so that they fit. */
  readonly onReadFound: () => void
  readonly onRetry: () => void
}

/** Why the list may be incomplete, and what to do about it. */
export function KeyNotes({ connection, progress, removal, find, onReadFound, onRetry }: KeyNotesProps) {
  const remedy = find === '' ? texts.notes.typeFirst : <Button onClick={onReadFound}>{texts.notes.onlyFound(find)}</Button>
  return (
    <>
      <CoverageNotice
        connection={connection}
        coverage={progress.coverage}
        onRetry={onRetry}
        actions={progress.leftOut > 0 && remedy}
      />
      {removal !== null && <Banner tone="info">{texts.notes.removed[removal]}</Banner>}
    </>
  )
}

interface NoKeysProps {
  readonly connection: string
  readonly topic: string
  readonly progress: KeysProgress | null
  /** Whether the keys of an earlier time are shown. */
  readonly isPast: boolean
  /** Whether two points in time are compared. */
  readonly isCompared: boolean
  /** Whether a query has been submitted. */
  readonly isFiltered: boolean
  /** The text in the search box. Until it is submitted, it is only searched for in keys. */
  readonly find: string
  /** The rows for the current query have not arrived yet. */
  readonly isWaiting: boolean
}

/** Explains why the list is empty. */
export function NoKeys({ connection, topic, progress, isPast, isCompared, isFiltered, find, isWaiting }: NoKeysProps) {
  if (progress?.isDone !== true || isWaiting) return <EmptyState title={texts.empty.reading} />
  if (hasNoKeys(progress))
    return (
      <EmptyState
        title={texts.empty.noKeys}
        actions={
          <Button onClick={() => openPage({ kind: 'topic', connection, topic, view: 'messages' })}>{texts.empty.messages}</Button>
        }
      >
        {texts.empty.noKeysHint(progress.records)}
      </EmptyState>
    )
  if (progress.records === 0 && isPast) return <EmptyState title={texts.empty.atMoment}>{texts.empty.atMomentHint}</EmptyState>
  if (progress.records === 0) return <EmptyState title={texts.empty.topic(topic)}>{texts.empty.topicHint}</EmptyState>
  if (find !== '') return <EmptyState title={texts.empty.pressEnter}>{texts.empty.noKeyWith(find)}</EmptyState>
  if (isCompared && !isFiltered) return <EmptyState title={texts.empty.noChange} />
  return <EmptyState title={texts.empty.noMatch}>{isFiltered && texts.empty.noMatchHint}</EmptyState>
}

/** Whether all records have a null key. The table would then show just one row per partition. */
export const hasNoKeys = ({ isDone, records, withoutKey }: KeysProgress): boolean =>
  isDone && records > 0 && withoutKey === records
