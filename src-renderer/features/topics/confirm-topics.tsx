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
import { toast } from '../../widgets/dialogs/toasts.ts'
import { formatList } from '../../../src-main/shared/text/lists.ts'
import type { TopicRow } from './list/topic-rows.ts'
import styles from './topics.module.css'
import { texts } from './texts.ts'
import { currentMs } from './list/updated-column.tsx'

export interface TopicsDialogProps {
  readonly connection: string
  readonly rows: readonly TopicRow[]
  readonly onClose: () => void
  /** Called if the action succeeded for all topics. */
  readonly onDone?: (() => void) | undefined
}

interface ConfirmTopicsProps extends TopicsDialogProps {
  readonly words: typeof texts.deletion | typeof texts.emptying
  readonly run: (title: string, topics: readonly string[]) => Promise<readonly NamedOutcome[]>
  /** A warning about some of the topics. */
  readonly warning?: ReactNode
}

/** Longer names would not fit on a button. */
const actionNameMax = 40

/** Confirms an action that deletes topics' records. If it fails for some topics, the dialog then shows the result for each. */
export function ConfirmTopicsDialog({ connection, rows, onClose, onDone, words, run, warning }: ConfirmTopicsProps) {
  const [outcomes, setOutcomes] = useState<readonly NamedOutcome[] | null>(null)
  // Keeps the dialog open to show which topics failed.
  const hasFailures = useRef(false)
  const names = rows.map(row => row.topic.name)
  const what = names.length === 1 ? (names[0] ?? '') : plural(names.length, 'topic')
  const runAll = async () => {
    const results = await run(words.task(what), names)
    if (results.some(outcome => outcome.error !== null)) {
      hasFailures.current = true
      setOutcomes(results)
    } else {
      toast({ level: 'info', title: words.done(what), detail: '' })
      onDone?.()
    }
  }
  if (outcomes !== null)
    return <OutcomesDialog title={words.titleMany} done={words.outcome} outcomes={outcomes} onClose={onClose} />
  return (
    <ConfirmDialog
      title={names.length === 1 ? words.title : words.titleMany}
      isOpen
      onClose={() => !hasFailures.current && onClose()}
      action={what.length > actionNameMax ? words.actionShort : words.action(what)}
      typeToConfirm={names.length === 1 ? what : words.typed(what)}
      run={runAll}
    >
      <div className={styles.paragraphs}>
        <p>{words.what(what, lossText(rows))}</p>
        {warning}
        <DataLoss connection={connection} rows={rows} />
      </div>
    </ConfirmDialog>
  )
}

const words = texts.loss

/** The most topics to list. */
const listedMax = 200

/** Shows what will be lost: each topic's records, and the groups that consume it. */
function DataLoss({ connection, rows }: { readonly connection: string; readonly rows: readonly TopicRow[] }) {
  const listed = rows.slice(0, listedMax)
  const { data, failure } = useCall('topics.checkConsumers', { connection, topics: listed.map(row => row.topic.name) })
  const groupsByTopic = new Map(data?.topics.map(it => [it.topic, it.groups]))
  const none = useMayBeLimited(connection) ? words.noVisibleReaders : words.noReaders
  const describeConsumers = (groups: readonly string[] | undefined): string => {
    if (groups === undefined) return failure === undefined ? words.checking : words.readersUnknown
    if (groups.length > 0) return words.readBy(formatList(groups, 10))
    return data?.incomplete === undefined ? none : words.noneFound
  }
  const nowMs = useNow(5_000)
  const ageMs = rows.reduce((most, { topic }) => Math.max(most, nowMs - (topic.asOfMs ?? nowMs)), 0)
  return (
    <>
      <div className={styles.list} tabIndex={-1}>
        {listed.map(({ topic }) => (
          <div key={topic.name} className={styles.listRow}>
            <span className={styles.name}>{topic.name}</span>
            <span>{recordsText(topic)}</span>
            <span className="muted">{describeConsumers(groupsByTopic.get(topic.name))}</span>
          </div>
        ))}
        {rows.length > listedMax && <div className={styles.listRow}>{words.more(rows.length - listedMax)}</div>}
      </div>
      {data?.incomplete !== undefined && <p className="warn">{data.incomplete}</p>}
      {ageMs >= currentMs && <p className="muted">{words.oldCounts(formatDuration(ageMs))}</p>}
    </>
  )
}

/** Formats the total of the known record counts, prefixed with `at least` if some are unknown. */
function lossText(rows: readonly TopicRow[]): string {
  const known = rows.map(row => row.topic).filter(topic => topic.records !== null)
  const sum = sumRecordCounts(known)
  if (known.length === rows.length) return recordsText(sum)
  // An upper bound plus an unknown count is no bound at all.
  return sum.hasGaps ? words.unknownCount : words.atLeast(recordsText(sum))
}

/** Shows the result for each topic. */
function OutcomesDialog(props: {
  readonly title: string
  readonly done: string
  readonly outcomes: readonly NamedOutcome[]
  readonly onClose: () => void
}) {
  const failed = props.outcomes.filter(outcome => outcome.error !== null)
  return (
    <Dialog
      title={props.title}
      isOpen
      onClose={props.onClose}
      note={<span className="muted">{words.result(props.outcomes.length - failed.length, props.done, failed.length)}</span>}
      actions={<Button onClick={props.onClose}>{words.close}</Button>}
    >
      <div className={styles.list} tabIndex={-1}>
        {[...failed, ...props.outcomes.filter(outcome => outcome.error === null)].slice(0, listedMax).map(outcome => (
          <div key={outcome.name} className={styles.listRow}>
            <span className={styles.name}>{outcome.name}</span>
            <Status tone={outcome.error === null ? 'good' : 'bad'}>{outcome.error ?? props.done}</Status>
            {outcome.message !== null && <span className="muted">{outcome.message}</span>}
          </div>
        ))}
      </div>
    </Dialog>
  )
}
