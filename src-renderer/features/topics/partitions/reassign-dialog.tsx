import { useMemo, useState } from 'react'
import type { BrokerView } from '../../../../src-main/contract/views/cluster.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { TopicDetail } from '../../../../src-main/contract/views/topics.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { FormDialog } from '../../../widgets/dialogs/form-dialog.tsx'
import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { formatBytes } from '../../../../src-main/shared/text/numbers.ts'
import { parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { useAction } from '../../../widgets/use-action.ts'
import { parseThrottle } from '../../../common/configs/typed-setting.ts'
import { sumBytesToCopy, buildMoveLines, toReassignments, type Move, type MoveLine } from './reassignment-moves.ts'
import styles from '../topics.module.css'
import { texts } from '../texts.ts'

const words = texts.reassign

export interface ReassignDialogProps {
  readonly connection: string
  readonly detail: TopicDetail
  readonly initialPlan: StartFrom
  readonly onClose: () => void
  readonly onStarted: (moves: readonly Move[], throttle: number | null) => void
}

/** What the plan starts from: an even spread that is generated for the chosen brokers, or the current replicas. */
type StartFrom = 'even' | 'current'
const startOptions: readonly { readonly value: StartFrom; readonly label: string }[] = [
  { value: 'even', label: words.even },
  { value: 'current', label: words.current },
]

/** Reassigns replicas, from a generated plan or by hand. Shows how much data will be copied, and offers a throttle. */
export function ReassignDialog({ connection, detail, initialPlan, onClose, onStarted }: ReassignDialogProps) {
  const form = useReassignForm(connection, detail, initialPlan)
  // `lines` has one table row per partition, and `moves` has the reassignments to request for the changed ones.
  const { lines, moves, throttleBytesPerSecond } = form
  const {
    run: start,
    isRunning,
    failure,
  } = useAction(async () => {
    if (form.isInvalid || throttleBytesPerSecond === undefined || moves.length === 0) return
    await bridge.call('topics.reassign', { connection, moves, throttleBytesPerSecond })
    onStarted(
      lines.filter(line => line.isChanged),
      throttleBytesPerSecond,
    )
  })
  const summary = form.isPlanning ? words.planning : summarizeMoves(moves.length, sumBytesToCopy(lines))
  return (
    <FormDialog
      title={words.title}
      isOpen
      onClose={onClose}
      widthPx={860}
      onSubmit={() => void start()}
      note={<Note failure={failure ?? form.planFailure} summary={summary} />}
      action={words.move(moves.length)}
      disabled={form.isInvalid || moves.length === 0 || isRunning}
    >
      <div className={styles.sectionHead}>
        <span className={`${styles.name} grow`}>{detail.name}</span>
        <Select label={words.start} value={form.startFrom} options={startOptions} onChange={form.changeStart} />
      </div>
      {form.startFrom === 'even' && (
        <div className={styles.triple}>
          <BrokerChoice brokers={form.brokers} excluded={form.excluded} onChange={form.setExcluded} />
          <TextField
            label={words.replication}
            inputMode="numeric"
            placeholder={words.unchanged(detail.replicationFactor)}
            value={form.factorText}
            error={form.factorError}
            onChange={form.setFactorText}
          />
        </div>
      )}
      <MoveTable lines={lines} onType={form.setReplicas} />
      <TextField
        label={words.throttle}
        inputMode="decimal"
        placeholder={words.noLimit}
        value={form.throttleText}
        error={form.throttleError}
        hint={words.throttleHint}
        onChange={form.setThrottleText}
      />
    </FormDialog>
  )
}

/** Manages the form state, and derives the moves from it. */
function useReassignForm(connection: string, detail: TopicDetail, initialPlan: StartFrom) {
  const brokers = useCall('cluster.overview', { connection }).data?.brokers ?? noBrokers
  const runningBrokerIds = useMemo(() => brokers.filter(broker => broker.up).map(broker => broker.brokerId), [brokers])
  const [startFrom, setStartFrom] = useState<StartFrom>(initialPlan)
  const [excluded, setExcluded] = useState<ReadonlySet<number>>(new Set())
  const [factorText, setFactorText] = useState('')
  const [throttleText, setThrottleText] = useState('')
  const [typedReplicas, setTypedReplicas] = useState<ReadonlyMap<number, string>>(new Map())
  const chosenBrokerIds = runningBrokerIds.filter(id => !excluded.has(id))
  const factorError = startFrom === 'even' ? validateReplicationFactor(factorText, chosenBrokerIds.length) : undefined
  const canPlan = startFrom === 'even' && chosenBrokerIds.length > 0 && factorError === undefined
  const planInput = {
    connection,
    topics: [detail.name],
    brokers: chosenBrokerIds,
    replicationFactor: parseWholeNumber(factorText).value ?? null,
  }
  const plan = useCall('topics.planReassignment', canPlan ? planInput : null)
  // One line per partition, with its current and new replicas. Typed replicas take precedence over the plan.
  const lines = useMemo(
    () => buildMoveLines(detail.partitions, startFrom === 'even' ? plan.data : undefined, typedReplicas, runningBrokerIds),
    [detail.partitions, startFrom, plan.data, typedReplicas, runningBrokerIds],
  )
  // The value is null for no throttle, and undefined if the text is invalid. `ambiguity` is an error for a number with two readings.
  const { value: throttleBytesPerSecond, ambiguity } = parseThrottle(throttleText)
  const throttleError = throttleBytesPerSecond === undefined ? (ambiguity ?? words.throttleError) : undefined
  const changeStart = (next: StartFrom) => {
    setStartFrom(next)
    setTypedReplicas(new Map())
  }
  const setReplicas = (partition: number, text: string) => setTypedReplicas(previous => new Map(previous).set(partition, text))
  return {
    brokers,
    startFrom,
    changeStart,
    excluded,
    setExcluded,
    factorText,
    setFactorText,
    factorError,
    throttleText,
    setThrottleText,
    throttleError,
    setReplicas,
    lines,
    throttleBytesPerSecond,
    moves: toReassignments(detail.name, lines),
    isPlanning: canPlan && plan.data === undefined && plan.failure === undefined,
    planFailure: canPlan ? plan.failure : undefined,
    isInvalid: lines.some(line => line.error !== undefined) || throttleError !== undefined || factorError !== undefined,
  }
}

const noBrokers: readonly BrokerView[] = []

/** Returns an error message, or undefined if the text is valid. An empty text keeps the topic's replication factor. */
function validateReplicationFactor(text: string, brokerCount: number): string | undefined {
  if (text.trim() === '') return brokerCount === 0 ? words.chooseBroker : undefined
  const { value: factor, ambiguity } = parseWholeNumber(text)
  if (factor === undefined || factor < 1) return ambiguity ?? words.wholeFromOne
  return factor > brokerCount ? words.needsBrokers(factor, brokerCount) : undefined
}

function summarizeMoves(count: number, bytes: number | null): string {
  if (count === 0) return words.alreadyThere
  return bytes === null ? words.sizeUnknown : words.toCopy(formatBytes(bytes))
}

const Note = ({ failure, summary }: { readonly failure: Failure | undefined; readonly summary: string }) =>
  failure === undefined ? <span className="muted">{summary}</span> : <FailureText failure={failure} />

interface BrokerChoiceProps {
  readonly brokers: readonly BrokerView[]
  readonly excluded: ReadonlySet<number>
  readonly onChange: (excluded: ReadonlySet<number>) => void
}

function BrokerChoice({ brokers, excluded, onChange }: BrokerChoiceProps) {
  const toggle = (id: number, isIncluded: boolean) => {
    const next = new Set(excluded)
    if (isIncluded) next.delete(id)
    else next.add(id)
    onChange(next)
  }
  return (
    <div role="group" aria-label={words.brokers} className={styles.paragraphs}>
      <span className="muted">{words.brokers}</span>
      <div className={styles.brokers}>
        {brokers.map(({ brokerId, host, port, up }) => (
          <Checkbox
            key={brokerId}
            label={`${brokerId} · ${host}:${port}${up ? '' : words.down}`}
            checked={up && !excluded.has(brokerId)}
            disabled={!up}
            onChange={isIncluded => toggle(brokerId, isIncluded)}
          />
        ))}
      </div>
    </div>
  )
}

/** The most rows to show. The plan still applies to all partitions. */
const shownMax = 200

interface MoveTableProps {
  readonly lines: readonly MoveLine[]
  readonly onType: (partition: number, text: string) => void
}

/** Lists each partition's current and new replicas. The new ones are editable. */
function MoveTable({ lines, onType }: MoveTableProps) {
  const [onlyChanged, setOnlyChanged] = useState(false)
  const changedCount = lines.filter(line => line.isChanged).length
  const listedLines = onlyChanged ? lines.filter(line => line.isChanged || line.error !== undefined) : lines
  return (
    <section aria-label={words.plan} className={styles.form}>
      <div className={styles.sectionHead}>
        <h3>{words.plan}</h3>
        <span className="muted" role="status">
          {words.moving(changedCount, lines.length)}
        </span>
        <span className="grow" />
        <Checkbox label={words.onlyMoving} checked={onlyChanged} onChange={setOnlyChanged} />
      </div>
      <div className={styles.moves} tabIndex={-1}>
        <table aria-label={words.plan}>
          <thead>
            <tr>
              <th scope="col">{words.columns.partition}</th>
              <th scope="col">{words.columns.current}</th>
              <th scope="col">{words.columns.planned}</th>
              <th scope="col" className={styles.right}>
                {words.columns.copy}
              </th>
            </tr>
          </thead>
          <tbody>
            {listedLines.slice(0, shownMax).map(line => (
              <MoveRow key={line.partition} line={line} onType={onType} />
            ))}
          </tbody>
        </table>
        {listedLines.length > shownMax && <p className="muted">{words.more(listedLines.length - shownMax)}</p>}
      </div>
    </section>
  )
}

function MoveRow({ line, onType }: { readonly line: MoveLine; readonly onType: MoveTableProps['onType'] }) {
  return (
    <tr className={line.isChanged ? styles.changedRow : undefined}>
      <td className={styles.cell}>
        <PartitionBadge partition={line.partition} />
      </td>
      <td className={`${styles.cell} ${styles.ids}`}>{line.from.join(', ')}</td>
      <td>
        <TextField
          label={words.replicasOf(line.partition)}
          hideLabel
          mono
          value={line.text}
          error={line.error}
          onChange={text => onType(line.partition, text)}
        />
      </td>
      <td className={`${styles.cell} ${styles.right} ${styles.ids}`}>{line.isChanged ? formatBytes(line.bytes) : ''}</td>
    </tr>
  )
}
