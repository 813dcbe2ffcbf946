// Lets the user select the topics or partitions whose offsets are reset. `form.scope` says which of the two is being selected.
// The selection is kept in two sets: `form.topics` has topic names, and `form.partitions` has keys such as `orders/0`.
import { useMemo } from 'react'
import type { GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import { useTopics } from '../../../bridge/use-topics.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { PartitionBadge } from '../../../widgets/display/marks.tsx'
import { SearchList } from '../../../widgets/controls/search-list.tsx'
import { toOption } from '../../../widgets/controls/search-options.ts'
import { FailureText } from '../../../widgets/display/states.tsx'
import { type ResetForm, partitionKey } from './reset-form.ts'
import { texts } from './texts.ts'
import styles from './reset.module.css'

const resetTexts = texts.reset

interface ScopePickerProps {
  readonly form: ResetForm
  readonly onForm: (form: ResetForm) => void
  /** The group's partitions. */
  readonly partitions: readonly GroupPartition[]
}

/** Up to this many partitions have a checkbox each. More are shown as a list with a search field. */
const checkboxesMax = 100

export function ResetScopePicker({ connection, ...props }: ScopePickerProps & { readonly connection: string }) {
  if (props.form.scope === 'all') return null
  if (props.form.scope === 'topics') return <TopicSearch connection={connection} {...props} />
  return props.partitions.length > checkboxesMax ? <PartitionSearch {...props} /> : <PartitionCheckboxes {...props} />
}

/** Returns a copy of the set with the values added, or removed if `isSelected` is false. */
function withSelection<T>(set: ReadonlySet<T>, values: readonly T[], isSelected: boolean): ReadonlySet<T> {
  const next = new Set(set)
  for (const value of values) {
    if (isSelected) next.add(value)
    else next.delete(value)
  }
  return next
}

function PartitionCheckboxes({ form, onForm, partitions }: ScopePickerProps) {
  const byTopic = groupedBy(partitions, it => it.topic)
  const choose = (topicPartitions: readonly GroupPartition[], isSelected: boolean) =>
    onForm({ ...form, partitions: withSelection(form.partitions, topicPartitions.map(partitionKey), isSelected) })
  return (
    <div className={styles.list} role="group" aria-label={resetTexts.partitions}>
      {[...byTopic].map(([topic, topicPartitions]) => (
        <div key={topic} className={styles.topicRow}>
          <Checkbox
            label={<span className="mono">{topic}</span>}
            checked={topicPartitions.every(it => form.partitions.has(partitionKey(it)))}
            onChange={isSelected => choose(topicPartitions, isSelected)}
          />
          {topicPartitions.map(entry => (
            <Checkbox
              key={entry.partition}
              label={
                <>
                  <PartitionBadge partition={entry.partition} />
                  <span className="visually-hidden">{resetTexts.partitionOf(topic)}</span>
                </>
              }
              checked={form.partitions.has(partitionKey(entry))}
              onChange={isSelected => choose([entry], isSelected)}
            />
          ))}
        </div>
      ))}
    </div>
  )
}

/** Lets the user select any of the cluster's topics. The group's own topics are listed first. */
function TopicSearch({ connection, form, onForm, partitions }: ScopePickerProps & { readonly connection: string }) {
  const list = useTopics(connection)
  const topics = list?.topics
  const options = useMemo(
    () => [...new Set([...partitions.map(it => it.topic), ...(topics ?? []).map(it => it.name)])].map(toOption),
    [partitions, topics],
  )
  return (
    <div className={styles.picker}>
      <SearchList
        label={resetTexts.topics}
        placeholder={resetTexts.findTopic}
        nothing={list === undefined ? resetTexts.loadingTopics : resetTexts.noTopic}
        options={options}
        isMultiple
        isChosen={topic => form.topics.has(topic)}
        onChoose={topic => onForm({ ...form, topics: withSelection(form.topics, [topic], !form.topics.has(topic)) })}
      />
      {list?.failure !== undefined && <FailureText failure={list.failure} />}
    </div>
  )
}

/** Lists each topic, which selects all its partitions, and below it the partitions themselves. */
function PartitionSearch({ form, onForm, partitions }: ScopePickerProps) {
  const byTopic = useMemo(() => groupedBy(partitions, it => it.topic), [partitions])
  const options = useMemo(
    () =>
      [...byTopic].flatMap(([topic, topicPartitions]) => [
        { value: topic, label: topic, hint: resetTexts.allPartitions },
        ...topicPartitions.map(it => ({ value: partitionKey(it), label: partitionName(it) })),
      ]),
    [byTopic],
  )
  // An option's value is either a topic, which stands for all its partitions, or the key of one partition.
  const listKeys = (value: string) => byTopic.get(value)?.map(partitionKey) ?? [value]
  const isChosen = (value: string) => listKeys(value).every(key => form.partitions.has(key))
  return (
    <div className={styles.picker}>
      <SearchList
        label={resetTexts.partitions}
        placeholder={resetTexts.findPartition}
        nothing={resetTexts.noPartition}
        options={options}
        isMultiple
        isChosen={isChosen}
        onChoose={value => onForm({ ...form, partitions: withSelection(form.partitions, listKeys(value), !isChosen(value)) })}
      />
    </div>
  )
}
