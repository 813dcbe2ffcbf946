import { useRef, useState, type ReactNode } from 'react'
import type { NamedOutcome } from '../../../src-main/contract/views/topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useMayBeLimited } from '../../common/cluster/connections.ts'
import { recordsText, sumRecordCounts } from '../../common/topics/topic-amounts.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { formatList } from '../../../src-main/shared/text/lists.ts'
import type { TopicRow } from './list/topic-rows.ts'
import styles from './topics.module.css'
import { texts } from './texts.ts'
import { staleAfterMs } from './list/updated-column.tsx'

export interface TopicsDialogProps {
  readonly connection: string
  readonly rows: readonly TopicRow[]
  readonly onClose: () => void
  /** Called if the action succeeded for all topics. */
  readonly onDone?: (() => void) | undefined
}

interface ConfirmTopicsProps extends TopicsDialogProps {
  /** The texts for the action, which is either deleting or emptying. */
  readonly words: typeof texts.deletion | typeof texts.emptying
  readonly run: (title: string, topics: readonly string[]) => Promise<readonly NamedOutcome[]>
  /** A warning about some of the topics. */
  readonly warning?: ReactNode
}

/** Longer names would not fit on a button. */
const actionNameMax = 40

/** Confirms an action that deletes topics' records. If it fails for some topics, the dialog then shows the result for each. */
export function ConfirmTopicsDialog({ connection, rows, onClose, onDone, words: actionWords, run, warning }: ConfirmTopicsProps) {
  const [outcomes, setOutcomes] = useState<readonly NamedOutcome[] | null>(null)
  const hasFailures = useRef(false)
  // `ConfirmDialog` calls this as soon as the action has finished. After a failure, the dialog must stay open to show the outcomes.
  const closeUnlessFailed = () => {
    if (!hasFailures.current) onClose()
  }
  const names = rows.map(row => row.topic.name)
  // The topic's name, or a count such as `3 topics`.
  const topicsText = names.length === 1 ? (names[0] ?? '') : plural(names.length, 'topic')
  const runAll = async () => {
    const results = await run(actionWords.task(topicsText), names)
    if (results.some(outcome => outcome.error !== null)) {
      hasFailures.current = true
      setOutcomes(results)
    } else {
      showToast({ level: 'info', title: actionWords.done(topicsText), detail: '' })
      onDone?.()
    }
  }
  if (outcomes !== null)
    return (
      <OutcomesDialog title={actionWords.titleMany} successLabel={actionWords.outcome} outcomes={outcomes} onClose={onClose} />
    )
  return (
    <ConfirmDialog
      title={names.length === 1 ? actionWords.title : actionWords.titleMany}
      isOpen
      onClose={closeUnlessFailed}
      action={topicsText.length > actionNameMax ? actionWords.actionShort : actionWords.action(topicsText)}
      typeToConfirm={names.length === 1 ? topicsText : actionWords.typed(topicsText)}
      run={runAll}
    >
      <div className={styles.paragraphs}>
        <p>{actionWords.effect(topicsText, describeLostRecords(rows))}</p>
        {warning}
        <DataLoss connection={connection} rows={rows} />
      </div>
    </ConfirmDialog>
  )
}

const lossWords = texts.loss

/** The most topics to list. */
const listedMax = 200
const namedGroupsMax = 10
const ageRefreshMs = 5_000

/** Shows what will be lost: each topic's records, and the groups that consume it. */
function DataLoss({ connection, rows }: { readonly connection: string; readonly rows: readonly TopicRow[] }) {
  const listedRows = rows.slice(0, listedMax)
  const { data, failure } = useCall('topics.checkConsumers', { connection, topics: listedRows.map(row => row.topic.name) })
  const groupsByTopic = new Map(data?.topics.map(it => [it.topic, it.groups]))
  const mayHaveHiddenGroups = useMayBeLimited(connection)
  const noGroupsText = mayHaveHiddenGroups ? lossWords.noVisibleGroups : lossWords.noGroups
  const describeConsumers = (groups: readonly string[] | undefined): string => {
    if (groups === undefined) return failure === undefined ? lossWords.checking : lossWords.consumersUnknown
    if (groups.length > 0) return lossWords.consumedBy(formatList(groups, namedGroupsMax))
    const wereAllGroupsChecked = data?.incomplete === undefined
    return wereAllGroupsChecked ? noGroupsText : lossWords.noneFound
  }
  const nowMs = useNow(ageRefreshMs)
  // In a large cluster, a record count may date from an earlier poll.
  const oldestCountAgeMs = rows.reduce((max, { topic }) => Math.max(max, nowMs - (topic.asOfMs ?? nowMs)), 0)
  return (
    <>
      <div className={styles.list} tabIndex={-1}>
        {listedRows.map(({ topic }) => (
          <div key={topic.name} className={styles.listRow}>
            <span className={styles.name}>{topic.name}</span>
            <span>{recordsText(topic)}</span>
            <span className="muted">{describeConsumers(groupsByTopic.get(topic.name))}</span>
          </div>
        ))}
        {rows.length > listedMax && <div className={styles.listRow}>{lossWords.more(rows.length - listedMax)}</div>}
      </div>
      {data?.incomplete !== undefined && <p className="warn">{data.incomplete}</p>}
      {oldestCountAgeMs >= staleAfterMs && <p className="muted">{lossWords.oldCounts(formatDuration(oldestCountAgeMs))}</p>}
    </>
  )
}

/** Formats the total of the known record counts, prefixed with `at least` if some are unknown. */
function describeLostRecords(rows: readonly TopicRow[]): string {
  const countedTopics = rows.map(row => row.topic).filter(topic => topic.records !== null)
  const sum = sumRecordCounts(countedTopics)
  if (countedTopics.length === rows.length) return recordsText(sum)
  // Compaction and transactions leave gaps in the offsets. The sum may then be too high, so it cannot be shown as "at least".
  return sum.hasGaps ? lossWords.unknownCount : lossWords.atLeast(recordsText(sum))
}

interface OutcomesDialogProps {
  readonly title: string
  /** `deleted` or `emptied`. */
  readonly successLabel: string
  readonly outcomes: readonly NamedOutcome[]
  readonly onClose: () => void
}

/** Shows the result for each topic, failures first. */
function OutcomesDialog({ title, successLabel, outcomes, onClose }: OutcomesDialogProps) {
  const failures = outcomes.filter(outcome => outcome.error !== null)
  const successes = outcomes.filter(outcome => outcome.error === null)
  return (
    <Dialog
      title={title}
      isOpen
      onClose={onClose}
      note={<span className="muted">{lossWords.result(successes.length, successLabel, failures.length)}</span>}
      actions={<Button onClick={onClose}>{lossWords.close}</Button>}
    >
      <div className={styles.list} tabIndex={-1}>
        {[...failures, ...successes].slice(0, listedMax).map(outcome => (
          <div key={outcome.name} className={styles.listRow}>
            <span className={styles.name}>{outcome.name}</span>
            <Status tone={outcome.error === null ? 'good' : 'bad'}>{outcome.error ?? successLabel}</Status>
            {outcome.message !== null && <span className="muted">{outcome.message}</span>}
          </div>
        ))}
      </div>
    </Dialog>
  )
}
