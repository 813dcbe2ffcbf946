import { formatLag, knownRecords, sumLags, toPartitionLag, unknownLag, type Lag } from '../../../../src-main/contract/lag.ts'
import { memberName } from '../../../../src-main/shared/wording/member-name.ts'
import { unknownText } from '../../../../src-main/shared/text/numbers.ts'
import type { GroupDetail } from '../../../../src-main/contract/views/groups.ts'
import type { Processor, StreamsTask, StreamsTopology, Subtopology } from '../../../../src-main/contract/views/topology.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { Section } from '../../../widgets/layout/layout.tsx'
import { EmptyState } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { DataTable, type DataTableProps } from '../../../widgets/table/data-table.tsx'
import styles from '../groups.module.css'
import { texts } from './texts.ts'
import { compareIds, sortByFlow } from './topology-graph.ts'

/** A longer table is virtualized, and gets a filter and a scroll bar. */
const fittedRowsMax = 24

const TableSection = <Row,>(props: DataTableProps<Row>) => (
  <Section title={props.name}>
    <div className={props.rows.length > fittedRowsMax ? styles.longList : undefined}>
      <DataTable {...props} isFitted={props.rows.length <= fittedRowsMax} />
    </div>
  </Section>
)

const wide = { widthPx: 160, grows: true, mono: true } as const

const processorColumns: readonly Column<Processor>[] = [
  { ...wide, id: 'name', title: texts.processorColumns.name, value: it => it.name },
  { ...wide, id: 'uses', title: texts.processorColumns.uses, value: it => [...it.topics, ...it.stores].join(', ') },
  { ...wide, id: 'successors', title: texts.processorColumns.successors, value: it => it.successors.join(', ') },
]

export const ProcessorTable = ({ subtopology }: { readonly subtopology: Subtopology }) => (
  <TableSection
    name={texts.processors(subtopology.id)}
    rowNoun="processor"
    rows={sortByFlow(subtopology.processors, (from, to) => from.successors.includes(to.name))}
    columns={processorColumns}
    rowKey={it => it.name}
    storageKey="group-processors"
    empty={null}
  />
)

interface TaskRow extends StreamsTask {
  readonly id: string
  readonly member: string
  /** Undefined unless the task is active. */
  readonly lag: Lag | undefined
}

/** A standby can report an offset that is newer than its end offset. */
const countLeft = ({ restore }: StreamsTask): number | null => restore && Math.max(0, restore.endOffset - restore.offset)

const formatRestore = (task: StreamsTask): string =>
  task.restore === null
    ? unknownText
    : texts.restored(Math.floor((100 * task.restore.offset) / task.restore.endOffset), countLeft(task) ?? 0)

const words = texts.taskColumns

const taskColumns: readonly Column<TaskRow>[] = [
  { ...wide, id: 'member', title: words.member, widthPx: 220, value: it => it.member },
  { id: 'task', title: words.task, widthPx: 80, mono: true, value: it => it.id },
  { id: 'role', title: words.role, widthPx: 80, value: it => it.role },
  {
    id: 'lag',
    title: words.lag,
    widthPx: 90,
    align: 'end',
    value: ({ lag }) => knownRecords(lag ?? unknownLag),
    render: ({ lag }) => lag && formatLag(lag),
  },
  {
    id: 'restore',
    title: words.restore,
    hint: texts.restoreHint,
    widthPx: 200,
    align: 'end',
    value: countLeft,
    render: formatRestore,
  },
]

/** Streams' default client ids differ only in the middle and at the end: `shop-<UUID>-StreamThread-1-consumer`. */
const shortenName = (name: string): string =>
  name.replace(/^.*-([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}(-StreamThread-\d+)-consumer$/, '$1$2')

interface TaskTableProps {
  readonly topology: StreamsTopology
  readonly detail: GroupDetail
  readonly selected: string | undefined
}

function buildTaskRows({ topology, detail: { members, partitions }, selected }: TaskTableProps): TaskRow[] {
  const sources = new Map(topology.subtopologies.map(it => [it.id, it.sources]))
  const lags = new Map(partitions.map(it => [partitionName(it), toPartitionLag(it)]))
  const names = new Map(members.map(it => [it.memberId, shortenName(memberName(members, it.memberId))]))
  // A merged topic can have fewer partitions than there are tasks, but a topic that is not listed at all has an unknown lag.
  const findLag = (topic: string, partition: number) =>
    lags.get(partitionName({ topic, partition })) ?? (lags.has(partitionName({ topic, partition: 0 })) ? [] : unknownLag)
  return topology.tasks
    .filter(it => selected === undefined || it.subtopology === selected)
    .map(task => ({
      ...task,
      id: `${task.subtopology}_${task.partition}`,
      member: names.get(task.memberId) ?? task.memberId,
      lag:
        task.role === 'active'
          ? sumLags(sources.get(task.subtopology)?.flatMap(topic => findLag(topic, task.partition)) ?? [])
          : undefined,
    }))
    .sort((one, other) => compareIds(`${one.member} ${one.role} ${one.id}`, `${other.member} ${other.role} ${other.id}`))
}

export const TaskTable = (props: TaskTableProps) => (
  <TableSection
    name={texts.tasks(props.selected)}
    rowNoun="task"
    rows={buildTaskRows(props)}
    columns={taskColumns}
    rowKey={it => `${it.memberId} ${it.role} ${it.id}`}
    storageKey="group-tasks"
    empty={<EmptyState title={texts.noTasks} />}
  />
)
